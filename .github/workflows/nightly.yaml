name: Nightly simulation
on:
  schedule: [{ cron: "23 1 * * *" }]
  workflow_dispatch:
permissions: { contents: read }

jobs:
  simulate:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix: { simulator: [sim, recipe-sim] }
    steps:
      - uses: actions/checkout@v5
          persist-credentials: false
      - uses: actions/setup-java@v5
        with: { distribution: temurin, java-version: 17, cache: maven }
      # Each night has other seeds. A failure prints the command that repeats it.
      - run: samples/bin/dev ${{ matrix.simulator }} --minutes 60 --from "$((GITHUB_RUN_NUMBER * 1000000))"
