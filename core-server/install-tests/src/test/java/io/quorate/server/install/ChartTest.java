package io.quorate.server.install;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What {@code helm template} makes of the chart. Comments name faults of other charts. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ChartTest {
  private static final String ALL =
      "--set"
          + " backup.enabled=true,metrics.enabled=true,auth.existingSecret=s,tls.certManager.issuerRef.name=ca"
          + " --api-versions monitoring.coreos.com/v1 ";

  private final Shell shell = new Shell("chart");

  /** Returns the resources by {@code KIND/NAME}. */
  private Map<String, JsonNode> render(String arguments) throws IOException {
    Map<String, JsonNode> resources = new HashMap<>();
    for (JsonNode each :
        new YAMLMapper()
            .readerFor(JsonNode.class)
            .<JsonNode>readValues(shell.run("helm template " + arguments))
            .readAll()) {
      resources.put(each.path("kind").asText() + "/" + each.at("/metadata/name").asText(), each);
    }
    return resources;
  }

  @Test
  void chart_passesLint_andHasTheVersionOfTheServer() {
    shell.run("helm lint --strict chart");
    String version = shell.run("quorate --version").replaceAll("quorate |-SNAPSHOT", "");
    assertThat(shell.run("helm show chart chart").lines())
        .contains("version: " + version, "appVersion: " + version);
  }

  @ParameterizedTest
  @CsvSource({
    "solr chart --set nameOverride=zookeeper, solr-zookeeper",
    "my-zookeeper chart --set nameOverride=zookeeper, my-zookeeper",
    "solr chart --set fullnameOverride=zk, zk"
  })
  void names_areThoseOfBitnamisChart(String arguments, String name) throws IOException {
    assertThat(render(arguments + " --set metrics.enabled=true"))
        .containsKeys(
            "StatefulSet/" + name,
            "Service/" + name,
            "Service/" + name + "-headless",
            "Service/" + name + "-metrics");
  }

  @Test
  void dnsPort_addsAService_andOpensThePolicy() throws IOException {
    assertThat(render("a chart --set fullnameOverride=q")).doesNotContainKey("Service/q-dns");
    Map<String, JsonNode> resources =
        render("a chart --set fullnameOverride=q --set-json 'settings={\"dns.port\":8600}'");

    assertThat(resources.get("Service/q-dns")).asString().contains("UDP", "TCP", "8600");
    assertThat(resources.get("ConfigMap/q")).asString().contains("dns.bind = 0.0.0.0");
    assertThat(resources.get("NetworkPolicy/q"))
        .asString()
        .contains("{\"port\":8600,\"protocol\":\"UDP\"}");
  }

  /** helm/charts 14771 and zookeeper-operator 118. */
  @Test
  void longestName_andAnotherDomain_work() throws IOException {
    Map<String, JsonNode> resources =
        render(
            "a chart " + ALL + "--set clusterDomain=shop.test,fullnameOverride=" + "n".repeat(52));

    resources.forEach(
        (key, resource) -> {
          int max = key.startsWith("CronJob") ? 52 : key.matches("(Service|Job)/.*") ? 63 : 253;
          assertThat(resource.at("/metadata/name").asText()).hasSizeLessThanOrEqualTo(max);
        });
    assertThat(resources.toString()).contains("svc.shop.test").doesNotContain("cluster.local");
  }

  /** bitnami/charts 9417. */
  @Test
  void withItsOwnSecret_twoRunsAreEqual() throws IOException {
    assertThat(render("q chart " + ALL)).isEqualTo(render("q chart " + ALL));
    assertThat(render("q chart").get("Secret/q-quorate-credentials").path("immutable").asBoolean())
        .isTrue();
  }

  /** helm/charts 7803: a version in a field that cannot change blocked all upgrades. */
  @Test
  void anotherVersion_changesNoImmutableField() throws IOException {
    shell.run("helm package chart --version 9.0.0 --app-version 9.0.0");
    JsonNode before = render("q chart " + ALL).get("StatefulSet/q-quorate");
    Map<String, JsonNode> after = render("q quorate-9.0.0.tgz " + ALL);

    for (String field :
        new String[] {"/spec/selector", "/spec/volumeClaimTemplates", "/spec/serviceName"}) {
      assertThat(after.get("StatefulSet/q-quorate").at(field)).isEqualTo(before.at(field));
    }
    assertThat(after.keySet())
        .filteredOn(key -> key.startsWith("Job/"))
        .hasSize(1)
        .doesNotContainAnyElementsOf(render("q chart " + ALL).keySet());
  }

  /** bitnami/charts 7218 and 31411: the policy blocked a port. */
  @Test
  void networkPolicy_namesEachPort_andKeepsThePeerPortInside() throws IOException {
    Map<String, JsonNode> resources =
        render("q chart " + ALL + "--set containerPorts.client=1,containerPorts.follower=2");
    JsonNode rules = resources.get("NetworkPolicy/q-quorate").at("/spec/ingress");

    assertThat(rules.findValuesAsText("port"))
        .containsAll(resources.get("StatefulSet/q-quorate").findValuesAsText("containerPort"));
    assertThat(rules)
        .filteredOn(rule -> rule.findValuesAsText("port").contains("2"))
        .singleElement()
        .satisfies(
            rule ->
                assertThat(rule.findValuesAsText("app.kubernetes.io/component"))
                    .containsExactly("server"));
  }

  @Test
  void certificateOfCertManager_hasTheNamesOfInit() throws IOException {
    shell.run("quorate init --kubernetes q --namespace shop");
    String ofInit =
        shell.run("openssl x509 -in quorate-ensemble/servers/tls.crt -noout -ext subjectAltName");

    assertThat(
            render("q chart -n shop --set fullnameOverride=q " + ALL)
                .get("Certificate/q")
                .at("/spec/dnsNames"))
        .hasSize(ofInit.split("DNS:", -1).length - 1)
        .allSatisfy(name -> assertThat(ofInit).contains("DNS:" + name.asText() + ","));
  }

  @Test
  void settings_areAcceptedByTheServer() throws IOException {
    shell.write(
        "values.yaml",
        """
        tickTime: 2000
        maxClientCnxns: 0
        snapCount: 1000000
        autopurge: { snapRetainCount: 5, purgeInterval: 1 }
        metrics: { enabled: true }
        settings: { audit.reads: true, auth.admins: "x509:CN=ops", client.connections.max: 1000000 }
        """);
    String config =
        render("q chart -f values.yaml")
            .get("ConfigMap/q-quorate")
            .at("/data/quorate.conf")
            .asText();
    shell.write("secrets/peer.secret", "a secret of the servers");
    shell.write("secrets/users", "");
    shell.write("config/quorate.conf", config.replace("/secrets", "../secrets"));

    assertThat(
            shell
                .run(
                    "ZOO_CONF_DIR=config QUORATE_SERVER_ID=1 QUORATE_ENSEMBLE_SERVERS=1@n1:2888"
                        + " quorate server --container --check-config")
                .lines())
        .contains(
            "session.timeout.max = 40s",
            "client.connections.per.address.max = 1000000",
            "snapshots.kept = 5",
            "audit.reads = on",
            "auth.admins = user:admin; x509:CN=ops");
  }

  @Test
  void networkPolicy_withoutExternalClients_opensNoPortToAll() throws IOException {
    assertThat(
            render("q chart " + ALL + "--set networkPolicy.allowExternal=false")
                .get("NetworkPolicy/q-quorate")
                .at("/spec/ingress"))
        .isNotEmpty()
        .allMatch(rule -> rule.has("from"));
  }

  @Test
  void alertRules_selectOnlyThisRelease() throws IOException {
    JsonNode rules = render("q chart -n shop " + ALL).get("PrometheusRule/q-quorate").path("spec");

    assertThat(rules.findValuesAsText("expr"))
        .isNotEmpty()
        .allMatch(query -> query.contains("namespace=\"shop\",service=\"q-quorate-metrics\""));
    shell.run("promtool check rules " + shell.write("rules.json", rules.toString()));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          --set replicas=5                                  | replicas
          --set podManagementPolicy=OrderedReady            | Parallel
          --set persistence.size=256Mi                      | /persistence/size
          --set persistence.existingClaim=old               | existingClaim
          --set pdb.maxUnavailable=2                        | maxUnavailable
          --set auth.client.enabled=true                    | auth.client.enabled
          --set tls.quorum.enabled=true                     | tls.quorum.enabled
          --set image.repository=bitnamilegacy/zookeeper    | expected an image of Quorate
          --set jvmFlags=-Dzookeeper.skipACL=yes            | Use settings instead
          --set-json 'settings={"server.id":1}'             | server.id
          --set restore.from=latest --is-upgrade            | only with helm install
          """)
  void valueThatWouldNotWork_isRefused(String arguments, String message) {
    assertThat(shell.fail("helm template q chart " + arguments)).contains(message);
  }
}
