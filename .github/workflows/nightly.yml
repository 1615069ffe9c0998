name: nightly
on:
  schedule: [{cron: "17 1 * * *"}]
  workflow_dispatch:
permissions: {contents: read}
jobs:
  nightly:
    runs-on: ubuntu-24.04
    timeout-minutes: 350
    steps:
      - uses: actions/checkout@v5
        with: {fetch-depth: 0, persist-credentials: false}
      - uses: ./.github/actions/set-up
      - run: sudo env "PATH=$PATH" "JAVA_HOME=$JAVA_HOME" .ci/nightly
      - uses: actions/upload-artifact@v4
        if: always()
        with: {name: test-logs, path: .nokv-build/test-logs, include-hidden-files: true}
