package io.mycelium.testbed;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/** A fleet beside a real kubelet: the CSI driver, and drains. The tests build on each other. */
@Tag("kubelet")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class KubeletEndToEnd {
  @AutoClose private static final KubernetesNode NODE = new KubernetesNode();

  private static final String CSI =
      """
      csi() {
        grpcurl -plaintext -import-path $CHECKOUT/components/storage-management/src/main/proto -proto csi.proto \\
          -d "$2" unix:///var/lib/kubelet/plugins/csi.mycelium.io/csi.sock "csi.v1.$1"
      }
      """;

  @BeforeAll
  static void startFleet() {
    NODE.done(
        """
        mkdir -m 700 fleet
        echo "mycelium.nodes.node-1.kubernetes { mode = attach, node-name = machine, kubeconfig = \\"$KUBECONFIG\\" }" >fleet/mycelium.conf
        mycelium up --nodes 2 --detach
        """);
  }

  private static void apply(String objects) {
    NODE.done("kubectl apply --filename - <<'END'\n%sEND".formatted(objects));
  }

  private static String runWithVolume(String pod, String command) {
    apply(
        """
        apiVersion: v1
        kind: Pod
        metadata: {name: %s}
        spec:
          restartPolicy: Never
          volumes: [{name: data, persistentVolumeClaim: {claimName: data}}]
          containers:
            - {name: main, image: "localhost/busybox:1", command: [sh, -c, "%s"], volumeMounts: [{name: data, mountPath: /data}]}
        """
            .formatted(pod, command));
    NODE.await("kubectl get pod %s | grep Completed".formatted(pod));
    return NODE.done("kubectl logs %1$s; kubectl delete pod %1$s".formatted(pod));
  }

  /**
   * No sidecar can be installed here, so this test does the calls of the registrar and the
   * provisioner.
   */
  @Test
  @Order(1)
  void replicatedVolume_isMountedByTheKubelet_andOutlivesItsPod() {
    NODE.done(
        """
        mycelium release install-bundled storage-management
        mycelium resident add storage --component storage-management --operation serve --on all --requires qemu-storage-daemon
        mycelium resident add csi --component storage-management --operation csi.serve --on node=node-1 --requires loop-devices,mount,ext4
        mycelium wait resident storage --for state=running
        mycelium wait resident csi --for state=running
        kubectl apply --filename $CHECKOUT/docker/csi/driver.yaml
        """);
    NODE.await("test -S /var/lib/kubelet/plugins/csi.mycelium.io/csi.sock");
    NODE.done(
        """
        jars=$(find $CHECKOUT/components/storage-management/target/bundle -name '*.jar' | paste -sd:)
        %s/bin/java -cp $jars $CHECKOUT/multi-jvm-tests/src/test/resources/Registrar.java &>registrar.log &
        """
            .formatted(System.getProperty("java.home")));
    NODE.await("kubectl get csinode machine -o yaml | grep csi.mycelium.io");
    NODE.done(
        CSI
            + """
        csi Controller/CreateVolume '{"name": "data", "capacity_range": {"required_bytes": 67108864}, "parameters": {"replicas": "2"},
          "volume_capabilities": [{"mount": {}, "access_mode": {"mode": "SINGLE_NODE_WRITER"}}]}'
        """);
    apply(
        """
        apiVersion: v1
        kind: PersistentVolume
        metadata: {name: data}
        spec:
          storageClassName: mycelium
          capacity: {storage: 64Mi}
          accessModes: [ReadWriteOnce]
          csi: {driver: csi.mycelium.io, volumeHandle: data, fsType: ext4}
        ---
        apiVersion: v1
        kind: PersistentVolumeClaim
        metadata: {name: data}
        spec: {storageClassName: mycelium, volumeName: data, accessModes: [ReadWriteOnce], resources: {requests: {storage: 64Mi}}}
        """);

    runWithVolume("writer", "echo written by a pod >/data/file");
    NODE.await("! grep csi.mycelium.io /proc/mounts");

    assertThat(runWithVolume("reader", "cat /data/file")).contains("written by a pod");
    assertThat(NODE.done("mycelium volume list")).contains("node-1", "node-2", "healthy");
    NODE.await(CSI + "csi Controller/DeleteVolume '{\"volume_id\": \"data\"}'");
  }

  @Test
  @Order(2)
  void drain_evictsPods_waitsForTheirBudget_andLeavesOneWithoutAController() {
    NODE.done(
        """
        kubectl create deployment web --image=localhost/busybox:1
        kubectl patch deployment web --patch '{"spec": {"template": {"spec": {"terminationGracePeriodSeconds": 3}}}}'
        kubectl create poddisruptionbudget web --selector=app=web --min-available=1
        kubectl run bare --image=localhost/busybox:1
        kubectl rollout status deployment web
        """);

    Verbs.Ended held = NODE.run("mycelium node drain node-1 --move --timeout 8");

    assertThat(held.code()).isEqualTo(1);
    assertThat(held.output())
        .contains("disruption budget holds it back", "pod default/bare has no controller");
    assertThat(NODE.done("kubectl get nodes; kubectl get pods -l app=web"))
        .contains("SchedulingDisabled", "Running");
    NODE.done(
        "kubectl delete poddisruptionbudget web; kubectl delete pod bare --now; mycelium node drain node-1 --move");
    assertThat(NODE.done("kubectl get pods --field-selector spec.nodeName=machine"))
        .contains("No resources found");
    NODE.done("mycelium node resume node-1; kubectl rollout status deployment web");
  }
}
