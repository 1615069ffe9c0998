name: Set up
description: Installs the JDK and micromamba. The scripts in .ci install everything else.
runs:
  using: composite
  steps:
    - uses: actions/setup-java@v5
      with: {distribution: temurin, java-version: 25, check-latest: true}
    - uses: mamba-org/setup-micromamba@v2
      with: {init-shell: none}
