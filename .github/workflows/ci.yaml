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
    # The tests use Debian's packages. Some create namespaces, and others expect an init process to reap orphans.
    container: { image: "buildpack-deps:bookworm", options: --privileged --init }
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # The checks of compatibility build an older commit.
          persist-credentials: false
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: mamba-org/setup-micromamba@v2
      - run: .ci/run

  first-tier:
    name: ${{ matrix.os }}, JDK ${{ matrix.java }}, first tier
    runs-on: ${{ matrix.os }}
    timeout-minutes: 40
    strategy:
      fail-fast: false
      matrix:
        include:
          - { os: ubuntu-24.04, java: 21 }
          - { os: ubuntu-24.04, java: 25 }
          - { os: windows-2025, java: 17 }
          - { os: macos-15, java: 17 }
    steps:
      - uses: actions/checkout@v5
        with: { persist-credentials: false }
      - uses: actions/setup-java@v5
        with: { distribution: temurin, java-version: "${{ matrix.java }}", cache: maven }
      - run: mvn -B -ntp install
      - name: The start script, the server and the demo
        run: mvn -B -ntp -Ptier2 test -pl core-server/distribution -Dtest=LaptopTest
