package io.mycelium.testbed.deploy;

/**
 * Volumes of the CSI driver on a Kubernetes node. No sidecar can be installed, so this does their
 * calls.
 */
record KubeletVolumes(KubernetesNode node) {
  private static final String CSI =
      """
      csi() {
        grpcurl -plaintext -import-path $CHECKOUT/components/storage-management/src/main/proto -proto csi.proto \\
          -d "$2" unix:///var/lib/kubelet/plugins/csi.mycelium.io/csi.sock "csi.v1.$1"
      }
      """;

  /** Waits for the driver, and has the kubelet register it. */
  void register() {
    node.done("kubectl apply --filename $CHECKOUT/docker/csi/driver.yaml");
    awaitDriver();
    node.done(
        """
        jars=$(find $CHECKOUT/components/storage-management/target/bundle -name '*.jar' | paste -sd:)
        %s/bin/java -cp $jars $CHECKOUT/multi-jvm-tests/src/test/resources/Registrar.java &>registrar.log &
        """
            .formatted(System.getProperty("java.home")));
    node.await("kubectl get csinode machine -o yaml | grep csi.mycelium.io");
  }

  void awaitDriver() {
    node.await(CSI + "csi Identity/Probe {}");
  }

  /** Makes a volume, and a claim of the same name. */
  void create(String name, int replicas) {
    node.await(
        CSI
            + """
            csi Controller/CreateVolume '{"name": "%1$s", "capacity_range": {"required_bytes": 67108864}, "parameters": {"replicas": "%2$d"},
              "volume_capabilities": [{"mount": {}, "access_mode": {"mode": "SINGLE_NODE_WRITER"}}]}'
            kubectl apply --filename - <<END
            apiVersion: v1
            kind: PersistentVolume
            metadata: {name: %1$s}
            spec:
              storageClassName: mycelium
              capacity: {storage: 64Mi}
              accessModes: [ReadWriteOnce]
              csi: {driver: csi.mycelium.io, volumeHandle: %1$s, fsType: ext4}
            ---
            apiVersion: v1
            kind: PersistentVolumeClaim
            metadata: {name: %1$s}
            spec: {storageClassName: mycelium, volumeName: %1$s, accessModes: [ReadWriteOnce], resources: {requests: {storage: 64Mi}}}
            END
            """
                .formatted(name, replicas));
  }

  /** Starts a pod that has the volume at {@code /data}. */
  void start(String pod, String volume, String command) {
    node.done(
        """
        kubectl apply --filename - <<'END'
        apiVersion: v1
        kind: Pod
        metadata: {name: %s}
        spec:
          restartPolicy: Never
          terminationGracePeriodSeconds: 1
          volumes: [{name: data, persistentVolumeClaim: {claimName: %s}}]
          containers:
            - {name: main, image: "localhost/busybox:1", command: [sh, -c, "%s"], volumeMounts: [{name: data, mountPath: /data}]}
        END
        """
            .formatted(pod, volume, command));
  }

  /** Runs such a pod to its end, and returns its output. */
  String run(String pod, String volume, String command) {
    start(pod, volume, command);
    node.await("kubectl get pod %s | grep Completed".formatted(pod));
    return node.done("kubectl logs %1$s; kubectl delete pod %1$s".formatted(pod));
  }

  void awaitUnmounted() {
    node.await("! grep csi.mycelium.io /proc/mounts");
  }

  /** The driver refuses this while the volume has a device. */
  void delete(String name) {
    node.await(CSI + "csi Controller/DeleteVolume '{\"volume_id\": \"%s\"}'".formatted(name));
  }
}
