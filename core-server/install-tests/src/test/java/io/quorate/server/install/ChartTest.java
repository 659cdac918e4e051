package io.quorate.server.install;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What {@code helm template} makes of the chart. Comments name faults of other charts. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ChartTest {
  private static final String ALL =
      "--set"
          + " backup.enabled=true,metrics.enabled=true,auth.existingSecret=s,tls.certManager.issuerRef.name=ca"
          + " --api-versions monitoring.coreos.com/v1 ";

  private static final Path VALUES = Path.of("src/test/resources/values").toAbsolutePath();
  private static final YAMLMapper YAML = new YAMLMapper();

  private final Shell shell = new Shell("chart");

  /** Returns the resources by {@code KIND/NAME}. */
  private Map<String, JsonNode> render(String arguments) throws IOException {
    Map<String, JsonNode> resources = new HashMap<>();
    for (JsonNode each :
        YAML.readerFor(JsonNode.class)
            .<JsonNode>readValues(
                shell.run(
                    "helm template "
                        + arguments
                        + insecure(arguments)
                        + " 2>errors || { cat errors; false; }"))
            .readAll()) {
      resources.put(each.path("kind").asText() + "/" + each.at("/metadata/name").asText(), each);
    }
    return resources;
  }

  private static String insecure(String arguments) {
    return arguments.contains(" parent")
        ? " --set zookeeper.insecure=true"
        : " --set insecure=true";
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          replicaCount=3                           | TLS (tls.existingSecret), logins (auth.required), a decision
          auth.required=true,backup.enabled=true   | lack TLS (tls.existingSecret).
          tls.existingSecret=s,backup.enabled=true | lack logins (auth.required).
          tls.existingSecret=s,auth.required=true  | lack a decision about backups
          """)
  void valuesWithoutAProtection_areRefused(String values, String message) {
    assertThat(shell.fail("helm template q chart --set " + values))
        .contains(message, "insecure=true");
  }

  @ParameterizedTest
  @CsvSource({"true", "false"})
  void valuesWithAllProtections_needNoInsecure(boolean backsUp) {
    assertThat(
            shell.run(
                "helm template q chart --set"
                    + " tls.existingSecret=s,auth.required=true,backup.enabled="
                    + backsUp))
        .contains("auth.required = on")
        .doesNotContain("insecure = ");
  }

  @Test
  void chart_passesLint_andHasTheVersionOfTheServer() {
    shell.run("helm lint --strict chart --set insecure=true");
    String version =
        shell.run("quorate --version").replaceAll("quorate |-SNAPSHOT| \\(commit .*", "");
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
                    "ZOO_DATA_DIR=data ZOO_CONF_DIR=config QUORATE_SERVER_ID=1"
                        + " QUORATE_ENSEMBLE_SERVERS=1@n1:2888 quorate server --container"
                        + " --check-config")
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
          --set replicas=5                                  | Use replicaCount
          --set persistence.size=256Mi                      | persistence.size: expected at least 1G
          --set persistence.existingClaim=old               | needs replicaCount=1
          --set auth.enabled=true                           | auth.enabled is not supported
          --set auth.client.enabled=true                    | auth.client.enabled is not supported
          --set auth.requierd=true                          | Check its spelling
          --set sasl.enabled=true                           | may be unsafe
          --set networkPolicy.allowexternal=false           | may be unsafe
          --set networkpolicy.allowExternal=false           | may be unsafe
          --set auth.allowAnonymousLogin=false              | may be unsafe
          --set a.b.insecure=false                          | a.b.insecure: the chart has no such
          --set backups.enabled=true                        | may be unsafe
          --set networkPolicies.enabled=true                | may be unsafe
          --set nodeAffinityPreset.type=hard                | needs nodeAffinityPreset.key
          --set metrics.enabled=true,metrics.service.port=9181 | expected another port
          --set-json 'resources="a: b\\n---\\nc: d"'        | resources: expected a mapping
          --set allowAnonymousLogin=false                   | needs auth.required
          --set tls.quorum.enabled=true                     | tls.quorum.enabled is not supported
          --set configuration=clientPort=1                  | Write its settings
          --set networkPolicy.allowExternalEgress=false     | Kubernetes API
          --set ingress.enabled=true                        | needs ingress.hostname
          --set jvmFlags=-Dzookeeper.skipACL=yes            | Use settings instead
          --set-json 'settings={"server.id":1}'             | server.id
          --set restore.from=latest --is-upgrade            | only with helm install
          --set 'extraEnvVars[0].name=ZOO_ENABLE_AUTH,extraEnvVars[0].value=yes' | ZOO_ENABLE_AUTH
          --set-json 'podLabels={"a":"{{ .Values.b.c }}"}'  | cannot evaluate
          --set auth=false                                  | auth: expected a mapping
          --set replicaCount=three                          | expected a whole number from 0 to 9
          --set metrics.enabled.a=b                         | expected true or false
          --set 'clusterDomain={a}'                         | expected a text
          --set 'metrics.selector=a: b'                     | expected label matchers
          --set logLevel=7                                  | expected one of
          --set 'resources={a}'                             | resources: expected a mapping
          --set podLabels.a.b=c                             | podLabels.a: expected a text
          --set sidecars=7                                  | expected a list of mappings
          """)
  void valueThatWouldNotWork_isRefused(String arguments, String message) {
    assertThat(shell.fail("helm template q chart " + arguments))
        .contains("execution error at", message);
  }

  static List<Path> valuesOfOtherCharts() throws IOException {
    try (Stream<Path> files = Files.list(VALUES)) {
      return files.sorted().toList();
    }
  }

  /** The chart is a dependency here, as it is in these charts. */
  @ParameterizedTest
  @MethodSource("valuesOfOtherCharts")
  void valuesOfAnotherChart_areAccepted(Path file) throws IOException {
    ObjectNode values = (ObjectNode) YAML.readTree(file.toFile());
    shell.write("parent/values.yaml", "zookeeper: " + values);
    shell.write(
        "parent/Chart.yaml",
        """
        { apiVersion: v2, name: a, version: 1.0.0,
          dependencies: [{ name: quorate, alias: zookeeper, version: "*" }] }
        """);
    shell.run("mkdir -p parent/charts; cp -r chart parent/charts");

    Map<String, JsonNode> resources = render("a parent --set zookeeper.metrics.enabled=true");

    String name = values.path("nameOverride").asText();
    JsonNode spec =
        resources.get("StatefulSet/a-" + (name.isEmpty() ? "zookeeper" : name)).path("spec");
    JsonNode server = spec.at("/template/spec/containers/0");
    assertThat(spec.path("replicas").asInt()).isEqualTo(values.path("replicaCount").asInt(3));
    assertThat(spec.at("/template/spec/automountServiceAccountToken").asBoolean()).isTrue();
    assertThat(server.path("image").asText()).startsWith("quorate:");
    assertThat(server.at("/startupProbe/failureThreshold").asInt()).isEqualTo(1800);
    assertThat(resources.values())
        .filteredOn(each -> each.path("kind").asText().equals("Service"))
        .noneMatch(each -> each.toString().contains("{{"));
  }

  /** Replaces each rule of {@code value-rules.yaml}, or each value, by the result of a function. */
  private static JsonNode replace(JsonNode section, UnaryOperator<JsonNode> function) {
    if (!section.isObject()) {
      return function.apply(section);
    }
    ObjectNode result = YAML.createObjectNode();
    section
        .properties()
        .forEach(each -> result.set(each.getKey(), replace(each.getValue(), function)));
    return result;
  }

  private Map<String, JsonNode> renderWith(JsonNode values) throws IOException {
    shell.write("given.json", values.toString());
    return render(
        "q chart -f given.json "
            + ALL
            + "--set"
            + " podAntiAffinityPreset=soft,podSecurityContext.runAsUser=1000,podSecurityContext.fsGroup=1000,podSecurityContext.fsGroupChangePolicy=OnRootMismatch");
  }

  /** This also keeps the defaults of the rules equal to those of {@code values.yaml}. */
  @ParameterizedTest
  @ValueSource(strings = {"null", "''", "{}", "[]"})
  void emptyValues_getTheirDefaults(String text) throws IOException {
    JsonNode empty = YAML.readTree(text);
    // Jackson does not resolve the aliases of that file, so they count as single values.
    JsonNode rules =
        YAML.readTree(shell.directory.resolve("chart/files/value-rules.yaml").toFile());
    ObjectNode sections = YAML.createObjectNode();
    rules.path("rules").fieldNames().forEachRemaining(name -> sections.set(name, empty));
    // Helm cannot add the values of renderWith to anything but a mapping.
    sections.remove(List.of("backup", "metrics", "auth", "tls", "podSecurityContext", "global"));
    ObjectNode values = (ObjectNode) replace(rules.path("rules"), rule -> empty);
    values.remove("podSecurityContext");
    values.withObject("/tls/certManager").remove("issuerRef");
    Map<String, JsonNode> usual = renderWith(YAML.createObjectNode());

    assertThat(renderWith(values)).isEqualTo(usual);
    assertThat(renderWith(sections)).isEqualTo(usual);
  }

  @Test
  void numbersAndSwitches_mayBeTexts() throws IOException {
    JsonNode values = YAML.readTree(shell.directory.resolve("chart/values.yaml").toFile());

    assertThat(
            renderWith(
                replace(
                    values, each -> each.isValueNode() ? TextNode.valueOf(each.asText()) : each)))
        .isEqualTo(renderWith(values));
  }

  @Test
  void valuesOfBitnami_haveTheirEffect_orAreNamed() throws IOException {
    shell.write(
        "given.yaml",
        """
        fullnameOverride: q
        image: { repository: localhost/quorate }
        dataLogDir: /bitnami/zookeeper/log
        volumePermissions: { enabled: true }
        serviceAccount: { create: false, name: ours }
        service: { port: 2182, type: LoadBalancer, loadBalancerSourceRanges: [10.0.0.0/8] }
        pdb: { maxUnavailable: 2 }
        podManagementPolicy: OrderedReady
        podLabels: { of: '{{ include "common.names.fullname" . }}-{{ .Release.Name }}', size: 1000000 }
        tolerations: "- { key: a }"
        extraEnvVars: [{ name: ZOO_TICK_TIME, value: "5" }]
        """);
    Map<String, JsonNode> resources =
        render("a chart -f %s/bitnami-zookeeper-13.yaml -f given.yaml".formatted(VALUES));
    JsonNode set = resources.get("StatefulSet/q").path("spec");
    JsonNode pod = set.at("/template/spec");

    assertThat(pod.at("/containers/0/image").asText()).startsWith("localhost/quorate:0.");
    assertThat(set.path("volumeClaimTemplates").findValuesAsText("name"))
        .containsExactly("data", "data-log");
    assertThat(pod.at("/containers/0/volumeMounts").findValuesAsText("mountPath"))
        .contains("/datalog");
    assertThat(pod.at("/initContainers/0/args"))
        .map(JsonNode::asText)
        .contains("/datalog", "1001:1001");
    assertThat(resources.keySet()).noneMatch(key -> key.startsWith("ServiceAccount/"));
    assertThat(resources.get("RoleBinding/q").at("/subjects/0/name").asText())
        .isEqualTo(pod.path("serviceAccountName").asText())
        .isEqualTo("ours");
    assertThat(resources.get("Service/q")).asString().contains("2182", "10.0.0.0/8");
    assertThat(resources.get("PodDisruptionBudget/q").at("/spec/maxUnavailable").asInt())
        .isEqualTo(1);
    assertThat(set.path("podManagementPolicy").asText()).isEqualTo("Parallel");
    assertThat(set.at("/template/metadata/labels")).asString().contains("\"q-a\"", "\"1000000\"");
    assertThat(pod.at("/tolerations/0/key").asText()).isEqualTo("a");
    assertThat(pod).asString().doesNotContain("ZOO_TICK_TIME");
    assertThat(resources.get("ConfigMap/q").at("/metadata/annotations"))
        .asString()
        .contains("podManagementPolicy", "ZOO_TICK_TIME", "image.tag");
  }

  @Test
  void valuesInOtherForms_arriveCompletely() throws IOException {
    shell.write(
        "given.yaml",
        """
        fullnameOverride: q
        extraDeploy:
          - |
            ---
            { kind: ConfigMap, apiVersion: v1, metadata: { name: first } }
            --- # A comment
            kind: ConfigMap
            apiVersion: v1
            metadata: { name: second }
            data:
              text: |
                ---
                a
            ---
        securityContext:
          supplementalGroups: [7]
          sysctls: [{ name: a, value: b }]
          fsGroupChangePolicy: Always
        extraEnvVars: [{ name: A, value: 5000000 }, { name: B, value: true }, { name: C, value: 0 }]
        """);
    Map<String, JsonNode> resources = render("a chart -f given.yaml");
    JsonNode pod = resources.get("StatefulSet/q").at("/spec/template/spec");

    assertThat(resources).containsKeys("ConfigMap/first", "ConfigMap/second");
    assertThat(resources.get("ConfigMap/second").at("/data/text").asText()).startsWith("---\na");
    assertThat(pod.at("/securityContext/supplementalGroups/0").asInt()).isEqualTo(7);
    assertThat(pod.at("/securityContext/sysctls/0/name").asText()).isEqualTo("a");
    assertThat(pod.at("/securityContext/fsGroupChangePolicy").asText()).isEqualTo("Always");
    assertThat(pod.at("/containers/0/env").findValues("value"))
        .map(JsonNode::textValue)
        .endsWith("5000000", "true", "0");
  }

  @ParameterizedTest
  @CsvSource({
    "podDisruptionBudget.maxUnavailable=0, 0",
    "pdb.minAvailable=90%, 0",
    "pdb.minAvailable=80%, 1"
  })
  void budget_allowsNoMoreEvictionsThanTheValues(String value, int evictions) throws IOException {
    JsonNode budget =
        render("q chart --set replicaCount=5," + value).get("PodDisruptionBudget/q-quorate");

    assertThat(budget.at("/spec/maxUnavailable").asInt(-1)).isEqualTo(evictions);
  }

  @Test
  void ingress_publishesOnlyTheConsoleOfOneServer_withTls() throws IOException {
    assertThat(render("q chart")).doesNotContainKey("Ingress/q-quorate-console");
    Map<String, JsonNode> resources =
        render("q chart --set ingress.enabled=true,ingress.hostname=q.example.com");
    JsonNode ingress = resources.get("Ingress/q-quorate-console").path("spec");

    assertThat(ingress.findValuesAsText("path")).containsExactly("/", "/console");
    assertThat(ingress.findValuesAsText("pathType")).containsExactly("Exact", "Prefix");
    assertThat(ingress.at("/tls/0/hosts/0").asText()).isEqualTo("q.example.com");
    assertThat(resources.get("Service/q-quorate-console").at("/spec/selector"))
        .asString()
        .contains("q-quorate-0");
    assertThat(resources.get("ConfigMap/q-quorate"))
        .asString()
        .contains("q.example.com", "auth.viewers");
  }
}
