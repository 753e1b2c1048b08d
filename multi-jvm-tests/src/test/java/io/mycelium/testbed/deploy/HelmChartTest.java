package io.mycelium.testbed.deploy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.testbed.KubernetesApi;
import io.mycelium.testbed.TestPrograms;
import io.mycelium.testbed.Verbs;
import io.mycelium.testbed.Waiting;
import io.mycelium.testbed.support.DeployFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The Helm chart, installed with all its options into a real API server that runs no pods. */
@Tag("deploy-files")
@SuppressWarnings("NullAway.Init")
final class HelmChartTest {
  private static final String CHART = DeployFiles.DOCKER.resolve("helm/mycelium").toString();
  private static final String NAMESPACE = "--namespace=fleet";

  private static final String VALUES =
      """
      journal: {address: "cassandra://app@db-0:9042,db-1/fleet", password: 'a "b" {c}'}
      settings: |
        mycelium.zone = "a: b" # {{ c }}
      serviceMonitor: {enabled: true, labels: {release: prometheus}}
      storage: {className: fast}
      podAnnotations: {team: a}
      extraEnv: [{name: MYCELIUM_LOG, value: DEBUG}]
      extraVolumes: [{name: more, emptyDir: {}}]
      extraVolumeMounts: [{name: more, mountPath: /more}]
      workers:
        replicas: 2
        resources: {limits: {memory: 640Mi}}
        settings: mycelium.zone = edge
        podAnnotations: {team: b}
        nodeSelector: {pool: work}
        tolerations: [{key: spot, operator: Exists}]
        extraEnv: [{name: MYCELIUM_LOG, value: WARN}]
        extraVolumes: [{name: own, emptyDir: {}}]
        extraVolumeMounts: [{name: own, mountPath: /own}]
      """;

  /** The namespace enforces the strictest pod security. The operator's schema is not checked. */
  private static final String CLUSTER =
      """
      apiVersion: v1
      kind: Namespace
      metadata: {name: fleet, labels: {pod-security.kubernetes.io/enforce: restricted}}
      ---
      apiVersion: apiextensions.k8s.io/v1
      kind: CustomResourceDefinition
      metadata: {name: servicemonitors.monitoring.coreos.com}
      spec:
        group: monitoring.coreos.com
        scope: Namespaced
        names: {kind: ServiceMonitor, plural: servicemonitors}
        versions:
          - name: v1
            served: true
            storage: true
            schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}
      """;

  @TempDir private static Path temp;
  private static KubernetesApi api;

  @BeforeAll
  static void install() throws Exception {
    api = KubernetesApi.start(temp);
    api.startControllers("statefulset", "disruption");
    Files.writeString(temp.resolve("cluster.yaml"), CLUSTER);
    Files.writeString(temp.resolve("values.yaml"), VALUES);
    api.done("kubectl", "apply", "--filename=cluster.yaml");
    api.done("kubectl", "wait", "--for=condition=Established", "crd", "--all");
    api.done("helm", "install", "m", CHART, NAMESPACE, "--values=values.yaml");
  }

  @AfterAll
  static void stop() {
    if (api != null) {
      api.close();
    }
  }

  @Test
  void chart_withItsDefaults_passesTheLint_andIsAccepted() {
    assertThat(api.done("helm", "lint", "--strict", CHART)).contains("0 chart(s) failed");
    assertThat(api.done("helm", "install", "plain", CHART)).contains("STATUS: deployed");
    assertThat(api.done("kubectl", "get", "statefulsets")).doesNotContain("plain-worker");
  }

  @Test
  void pods_areAdmittedAsRestricted_withTheirDnsNamesVolumesAndBudget() {
    Waiting.awaitTrue(
        "three pods under the disruption budget",
        Waiting.LIMIT,
        () -> api.get("pdb/m", NAMESPACE).at("/status/expectedPods").asInt() == 3);
    JsonNode pod = api.get("pod/m-2", NAMESPACE).path("spec");
    JsonNode service = api.get("service/m", NAMESPACE).path("spec");

    assertThat(pod.path("subdomain").asText()).isEqualTo("m");
    assertThat(pod.at("/containers/0/env").findValuesAsText("value"))
        .contains("$(MYCELIUM_NAME).m.fleet.svc.cluster.local", "m-0", "m-shared", "DEBUG");
    assertThat(pod.findValuesAsText("claimName")).containsExactly("data-m-2");
    assertThat(service.path("clusterIP").asText()).isEqualTo("None");
    assertThat(service.path("publishNotReadyAddresses").asBoolean()).isTrue();
  }

  @Test
  void workers_haveOwnVolumes_noPort_andOfAllSecretsOnlyTheirToken() {
    Waiting.awaitTrue(
        "two workers",
        Waiting.LIMIT,
        () -> api.get("statefulset/m-worker", NAMESPACE).at("/status/replicas").asInt() == 2);
    JsonNode pod = api.get("pod/m-worker-1", NAMESPACE);
    JsonNode container = pod.at("/spec/containers/0");

    assertThat(pod.at("/metadata/labels/app.kubernetes.io~1name").asText())
        .isEqualTo("mycelium-worker");
    assertThat(pod.path("spec").findValuesAsText("claimName")).containsExactly("data-m-worker-1");
    assertThat(pod.at("/spec/volumes").findValuesAsText("key")).containsExactly("worker-token");
    assertThat(pod.at("/spec/automountServiceAccountToken").asText()).isEqualTo("false");
    assertThat(pod.toString()).doesNotContain("m-journal", "cassandra://", "containerPort");
    assertThat(container.path("env").findValuesAsText("name"))
        .contains("MYCELIUM_WORKER", "MYCELIUM_JOIN", "MYCELIUM_LOG");
    assertThat(container.at("/resources/limits/memory").asText()).isEqualTo("640Mi");
    assertThat(api.get("configmap/m-worker", NAMESPACE).at("/data/mycelium.conf").asText())
        .isEqualTo("mycelium.zone = edge");
  }

