package io.quorate.server.install;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.QuorateClient;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * The chart on a real Kubernetes node, with the Pod Security level {@code restricted} and a DNS
 * cache of 30 s.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class KubernetesTest {
  private static final String PAGE = "docs/operations/kubernetes.md";
  private static final String IMAGE = "IMAGE=localhost/quorate\n";
  private static final String UPGRADE = "helm upgrade quorate ./chart --reuse-values --wait --set ";

  private final Shell shell = new Shell("user");

  @BeforeAll
  void startCluster() {
    shell.run("base-images amd64 && cluster");
  }

  @AfterEach
  void uninstall() {
    shell.attempt(
        "kubectl get pods,pvc; kubectl logs --prefix --tail 200 -l app.kubernetes.io/instance");
    shell.run("helm list -q | xargs -r helm uninstall --wait; kubectl delete pods,jobs,pvc --all");
  }

  /** Waits until exactly this many pods exist, and all of them vote. */
  private void awaitVoters(String name, int count) {
    shell.await(
        """
        [ $(kubectl get pods -o name -l app.kubernetes.io/component=server | wc -l) = %2$d ]
        kubectl rollout status statefulset/%1$s --timeout 3m
        members=$(kubectl exec %1$s-0 -- quorate member list)
        [ $(grep -c ' voter ' <<<"$members") = %2$d ]
        [ $(wc -l <<<"$members") = $((%2$d + 1)) ]
        kubectl exec %1$s-0 -- quorate status
        """
            .formatted(name, count));
  }

  private String pods() {
    return shell.run(
        "kubectl get pods quorate-0 quorate-1 quorate-2 -o"
            + " jsonpath='{..uid} {..containerStatuses[*].restartCount}'");
  }

  private String certificateOf(String pod) {
    return "openssl s_client -connect %s.quorate-headless:9181 2>/dev/null | openssl x509"
        .formatted(pod);
  }

  @Test
  void secureEnsemble_keepsWritesLocksAndSessions() throws IOException, InterruptedException {
    List<String> commands = Shell.section("Kubernetes");
    assertThat(commands).hasSizeLessThanOrEqualTo(5);
    shell.run("rm -rf quorate-ensemble");
    long begin = System.nanoTime();
    assertThat(shell.run(IMAGE + String.join("\n", commands))).contains("leader");
    System.out.println(
        "five commands: " + Duration.ofNanos(System.nanoTime() - begin).toSeconds() + " s");
    shell.run(Shell.block(PAGE, "Connect an application"));
    shell.run("kubectl wait --for condition=Complete jobs --all --timeout 3m");

    try (Load load =
        new Load(
            () ->
                QuorateClient.builder("quorate.default.svc.cluster.local")
                    .tls(shell.directory.resolve("quorate-ensemble/billing")),
            "/billing")) {
      load.check("install", 0);

      shell.run("docker build --push -t localhost/quorate:next .");
      shell.run(UPGRADE + "image.tag=next,logFormat=json");
      awaitVoters("quorate", 3);
      load.check("rolling upgrade", 0);
      shell.run("kubectl logs quorate-0 | jq -e .message");

      // The other servers find the old address of this pod in the DNS cache.
      shell.run("kubectl delete pod quorate-0");
      awaitVoters("quorate", 3);
      load.check("deleted pod", 0);

      shell.run("kubectl delete pvc data-quorate-0 --wait=false; kubectl delete pod quorate-0");
      awaitVoters("quorate", 3);
      load.check("lost volume", 0);

      scale(load);
      renewCertificate(load);
      restore(load);
    }
  }

  private void scale(Load load) throws InterruptedException {
    String before = pods();
    shell.run(UPGRADE + "replicaCount=5");
    awaitVoters("quorate", 5);
    load.check("3 to 5 replicas", 0);

    shell.run(UPGRADE + "replicaCount=3");
    awaitVoters("quorate", 3);
    assertThat(pods()).as("scaling restarts no pod").isEqualTo(before);
    shell.run("kubectl delete pod quorate-1"); // this used to end the quorum
    awaitVoters("quorate", 3);
    load.check("5 to 3, then a restart", 0);

    // zookeeper-operator 94: the volumes still contain the data of the removed servers.
    shell.run(UPGRADE + "replicaCount=5");
    awaitVoters("quorate", 5);
    load.check("3 to 5 with old volumes", 0);
  }

  private void renewCertificate(Load load) throws IOException, InterruptedException {
    String before = pods();
    shell.run(Shell.block(PAGE, "Renew the certificate"));
    for (int i = 0; i < 5; i++) {
      shell.await(certificateOf("quorate-" + i) + " | cmp - quorate-ensemble/servers/tls.crt");
    }
    assertThat(pods()).isEqualTo(before);
    load.check("renewed certificate", 0);
  }

  private void restore(Load load) throws IOException, InterruptedException {
    load.pause();
    shell.run(Shell.block(PAGE, "Back up"));
    assertThat(
            shell.run(
                "curl -sS --cacert quorate-ensemble/admin/ca.crt --oauth2-bearer $(cat"
                    + " quorate-ensemble/monitoring/token)"
                    + " https://quorate-0.quorate-headless.default.svc.cluster.local:9181/metrics"))
        .containsPattern("quorate_server_backup_age_seconds\\S+ \\d");
    shell.run(Shell.block(PAGE, "Restore"));
    awaitVoters("quorate", 5);
    load.resume();
    load.check("uninstall and restore", 3);

    shell.run("kubectl delete pvc data-quorate-0 --wait=false; kubectl delete pod quorate-0");
    awaitVoters("quorate", 5);
    load.check("lost volume after restore", 3);
  }

  @Test
  void unusualChanges_areSafeOrRefused() throws IOException {
    shell.run("docker build --push -t localhost/quorate:0.1.0 .");
    // Only one of the three pods finds a node, so it cannot found the ensemble.
    shell.run(
        "helm install quorate chart --set"
            + " insecure=true,image.repository=localhost/quorate,podAntiAffinityPreset=hard");
    shell.await("kubectl logs -l app.kubernetes.io/component=server | grep 'server . of 3'");
    shell.run(UPGRADE + "replicaCount=1");
    shell.run(UPGRADE + "replicaCount=0,podAntiAffinityPreset=soft");
    shell.run("kubectl wait --for delete pods -l app.kubernetes.io/component=server --timeout 1m");
    shell.run(UPGRADE + "replicaCount=3");
    awaitVoters("quorate", 3);
    shell.run("kubectl exec quorate-0 -- quorate create /a kept");

    assertThat(shell.fail(UPGRADE + "minServerId=5")).contains("cannot change");
    assertThat(shell.fail(UPGRADE + "tls.existingSecret=other")).contains("replicaCount=0");
    shell.write("required.yaml", "settings: { client.tls.auth: required }");
    shell.run(
        "rm -rf quorate-ensemble\n"
            + String.join("\n", Shell.block(PAGE, "Turn TLS on"))
            + " -f required.yaml");
    awaitVoters("quorate", 3);

    shell.run(
        """
        kubectl delete pvc data-quorate-0 --wait=false
        kubectl delete pod quorate-0
        kubectl scale statefulset quorate --replicas 1
        """);
    awaitVoters("quorate", 1);
    assertThat(shell.run("kubectl exec quorate-0 -- quorate get /a")).isEqualTo("kept");
  }

  /** The values are those that the chart of Solr gives to Bitnami's chart. */
  @Test
  void plainEnsemble_followsKubectlScale() throws IOException, InterruptedException {
    shell.write(
        "parent/Chart.yaml",
        """
        apiVersion: v2
        name: solr
        version: 1.0.0
        dependencies: [{ name: quorate, alias: zookeeper, version: "*", condition: zookeeper.enabled }]
        """);
    shell.write(
        "parent/values.yaml",
        """
        zookeeper:
          enabled: true
          image: { repository: localhost/quorate }
          replicaCount: 1
          fourlwCommandsWhitelist: srvr,mntr,conf,ruok
          containerPorts: { client: 2181 }
          persistence: { enabled: true, storageClass: "", accessModes: [ReadWriteOnce], size: 8Gi }
          metrics: { enabled: true }
          autopurge: { purgeInterval: 1, snapRetainCount: 5 }
          heapSize: 256
        """);
    shell.run("docker build --push -t localhost/quorate:0.1.0 .");
    // The volume of one server contains data of ZooKeeper, where Bitnami's image keeps it.
    shell.run(
        "mkdir parent/charts; cp -r chart parent/charts; helm install solr parent --wait --set"
            + " zookeeper.insecure=true,zookeeper.diagnosticMode.enabled=true");
    shell.run(
        "tar -c -C %s/core-server/zookeeper/src/test/resources zookeeper | kubectl exec -i solr-zookeeper-0 -- tar -x -C /data --transform s/^zookeeper/data/"
            .formatted(Shell.REPOSITORY));
    shell.run("helm upgrade solr parent --reset-values --wait");
    awaitVoters("solr-zookeeper", 1);
    assertThat(shell.run("kubectl exec solr-zookeeper-0 -- quorate get /a")).isEqualTo("kept");
    assertThat(
            shell.await(
                "echo conf | image/nc solr-zookeeper-0.solr-zookeeper-headless 2181 | grep"
                    + " clientPort"))
        .contains("clientPort=2181");
    assertThat(shell.await("curl -fsS solr-zookeeper-metrics:9141/metrics"))
        .contains("znode_count");
    assertThat(shell.run("curl -fsS solr-zookeeper-metrics:9181/metrics"))
        .contains("quorate_server_release");
    shell.run("kubectl exec solr-zookeeper-0 -- quorate create /load");

    try (Load load = new Load(() -> QuorateClient.builder("solr-zookeeper"), "/load")) {
      // bitnami/charts 32542 lost the data, and 4614 lost the quorum.
      for (int replicas : new int[] {3, 1, 3}) {
        shell.run("kubectl scale statefulset solr-zookeeper --replicas " + replicas);
        awaitVoters("solr-zookeeper", replicas);
        load.check("kubectl scale to " + replicas, 0);
      }
    }

    String evict =
        "echo '{\"apiVersion\":\"policy/v1\",\"kind\":\"Eviction\",\"metadata\":{\"name\":\"%1$s\"}}'"
            + " | kubectl create --raw /api/v1/namespaces/default/pods/%1$s/eviction -f -";
    shell.await(evict.formatted("solr-zookeeper-2"));
    assertThat(shell.fail(evict.formatted("solr-zookeeper-1"))).contains("disruption budget");

    shell.run("kubectl scale statefulset solr-zookeeper --replicas 0");
    shell.run("kubectl wait --for delete pods -l app.kubernetes.io/component=server --timeout 1m");
    // bitnami/charts 9417: an upgrade drew a new secret.
    String secret = "kubectl get secret solr-zookeeper-credentials -o jsonpath={.data}";
    String before = shell.run(secret);
    shell.run("helm upgrade solr parent --force-conflicts --wait --set zookeeper.replicaCount=3");
    awaitVoters("solr-zookeeper", 3);
    assertThat(shell.run(secret)).isEqualTo(before);
    assertThat(shell.run("kubectl exec solr-zookeeper-2 -- quorate get /a")).isEqualTo("kept");
  }
}
