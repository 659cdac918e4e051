name: CI
on:
  push: { branches: [main] }
  pull_request:
permissions: { contents: read }
concurrency: { group: "ci-${{ github.ref }}", cancel-in-progress: true }

jobs:
  all-checks:
    name: JDK 17, all checks
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # The API check needs the release tags.
          persist-credentials: false
      - uses: actions/setup-java@v5
        with: { distribution: temurin, java-version: 17, cache: maven }
      - uses: mamba-org/setup-micromamba@v2
      - run: .ci/run

  first-tier:
    name: JDK ${{ matrix.java }}, first tier
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    strategy:
      fail-fast: false
      matrix: { java: [21, 25] }
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # The API check needs the release tags.
          persist-credentials: false
      - uses: actions/setup-java@v5
        with: { distribution: temurin, java-version: "${{ matrix.java }}", cache: maven }
      - run: mvn -B -ntp verify
