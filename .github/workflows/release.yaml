# Builds the files of a release for a tag. A maintainer publishes them; see docs/releasing.md.
name: Release
on:
  push: { tags: ["v*"] }
permissions: { contents: read }

jobs:
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # The checks of compatibility build an older commit.
          persist-credentials: false
      - uses: actions/setup-java@v5
        with: { distribution: temurin, java-version: 17, cache: maven }
      - run: grep -qx "  <version>${GITHUB_REF_NAME#v}-SNAPSHOT</version>" pom.xml
      - run: sudo apt-get update && sudo apt-get install -y buildah python3-hatchling qemu-user-static
      - run: mvn -B -ntp verify
      - run: samples/bin/dev release
      - uses: actions/upload-artifact@v4
        with: { name: release, path: target/release, if-no-files-found: error }
