package io.quorate.server.install;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.QuorateClient;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** The Debian package and the tarball, on containers that run systemd and sshd like machines. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class MachinesTest {
  private static final String ADMIN = ". quorate-ensemble/admin/env; ";
  private static final String PROCESS = "systemctl show --value -p MainPID quorate";

  private static final String USES_THE_ARCHIVE =
      "grep /cds/quorate.jsa /proc/$(%s)/maps".formatted(PROCESS);

  private final Shell shell = new Shell("user");

  @BeforeAll
  void startMachines() {
    shell.run(
        """
        podman import --quiet "$CACHE/systemd.tar" machine
        podman network create --disable-dns --subnet 10.89.0.0/24 machines
        ssh-keygen -q -t ed25519 -N '' -f key
        printf 'IdentityFile %s\\nUserKnownHostsFile /dev/null\\nStrictHostKeyChecking no\\nLogLevel ERROR\\n' \\
          "$PWD/key" >/etc/ssh/ssh_config
        for n in 1 2 3 4 5; do echo "10.89.0.1$n n$n" >>/etc/hosts; done
        for n in 1 2 3 4 5; do
          # The protections of the unit need SYS_ADMIN.
          podman run -d --name n$n --hostname n$n --network machines --ip 10.89.0.1$n --systemd always \\
            --cap-add SYS_ADMIN,AUDIT_WRITE machine /lib/systemd/systemd
          podman exec -i n$n sh -c 'mkdir -p /root/.ssh; cat >/root/.ssh/authorized_keys' <key.pub
        done
        """);
    shell.await("for n in 1 2 3 4 5; do ssh n$n true; done");
  }

  private String on(String host, String script) {
    return shell.run("ssh %s bash -e <<'END'%n%s%nEND".formatted(host, script));
  }

  @Test
  void package_isInstalledUpgradedAndPurged() throws IOException, InterruptedException {
    List<String> commands = Shell.section("Three machines");
    assertThat(commands).hasSizeLessThanOrEqualTo(5);
    long begin = System.nanoTime();
    assertThat(shell.run(commands)).contains("leader");
    System.out.println(
        "five commands: " + Duration.ofNanos(System.nanoTime() - begin).toSeconds() + " s");
    shell.run(ADMIN + String.join("\n", Shell.section("Connect an application")));
    assertThat(shell.fail("quorate get / --connect n1 --tls quorate-ensemble/admin/ca.crt"))
        .containsIgnoringCase("auth");
    on(
        "n1",
        "systemd-analyze verify --man=no quorate.service quorate-backup.service"
            + " quorate-backup.timer");
    System.out.println(on("n1", "systemd-analyze security --threshold 20 quorate | tail -n 1"));
    assertThat(on("n1", "systemctl list-timers")).contains("quorate-backup.timer");
    assertThat(on("n1", "journalctl -u quorate")).doesNotContain("slower sockets");
    on("n1", USES_THE_ARCHIVE);

    try (Load load =
        new Load(
            () ->
                QuorateClient.builder("n1,n2,n3")
                    .tls(shell.directory.resolve("quorate-ensemble/billing")),
            "/billing")) {
      load.check("install", 0);

      on("n1", "systemctl start quorate-backup; quorate restore /var/backups/quorate --dry-run");
      shell.await(
          "promtool query instant http://localhost:9090 'min(quorate_server_backup_age_seconds) <"
              + " 600' | grep =");
      shell.await(
          "promtool query instant http://localhost:9090 'sum(quorate_server_serving) == 3' | grep"
              + " =");
      assertThat(shell.run("curl -sS localhost:9090/api/v1/rules")).contains("QuorateNoQuorum");

      on("n1", "systemctl kill --signal KILL quorate");
      shell.await(ADMIN + "quorate status");
      load.check("kill -9", 0);

      upgrade();
      load.check("upgrade", 0);
      on("n3", USES_THE_ARCHIVE);

      String process = on("n2", PROCESS);
      shell.run(Shell.block("docs/operations/tls.md", "Renew a certificate"));
      shell.await(
          "openssl s_client -connect n2:9181 2>/dev/null | openssl x509 | cmp -"
              + " quorate-ensemble/n2/tls.crt");
      assertThat(on("n2", PROCESS)).isEqualTo(process);
      assertThat(shell.fail("scp -r quorate-ensemble/n1 n2:; ssh n2 quorate-setup n1"))
          .contains("has the data of server 2");
      load.check("renewed certificates", 0);
    }

    // couchdb-pkg 52: a purge deleted the databases.
    assertThat(on("n1", "apt-get purge -y quorate")).contains("Keeping /var/lib/quorate");
    on(
        "n1",
        """
        test -f /var/lib/quorate/data/superblock
        ls /var/backups/quorate/*.backup
        test ! -e /etc/quorate -a ! -e /usr/share/quorate
        test -z "$(find /etc/systemd -name 'quorate*')"
        test "$(systemctl is-active quorate)" = inactive
        """);

    on("n2", "echo 'wrong = 1' >>/etc/quorate/quorate.conf; systemctl restart quorate");
    shell.await("ssh n2 systemctl is-failed quorate");
    assertThat(on("n2", "systemctl show -p ExecMainStatus -p NRestarts quorate"))
        .contains("ExecMainStatus=78", "NRestarts=0");
  }

  /** consul 8644: the old program ran on after an upgrade. */
  private void upgrade() {
    shell.run(Shell.REPOSITORY + "/core-server/distribution/src/build/make-deb . 99.0.0 next.deb");
    for (String host : List.of("n1", "n2", "n3")) {
      String before = on(host, PROCESS);
      shell.run("scp next.deb %1$s:; ssh %1$s apt-get install -y ./next.deb".formatted(host));
      assertThat(on(host, PROCESS)).isNotIn(before, "0");
      shell.await(ADMIN + "quorate status");
    }
  }

  @Test
  void service_takesOverFromZooKeeper_andKeepsItsDataThroughItsPurge() throws IOException {
    String page = "docs/operations/migrate-from-zookeeper.md";
    shell.write("override.conf", String.join("\n", Shell.block(page, "As a service")));
    shell.run(
        "scp -r quorate.deb override.conf %s/core-server/zookeeper/src/test/resources/zookeeper n5:"
            .formatted(Shell.REPOSITORY));
    shell.run("scp \"$CACHE/zookeeper.deb\" n5:");
    on(
        "n5",
        """
        apt-get install -y ./quorate.deb </dev/null
        dpkg --install --force-depends zookeeper.deb
        # ZooKeeper's sample configuration uses /tmp, which the unit hides.
        echo dataDir=/tmp/zookeeper >>/etc/zookeeper/conf/zoo.cfg
        mv zookeeper /tmp; chown -R zookeeper /tmp/zookeeper
        echo extendedTypesEnabled=true >>/etc/zookeeper/conf/zoo.cfg
        install -D -m 644 -t /etc/systemd/system/quorate.service.d override.conf
        systemctl daemon-reload; systemctl enable --now quorate
        """);
    awaitRefusal("PrivateTmp");

    on(
        "n5",
        """
        mv /tmp/zookeeper/version-2 /var/lib/zookeeper; sed -i s,=/tmp/,=/var/lib/, /etc/zookeeper/conf/zoo.cfg
        systemctl start quorate
        """);
    awaitRefusal("apt purge zookeeper");

    on(
        "n5",
        """
        echo QUORATE_DATA_DIR=/var/lib/quorate-zk/data >/etc/default/quorate
        chmod 644 /var/lib/zookeeper; systemctl start quorate
        """);
    awaitRefusal("cannot read");

    on("n5", "chmod 755 /var/lib/zookeeper; systemctl start quorate");
    awaitRefusal("quorate.options.copied");

    on(
        "n5",
        "echo quorate.options.copied=yes >>/etc/zookeeper/conf/zoo.cfg; systemctl start quorate");
    assertThat(shell.await("quorate get /a --connect n5")).isEqualTo("kept");

    on(
        "n5",
        "mv /etc/default/quorate .; rm -r /var/lib/zookeeper/version-2; systemctl restart quorate");
    awaitRefusal("it was /var/lib/quorate-zk/data");
    on("n5", "mv quorate /etc/default; systemctl start quorate");
    assertThat(shell.await("quorate get /a --connect n5")).isEqualTo("kept");

    on(
        "n5",
        """
        set -a; . /etc/default/quorate
        quorate hand-back --zoo-cfg /etc/zookeeper/conf/zoo.cfg --dry-run
        systemctl stop quorate; dpkg --purge zookeeper
        test ! -e /var/lib/zookeeper
        dpkg --install --force-depends zookeeper.deb; systemctl start quorate
        """);
    assertThat(shell.await("quorate get /a --connect n5")).isEqualTo("kept");
  }

  private void awaitRefusal(String reason) {
    shell.await("ssh n5 systemctl is-failed quorate");
    shell.await("ssh n5 journalctl -u quorate | grep '%s'".formatted(reason));
  }

  @Test
  void tarball_runsUnderSystemd() {
    // alphagov/packager 84: a package started etcd before it was configured.
    shell.run("scp quorate.deb n4:");
    on(
        "n4",
        "apt-get install -y ./quorate.deb; test -z \"$(ls /var/lib/quorate)\"; apt-get purge -y"
            + " quorate");

    shell.run(
        """
        quorate init --dir single n4
        scp -r single/n4 %s/core-server/distribution/target/quorate-*.tar.gz n4:
        """
            .formatted(Shell.REPOSITORY));
    on(
        "n4",
        "tar -xf quorate-*.tar.gz -C /opt; /opt/quorate-*/bin/quorate-setup n4; systemctl start"
            + " quorate-backup");
    shell.run(". single/admin/env; quorate create /a");
    on("n4", USES_THE_ARCHIVE);
    assertThat(
            on("n4", ". /usr/local/share/bash-completion/completions/quorate; complete -p quorate"))
        .contains("_complete_quorate");
  }
}
