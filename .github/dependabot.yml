version: 2
updates:
  - package-ecosystem: maven
    directories: [/, /samples/shop]
    schedule: { interval: weekly }
    groups:
      compatible: { update-types: [minor, patch] }
    ignore:
      # Their newer versions need a newer JDK or Maven than we support.
      - dependency-name: com.google.errorprone:*
      - dependency-name: io.github.ascopes:protobuf-maven-plugin
        update-types: [version-update:semver-major]
      - dependency-name: org.apache.maven.plugins:maven-surefire-plugin
        update-types: [version-update:semver-major, version-update:semver-minor]
      # We compile against the oldest release that we support.
      - dependency-name: org.junit*
        update-types: [version-update:semver-major]
      - dependency-name: org.springframework*
        update-types: [version-update:semver-major, version-update:semver-minor]
  - package-ecosystem: github-actions
    directory: /
    schedule: { interval: monthly }
