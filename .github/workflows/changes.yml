name: changes
on:
  push: {branches: [main]}
  pull_request:
permissions: {contents: read}
jobs:
  changes:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix: {shard: [1, 2, 3, 4]}
    steps:
      - uses: actions/checkout@v5
        with: {fetch-depth: 0, persist-credentials: false}
      - uses: ./.github/actions/set-up
      - run: sudo env "PATH=$PATH" "JAVA_HOME=$JAVA_HOME" .ci/run --shard ${{ matrix.shard }}/${{ strategy.job-total }}
      - uses: actions/upload-artifact@v4
        if: always()
        with: {name: "test-logs-${{ matrix.shard }}", path: .nokv-build/test-logs, include-hidden-files: true}
