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
          - name: The shop under faults, and older versions of Spring Boot
            run: .ci/run shop-long
          - name: Applications with a deployed version
            run: .ci/run deploy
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
          # Each of these tools first has to find planted faults.
          - name: Schedules of threads, with Fray
            run: >-
              export JDK25_HOME="$JAVA_HOME_25_X64" &&
              samples/bin/dev races --mutants --schedules 10000 && samples/bin/dev races --schedules 5000
          - name: Models of the protocols, with Spin
            run: . .ci/install.sh && debian spin && samples/bin/dev models
          - name: Fuzzing, with Jazzer
            run: samples/bin/dev fuzz --mutants --minutes 10 && samples/bin/dev fuzz --minutes 10
          # The starter uses private details of these libraries; see the package io.quorate.spring.internal.
          - name: The newest Spring Boot, Spring Cloud and Reactor
            run: .ci/newest spring-boot.version,spring-cloud.version
          - name: The newest Jasypt
            run: .ci/newest jasypt.version -Pspring-boot-3
    steps:
      - uses: actions/checkout@v5
        with: { persist-credentials: false }
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          # The last version is the default. Only Fray needs 25.
          java-version: |
            25
            17
          cache: maven
      - run: ${{ matrix.run }}
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: findings-${{ strategy.job-index }}
          path: |
            target/fuzz
            target/fray/reports
          if-no-files-found: ignore
