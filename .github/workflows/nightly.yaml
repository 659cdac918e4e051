# Runs the tests that take too long for each change.
name: Nightly
on:
  schedule: [{ cron: "23 1 * * *" }]
  workflow_dispatch:
permissions: { contents: read }

jobs:
  long:
    name: ${{ matrix.name }}
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    strategy:
      fail-fast: false
      matrix:
        include:
          - name: The tag long, with all mutants of the recipes
            run: . .ci/install.sh && debian etcd-server redis-server && mvn -B -ntp -Plong verify -Dquorate.tags=long
          - name: The other tests in full size
            run: mvn -B -ntp -Plong verify -Dquorate.tags='!long'
          - name: All mutants of the server
            run: samples/bin/dev mutants
          # Each night has other seeds. A failure prints the command that repeats it.
          - name: Simulated servers
            run: samples/bin/dev sim --minutes 60 --from "$((GITHUB_RUN_NUMBER * 1000000))"
          - name: Simulated recipes
            run: samples/bin/dev recipe-sim --minutes 60 --from "$((GITHUB_RUN_NUMBER * 1000000))"
          - name: Simulated turns of a lock
            run: samples/bin/dev recipe-sim --job turns --minutes 30 --from "$((GITHUB_RUN_NUMBER * 1000000))"
          - name: Simulated rollouts
            run: samples/bin/dev recipe-sim --job rollout --minutes 30 --from "$((GITHUB_RUN_NUMBER * 1000000))"
          # The starter uses private details of these libraries; see docs/recipes/internals/spring.md.
          - name: The newest Spring Boot, Spring Cloud and Reactor
            run: .ci/newest spring-boot.version,spring-cloud.version
          - name: The newest Jasypt
            run: .ci/newest jasypt.version -Pspring-boot-3
    steps:
      - uses: actions/checkout@v5
        with: { persist-credentials: false }
      - uses: actions/setup-java@v5
        with: { distribution: temurin, java-version: 17, cache: maven }
      - run: ${{ matrix.run }}