  @Test
  void csi_addsADaemonSetThatTheServerAccepts_andRefusesItsOwnClassForMembers() {
    assertThat(
            api.done(
                "helm",
                "upgrade",
                "--install",
                "c",
                CHART,
                "--dry-run=server",
                "--set=csi.enabled=true",
                "--set=journal.existingSecret=login",
                "--namespace=default"))
        .contains(
            "kind: DaemonSet", "name: c-csi", "mountPropagation: Bidirectional", "type: OnDelete");
    assertThat(
            api.run(
                    "helm",
                    "template",
                    "c",
                    CHART,
                    "--set=csi.enabled=true",
                    "--set=storage.className=mycelium")
                .output())
        .contains("choose another class");
  }

  @Test
  void workers_whenAdded_leaveTheMembersAsTheyAre() {
    String members = "--show-only=templates/statefulset.yaml";

    assertThat(
            api.done("helm", "template", "m", CHART, members, "--set=workers.replicas=2").strip())
        .isEqualTo(api.done("helm", "template", "m", CHART, members, "--set=workers=null").strip());
  }

  @Test
  void sandbox_waivedForWorkers_staysRequiredForMembers() {
    String pods =
        api.done(
            "helm",
            "template",
            "m",
            CHART,
            "--set=workers.replicas=1",
            "--set=workers.sandbox=auto");

    assertThat(pods.replaceAll("\\s+", " "))
        .containsSubsequence(
            "templates/statefulset.yaml",
            "_SANDBOX value: required",
            "templates/workers.yaml",
            "_SANDBOX value: auto");
  }

  @Test
  void passwordAndSettings_arriveUnchanged_andThePasswordOnlyInItsSecret() {
    assertThat(secret("m-journal", "password")).isEqualTo("a \"b\" {c}");
    assertThat(api.get("configmap/m", NAMESPACE).at("/data/mycelium.conf").asText())
        .isEqualTo("mycelium.zone = \"a: b\" # {{ c }}\n");
    assertThat(api.get("statefulset/m", NAMESPACE).toString())
        .contains("\"m-journal\"")
        .doesNotContain("{c}");
  }

  @Test
  void share_asAPod_writesOnlyTheSharedSecret_whichAnUpgradeKeeps() throws Exception {
    Path account = api.serviceAccount("fleet", "m");

    assertThat(share(account, "m-shared", "join-token", "first")).isEqualTo(new Verbs.Ended(0, ""));
    assertThat(share(account, "m-shared", "ca.crt", "two\n\"lines\"\n").code()).isZero();
    assertThat(share(account, "m-journal", "password", "other").output()).contains("403");
    api.done("helm", "upgrade", "m", CHART, NAMESPACE, "--reuse-values", "--set=image.tag=next");

    assertThat(secret("m-shared", "join-token")).isEqualTo("first");
    assertThat(secret("m-shared", "ca.crt")).isEqualTo("two\n\"lines\"\n");
  }

  @Test
  void serviceMonitor_scrapesPodsByName_withTheSharedTokenAndAuthority() {
    JsonNode endpoint = api.get("servicemonitor/m", NAMESPACE).at("/spec/endpoints/0");

    assertThat(endpoint.findValuesAsText("name")).containsOnly("m-shared");
    assertThat(endpoint.findValuesAsText("key")).containsOnly("metrics-token", "ca.crt");
    assertThat(endpoint.findValuesAsText("replacement"))
        .containsExactly("${1}.m.fleet.svc.cluster.local:7480");
  }

  @ParameterizedTest
  @CsvSource({
    "journal.address=db:9042, must be cassandra://",
    "journal.address=cassandra://app:secret@db/fleet, put a password into journal.password",
    "journal.address=postgresql://app:secret@db/fleet, put a password into journal.password",
    "'journal.password=a,journal.existingSecret=b', not both",
    "resources.limits=null, resources.limits.memory is missing",
    "'workers.replicas=1,workers.resources.requests.cpu=1', workers.resources.limits.memory is",
    "workers.replicas=-1, replicas",
    "replicaCount=5, replicaCount"
  })
  void values_thatCanNotWork_areRefused(String value, String message) {
    Verbs.Ended ended = api.run("helm", "template", "m", CHART, "--set", value);

    assertThat(ended.code()).isOne();
    assertThat(ended.output()).contains(message);
  }

  private static Verbs.Ended share(Path account, String secret, String name, String value)
      throws Exception {
    ProcessBuilder share =
        TestPrograms.builder(List.of(DeployFiles.DOCKER.resolve("mycelium-share").toString(), name))
            .redirectInput(Files.writeString(temp.resolve("value"), value).toFile());
    share
        .environment()
        .putAll(
            Map.of(
                "MYCELIUM_SHARED_SECRET", secret,
                "MYCELIUM_SERVICE_ACCOUNT", account.toString(),
                "KUBERNETES_SERVICE_HOST", api.address().getHost(),
                "KUBERNETES_SERVICE_PORT", Integer.toString(api.address().getPort())));
    return TestPrograms.run(share);
  }

  private static String secret(String name, String key) {
    String encoded = api.get("secret/" + name, NAMESPACE).path("data").path(key).asText();
    return new String(Base64.getDecoder().decode(encoded), UTF_8);
  }
}
