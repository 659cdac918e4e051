package io.quorate.server.install;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.module.ModuleFinder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Builds the release of the last commit twice, and uses its files. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ReleaseTest {
  private static final String RELEASE =
      "with-arm64 " + Shell.REPOSITORY + "/core-server/distribution/src/build/release $PWD/";

  private final Shell shell = new Shell("user");
  private String version = "";

  @BeforeAll
  void release() {
    shell.run("base-images amd64 arm64");
    shell.run(RELEASE + "first");
    shell.run("mkdir maven; cd maven; jar xf ../first/*-maven.zip");
    version = shell.run("ls maven/io/quorate/quorate-bom");
    System.out.println(shell.run("cd first; sha256sum --check --quiet SHA256SUMS; du -k *"));
  }

  @Test
  void secondBuild_hasTheSameBytes() {
    shell.run("umask 077; TZ=Asia/Tokyo " + RELEASE + "second --without-images");

    assertThat(shell.run("grep -v BUILD second/SHA256SUMS"))
        .isEqualTo(shell.run("grep -v -e BUILD -e -image- first/SHA256SUMS"));
  }

  @Test
  void bothImages_serve_withTheirClassArchive() {
    shell.run("for file in first/*-image-*; do zcat $file | podman load; done");
    String script =
        "uname -m; quorate server --container & quorate create /a --timeout 2m;"
            + " grep /cds/quorate.jsa /proc/$!/maps; kill $!; wait";

    for (List<String> arch : List.of(List.of("amd64", "x86_64"), List.of("arm64", "aarch64"))) {
      String image = "quorate:" + version + "-" + arch.get(0);
      assertThat(shell.run("podman image inspect " + image)).contains("zkServer.sh");
      assertThat(
              shell.run(
                  "with-arm64 buildah run $(buildah from --pull-never --arch %s %s) -- sh -ec '%s'"
                      .formatted(arch.get(0), image, script)))
          .contains(arch.get(1), "/a\n")
          .doesNotContain("slower sockets");
    }
  }

  @Test
  void tarballChartAndSbom_belongTogether() {
    shell.run("tar -xf first/quorate-%s.tar.gz".formatted(version));

    assertThat(shell.run("quorate-%s/bin/quorate --version".formatted(version)))
        .matches("quorate \\Q" + version + "\\E \\(commit [0-9a-f]{9}\\)");
    assertThat(shell.run("dpkg-deb --field first/*.deb Version")).isEqualTo(version);
    assertThat(shell.run("helm template q first/quorate-chart-*.tgz --set insecure=true"))
        .contains("quorate:" + version);
    assertThat(
            shell
                .run(
                    "jq -r '.components[].hashes[] | select(.alg == \"SHA-256\").content'"
                        + " first/*.cdx.json")
                .lines())
        .containsExactlyInAnyOrderElementsOf(
            shell
                .run("sha256sum quorate-%s/lib/* | cut -c 1-64".formatted(version))
                .lines()
                .toList());
  }

  private Path file(String artifact, String ending) {
    return shell.directory.resolve(
        "maven/io/quorate/%1$s/%2$s/%1$s-%2$s%3$s".formatted(artifact, version, ending));
  }

  @Test
  void eachLibrary_hasWhatMavenCentralRequires() throws IOException {
    String bom = Files.readString(file("quorate-bom", ".pom"));
    for (Path pom : List.of(file("quorate-bom", ".pom"), file("quorate-parent", ".pom"))) {
      assertThat(pom).content().contains("<license>", "<developer>");
    }

    for (String artifact :
        shell.run("ls maven/io/quorate | grep -v -e -bom -e -parent").lines().toList()) {
      assertThat(bom).contains(">" + artifact + "<");
      assertThat(file(artifact, ".pom"))
          .content()
          .contains("<name>", "<description>")
          .doesNotContain("SNAPSHOT");
      assertThat(
              Stream.of(".jar", "-sources.jar", "-javadoc.jar", ".jar.sha1", ".jar.md5")
                  .map(ending -> file(artifact, ending)))
          .allSatisfy(file -> assertThat(file).isNotEmptyFile());
      assertThat(ModuleFinder.of(file(artifact, ".jar")).findAll())
          .singleElement()
          .satisfies(
              module ->
                  assertThat(module.descriptor().name())
                      .startsWith("io.quorate")
                      .doesNotContain("unpublished"));
    }
    assertThat(shell.run("jar tf " + file("quorate-all", "-javadoc.jar")))
        .contains("Quorate.html", "QuorateClient.html");
    assertThat(shell.run("jar tf " + file("quorate-all", "-sources.jar")))
        .contains("io/quorate/Quorate.java");
    shell.run(
        "java --validate-modules -p "
            + file("quorate-all", ".jar")
            + ":"
            + file("quorate-test-kit", ".jar"));
  }
}
