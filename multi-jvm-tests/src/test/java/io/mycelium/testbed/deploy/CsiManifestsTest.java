package io.mycelium.testbed.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.testbed.KubernetesApi;
import io.mycelium.testbed.Waiting;
import io.mycelium.testbed.support.DeployFiles;
import io.mycelium.testbed.support.Tutorial;
import io.mycelium.testbed.support.Tutorial.Block;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The manifests of the CSI driver, applied as its page says to an API server that runs no pods. */
@Tag("deploy-files")
final class CsiManifestsTest {
  private static final String NAMESPACE = "--namespace=mycelium-csi";

  /** The schema of snapshot classes is not checked. */
  private static final String CLUSTER =
      """
      {apiVersion: v1, kind: Node, metadata: {name: worker-1}}
      ---
      {apiVersion: v1, kind: Node, metadata: {name: worker-2}}
      ---
      apiVersion: apiextensions.k8s.io/v1
      kind: CustomResourceDefinition
      metadata:
        name: volumesnapshotclasses.snapshot.storage.k8s.io
        annotations: {api-approved.kubernetes.io: unapproved}
      spec:
        group: snapshot.storage.k8s.io
        scope: Cluster
        names: {kind: VolumeSnapshotClass, plural: volumesnapshotclasses}
        versions:
          - name: v1
            served: true
            storage: true
            schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}
      """;

  @Test
  void manifests_giveLabelledNodesTheirPods_andTheSidecarsOnlyTheirRights(@TempDir Path temp)
      throws IOException {
    try (KubernetesApi api = KubernetesApi.start(temp)) {
      api.startControllers("daemonset", "deployment", "replicaset");
      Files.writeString(temp.resolve("cluster.yaml"), "# cluster\n" + CLUSTER);
      Files.createSymbolicLink(temp.resolve("docker"), DeployFiles.DOCKER);
      api.done("kubectl", "apply", "--filename=cluster.yaml");
      api.done("kubectl", "wait", "--for=condition=Established", "crd", "--all");
      for (Block block :
          Tutorial.read(DeployFiles.HOME.resolve("components/storage-management/csi.md"))
              .blocks()) {
        if (block.argument().equals("cluster")) {
          api.done("bash", "-ec", block.text());
        }
      }
      Waiting.awaitTrue(
          "a registrar and two controllers",
          Waiting.LIMIT,
          () -> api.get("pods", NAMESPACE).path("items").size() == 3);

      assertThat(api.get("pods", NAMESPACE).toString())
          .contains("worker-1")
          .doesNotContain("worker-2");
      String driver =
          api.get("storageclass/" + api.get("pvc/data").at("/spec/storageClassName").asText())
              .path("provisioner")
              .asText();
      assertThat(api.get("csidriver/" + driver).at("/spec/attachRequired").asText())
          .isEqualTo("false");
      assertThat(api.get("volumesnapshotclass/mycelium").path("driver").asText()).isEqualTo(driver);
      assertThat(may(api, "create", "persistentvolumes")).isTrue();
      assertThat(may(api, "patch", "persistentvolumeclaims", "--subresource=status")).isTrue();
      assertThat(may(api, "update", "leases", NAMESPACE)).isTrue();
      assertThat(may(api, "update", "leases", "--namespace=kube-system")).isFalse();
      assertThat(may(api, "get", "secrets", NAMESPACE)).isFalse();
    }
  }

  private static boolean may(KubernetesApi api, String... action) {
    Stream<String> ask =
        Stream.of("kubectl", "auth", "can-i", "--as=system:serviceaccount:mycelium-csi:controller");
    return api.run(Stream.concat(ask, Stream.of(action)).toArray(String[]::new)).code() == 0;
  }
}
