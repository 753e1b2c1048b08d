package io.mycelium.testbed.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.testbed.Verbs;
import io.mycelium.testbed.support.DeployFiles;
import io.mycelium.testbed.support.Tutorial;
import java.io.IOException;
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

  @BeforeAll
  static void startFleet() {
    NODE.done(
        """
        mkdir -m 700 fleet
        echo "mycelium.nodes.node-1.kubernetes { mode = attach, node-name = machine, kubeconfig = \\"$KUBECONFIG\\" }" >fleet/mycelium.conf
        mycelium up --nodes 2 --detach
        """);
  }

  @Test
  @Order(1)
  void replicatedVolume_isMountedByTheKubelet_andOutlivesItsPod() throws IOException {
    NODE.done(
        """
        mycelium release install-bundled storage-management
        mycelium resident add storage --component storage-management --operation serve --on all --requires qemu-storage-daemon
        mycelium resident add csi --component storage-management --operation csi.serve --on node=node-1 --requires loop-devices,mount,ext4
        mycelium wait resident storage --for state=running
        mycelium wait resident csi --for state=running
        """);
    KubeletVolumes volumes = new KubeletVolumes(NODE);
    volumes.register();
    volumes.create("data", 2);

    volumes.run("writer", "data", "echo written by a pod >/data/file");
    volumes.awaitUnmounted();
    // The page's way to give a claim's volume another node affinity.
    Tutorial.read(DeployFiles.HOME.resolve("components/storage-management/csi.md"))
        .blocks()
        .stream()
        .filter(block -> block.argument().equals("move"))
        .forEach(
            block ->
                NODE.done(block.text().replaceFirst("mycelium .*", "").replace("VOLUME", "data")));
    NODE.await("kubectl get pvc data | grep Bound");

    assertThat(volumes.run("reader", "data", "cat /data/file")).contains("written by a pod");
    assertThat(NODE.done("mycelium volume list")).contains("node-1", "node-2", "healthy");
    volumes.delete("data");
  }

  @Test
  @Order(2)
  void drain_evictsPods_waitsForTheirBudget_andLeavesOneWithoutAController() {
    NODE.done(
        """
        kubectl create deployment web --image=localhost/busybox:1
        kubectl patch deployment web --patch '{"spec": {"template": {"spec": {"terminationGracePeriodSeconds": 3}}}}'
        kubectl create poddisruptionbudget web --selector=app=web --min-available=1
        kubectl create deployment twice --image=localhost/busybox:1
        kubectl patch deployment twice --patch '{"spec": {"template": {"spec": {"terminationGracePeriodSeconds": 3}}}}'
        for name in one two; do kubectl create poddisruptionbudget $name --selector=app=twice --min-available=0; done
        kubectl rollout status deployment twice
        kubectl run bare --image=localhost/busybox:1
        kubectl rollout status deployment web
        """);

    Verbs.Ended held = NODE.run("mycelium node drain node-1 --move --timeout 8");

    assertThat(held.code()).isEqualTo(1);
    assertThat(held.output())
        .contains(
            "disruption budget holds it back",
            "pod default/bare has no controller",
            "more than one PodDisruptionBudget")
        .doesNotContain("must be allowed");
    assertThat(NODE.done("kubectl get nodes; kubectl get pods -l app=web"))
        .contains("SchedulingDisabled", "Running");
    NODE.done(
        "kubectl delete poddisruptionbudget --all; kubectl delete pod bare --now; mycelium node drain node-1 --move");
    assertThat(
            NODE.done(
                "kubectl get pods --field-selector spec.nodeName=machine,status.phase=Running"))
        .contains("No resources found");
    NODE.done("mycelium node resume node-1; kubectl rollout status deployment web");
  }
}
