package io.mycelium.testbed.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.testbed.TestJson;
import io.mycelium.testbed.TestPrograms;
import io.mycelium.testbed.support.DeployFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;

/** The Helm chart on a real Kubernetes node. The tests build on each other. */
@Tag("kubelet")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class ChartEndToEnd {
  @AutoClose private static final KubernetesNode NODE = new KubernetesNode();

  private static final String HELM =
      "helm upgrade --install mycelium $CHECKOUT/docker/helm/mycelium --set image.repository=localhost/mycelium"
          + " --set journal.address=cassandra://cassandra@cassandra/mycelium --set journal.existingSecret=cassandra-login"
          + " --set sandbox=auto --set workers.sandbox=auto";

  private static final String FOUNDER = "kubectl exec mycelium-0 -- mycelium ";

  @BeforeAll
  static void prepare() throws IOException {
    TestPrograms.done(
        TestPrograms.builder(List.of(DeployFiles.HOME + "/scripts/cassandra", "--fetch")));
    try (Podman podman = new Podman(Files.createDirectory(NODE.folder().resolve("podman")))) {
      podman.buildImage("diffutils", "mount", "util-linux", "e2fsprogs", "qemu-system-common");
      podman.done("tag", Podman.IMAGE, Podman.IMAGE + ":" + DeployFiles.chartVersion());
      podman.done(
          "save",
          "--output",
          NODE.folder() + "/image.tar",
          Podman.IMAGE + ":" + DeployFiles.chartVersion());
    }
    NODE.done(
        """
        mkdir cassandra
        echo 'authenticator: PasswordAuthenticator' >cassandra/extra.yaml
        $CHECKOUT/scripts/cassandra cassandra &>cassandra.log &
        socat TCP-LISTEN:9042,bind=10.0.0.1,fork,reuseaddr TCP:127.0.0.1:9042 &>socat.log &
        ctr --namespace k8s.io images import image.tar
        kubectl label namespace default pod-security.kubernetes.io/enforce=restricted
        kubectl apply --filename - <<END
        apiVersion: v1
        kind: Service
        metadata: {name: cassandra}
        spec: {ports: [{port: 9042}]}
        ---
        apiVersion: discovery.k8s.io/v1
        kind: EndpointSlice
        metadata: {name: cassandra, labels: {kubernetes.io/service-name: cassandra}}
        addressType: IPv4
        ports: [{name: "", port: 9042}]
        endpoints: [{addresses: [10.0.0.1]}]
        ---
        apiVersion: storage.k8s.io/v1
        kind: StorageClass
        metadata: {name: local, annotations: {storageclass.kubernetes.io/is-default-class: "true"}}
        provisioner: kubernetes.io/no-provisioner
        volumeBindingMode: WaitForFirstConsumer
        END
        for number in 1 2 3 4 5 6; do
          mkdir /var/lib/volume-$number
          kubectl apply --filename - <<END
        apiVersion: v1
        kind: PersistentVolume
        metadata: {name: volume-$number}
        spec:
          storageClassName: local
          capacity: {storage: 12Gi}
          accessModes: [ReadWriteOnce]
          local: {path: /var/lib/volume-$number}
          nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: Exists}]}]}}
        END
        done
        """);
  }

  private static void awaitReady() {
    NODE.await(
        "for set in $(kubectl get statefulsets -o name); do kubectl rollout status $set --timeout=5s; done");
  }

  private static void awaitPage(String pod) {
    assertThat(
            NODE.await(
                "curl -fsS --max-time 5 http://$(kubectl get pod %s -o jsonpath={.status.podIP}):8080/"
                    .formatted(pod)))
        .contains("a page");
  }

  @Test
  @Order(1)
  void install_withAPasswordThatEndsItsLine_runsProgramsAndAService() {
    NODE.done(
        "echo cassandra >password; kubectl create secret generic cassandra-login --from-file=password; "
            + HELM
            + " --set workers.replicas=1");
    awaitReady();

    NODE.done(
        """
        kubectl exec mycelium-0 -- cat fleet/root.key >root.key
        chmod 600 root.key
        kubectl exec -i mycelium-0 -- sh -c 'mkdir /tmp/site; cd /tmp/site; cat >busybox; chmod +x busybox; echo a page >index.html' <$(command -v busybox)
        kubectl exec -i mycelium-0 -- sh -c 'cat >/tmp/site/component.yaml' <<'END'
        component: site
        memory: 16 MiB
        operations:
          show: {command: [cat, index.html]}
          serve: {command: [./busybox, httpd, -f, -p, "127.0.0.1:$PORT"], health: {http: /}}
        END
        """
            + FOUNDER
            + "publish /tmp/site\n"
            + FOUNDER
            + "service add web --component site --operation serve --replicas 2 --port 8080");

    assertThat(NODE.done(FOUNDER + "run site show --on mycelium-worker-0")).contains("a page");
    awaitPage("mycelium-2");
    assertThat(NODE.done(FOUNDER + "release install-bundled network-services"))
        .contains("network-services");
    assertThat(NODE.done(FOUNDER + "doctor")).contains("on this machine");
  }

  @Test
  @Order(2)
  void eviction_takesOneMemberAtATime_andItsPodReturnsAsTheSameNode() {
    String evict =
        """
        kubectl create --raw /api/v1/namespaces/default/pods/%1$s/eviction -f - <<END
        {"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": "%1$s"}}
        END
        """;
    String id = FOUNDER + "describe node mycelium-1 -o json";
    String before = TestJson.parse(NODE.done(id)).path("name").asText();
    NODE.done("kubectl logs --follow mycelium-1 &>stopped.log &");

    NODE.await(evict.formatted("mycelium-1"));

    assertThat(NODE.run(evict.formatted("mycelium-2")).output()).contains("disruption budget");
    NODE.done("kubectl delete pod mycelium-worker-0");
    awaitReady();
    awaitPage("mycelium-1");
    assertThat(TestJson.parse(NODE.done(id)).path("name").asText()).isEqualTo(before).hasSize(64);
    assertThat(NODE.done("cat stopped.log"))
        .contains("has ended with")
        .doesNotContainPattern("ERROR|WARN.*has ended with");
  }

  @Test
  @Order(3)
  void upgrade_rollsTheMembers_andARemovedNodeIsNoProblem() {
    NODE.done(HELM + " --set replicas=4");
    awaitReady();
    NODE.done(HELM + " --set-literal settings=mycelium.labels.disk=ssd");
    awaitReady();

    NODE.await(FOUNDER + "node remove mycelium-3 --force");
    NODE.await(FOUNDER + "node remove mycelium-worker-0 --force");
    NODE.done("kubectl delete pvc data-mycelium-3");

    assertThat(NODE.await(FOUNDER + "status")).contains("3 of 3 up");
    assertThat(NODE.done(FOUNDER + "get nodes"))
        .containsPattern("mycelium-3 .* removed")
        .doesNotContain("lost");
    assertThat(NODE.done(FOUNDER + "run site show --where disk=ssd")).contains("a page");
  }

  @Test
  @Order(4)
  void csiMember_mountsVolumesIntoPods_whoseDataOutlastsItsOwnPod() {
    NODE.done(
        """
        kubectl label namespace default pod-security.kubernetes.io/enforce=privileged --overwrite
        kubectl label node machine mycelium.io/csi=true
        helm upgrade mycelium $CHECKOUT/docker/helm/mycelium --reuse-values --set csi.enabled=true
        """);
    NODE.await(FOUNDER + "wait node csi-machine --for state=up");
    NODE.done(
        """
        %1$s release install-bundled storage-management
        %1$s resident add storage --component storage-management --operation serve --on all --requires qemu-storage-daemon
        %1$s resident add csi --component storage-management --operation csi.serve --on all --requires loop-devices,mount,ext4
        """
            .formatted(FOUNDER));
    KubeletVolumes volumes = new KubeletVolumes(NODE);
    volumes.register();
    List<String> names = List.of("single", "double");
    for (String name : names) {
      volumes.create(name, names.indexOf(name) + 1);
      volumes.start(
          name, name, "echo for %s >/data/file; sync; echo written; sleep 3600".formatted(name));
      NODE.await("kubectl logs %s | grep written".formatted(name));
    }

    NODE.done("kubectl delete pod -l app.kubernetes.io/name=mycelium-csi");
    volumes.awaitDriver();

    assertThat(volumes.run("second", "single", "cat /data/file")).contains("for single");
    NODE.done("kubectl delete pod single double");
    volumes.awaitUnmounted();
    for (String name : names) {
      assertThat(volumes.run("reader", name, "cat /data/file")).contains("for " + name);
      volumes.delete(name);
    }
    assertThat(NODE.done("losetup --list")).doesNotContain("csi-machine");
    NODE.done("kubectl label node machine mycelium.io/csi-");
    NODE.await(FOUNDER + "node remove csi-machine --force");
  }

  @Test
  @Order(5)
  void reinstall_withoutTheFoundersVolume_isTheSameFleet_andTheFounderJoinsIt() {
    NODE.done(
        FOUNDER
            + "token create outside --role admin >token; kubectl exec mycelium-0 -- cat fleet/authority/authority.crt >ca.crt");
    NODE.done("helm uninstall mycelium --wait; kubectl delete pvc data-mycelium-0; " + HELM);

    NODE.await(
        "mycelium login https://$(kubectl get pod mycelium-1 -o jsonpath={.status.podIP}):7480 --token-file token --ca-file ca.crt");
    NODE.await("unset MYCELIUM_DATA; mycelium node remove mycelium-0 --key root.key --force");

    awaitReady();
    awaitPage("mycelium-0");
  }
}
