name: Set up
description: Installs the JDK, Maven, Node.js and micromamba. The scripts in .ci install everything else.
runs:
  using: composite
  steps:
    - uses: actions/setup-java@v5
      with: {distribution: temurin, java-version: 25, check-latest: true}
    - uses: actions/setup-node@v5
      with: {node-version: 26}
    - run: ./mvnw --version && echo "$PWD"/.nokv-build/maven-*/bin >>"$GITHUB_PATH"
      shell: bash
    - uses: mamba-org/setup-micromamba@v2
      with: {init-shell: none}
