# Registers the CSI driver of storage-management. The driver itself is a resident of the Mycelium
# node on each machine; these pods are Kubernetes's own sidecars, which call its socket.
apiVersion: storage.k8s.io/v1
kind: CSIDriver
metadata: {name: csi.mycelium.io}
spec:
  attachRequired: false
  fsGroupPolicy: File
  volumeLifecycleModes: [Persistent]
---
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: mycelium}
provisioner: csi.mycelium.io
volumeBindingMode: WaitForFirstConsumer
allowVolumeExpansion: true
parameters:
  replicas: "1"
  csi.storage.k8s.io/fstype: ext4
---
# Host paths need the level "privileged".
apiVersion: v1
kind: Namespace
metadata:
  name: mycelium-csi
  labels: {pod-security.kubernetes.io/enforce: privileged}
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: registrar, namespace: mycelium-csi}
automountServiceAccountToken: false
---
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: registrar, namespace: mycelium-csi}
spec:
  selector:
    matchLabels: {app.kubernetes.io/name: registrar}
  template:
    metadata:
      labels: {app.kubernetes.io/name: registrar}
    spec:
      serviceAccountName: registrar
      priorityClassName: system-node-critical
      nodeSelector: {mycelium.io/csi: "true"}
      tolerations: [{operator: Exists}]
      # Only root can use the socket.
      securityContext: {runAsUser: 0, seLinuxOptions: {type: spc_t}}
      containers:
        - name: registrar
          image: registry.k8s.io/sig-storage/csi-node-driver-registrar:v2.17.0
          args:
            - --csi-address=/csi/csi.sock
            - --kubelet-registration-path=/var/lib/kubelet/plugins/csi.mycelium.io/csi.sock
          securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
          resources: {requests: {cpu: 10m, memory: 32Mi}}
          volumeMounts:
            - {name: socket, mountPath: /csi}
            - {name: registration, mountPath: /registration}
      volumes:
        - name: socket
          hostPath: {path: /var/lib/kubelet/plugins/csi.mycelium.io, type: DirectoryOrCreate}
        - name: registration
          hostPath: {path: /var/lib/kubelet/plugins_registry, type: Directory}
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: controller, namespace: mycelium-csi}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: mycelium-csi}
rules:
  - {apiGroups: [""], resources: [nodes, pods], verbs: [get, list, watch]}
  - {apiGroups: [""], resources: [events], verbs: [list, watch, create, update, patch]}
  - {apiGroups: [""], resources: [persistentvolumes], verbs: [get, list, watch, create, patch, delete]}
  - {apiGroups: [""], resources: [persistentvolumeclaims], verbs: [get, list, watch, update]}
  - {apiGroups: [""], resources: [persistentvolumeclaims/status], verbs: [patch]}
  - apiGroups: [storage.k8s.io]
    resources: [csinodes, storageclasses, volumeattributesclasses]
    verbs: [get, list, watch]
  - {apiGroups: [snapshot.storage.k8s.io], resources: [volumesnapshotclasses], verbs: [get, list, watch]}
  - {apiGroups: [snapshot.storage.k8s.io], resources: [volumesnapshots], verbs: [get, list, watch, update]}
  - apiGroups: [snapshot.storage.k8s.io]
    resources: [volumesnapshotcontents, volumesnapshotcontents/status]
    verbs: [get, list, watch, update, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: mycelium-csi}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: mycelium-csi}
subjects: [{kind: ServiceAccount, name: controller, namespace: mycelium-csi}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: leader-election, namespace: mycelium-csi}
rules:
  - {apiGroups: [coordination.k8s.io], resources: [leases], verbs: [get, list, watch, create, update, delete]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: leader-election, namespace: mycelium-csi}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: leader-election}
subjects: [{kind: ServiceAccount, name: controller, namespace: mycelium-csi}]
---
# The driver on any machine manages the volumes of the whole fleet. Copies take long, hence the timeouts.
apiVersion: apps/v1
kind: Deployment
metadata: {name: controller, namespace: mycelium-csi}
spec:
  replicas: 2
  selector:
    matchLabels: {app.kubernetes.io/name: controller}
  template:
    metadata:
      labels: {app.kubernetes.io/name: controller}
    spec:
      serviceAccountName: controller
      priorityClassName: system-cluster-critical
      # The second pod takes over when the driver on the first one's machine stops.
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector: {matchLabels: {app.kubernetes.io/name: controller}}
      nodeSelector: {mycelium.io/csi: "true"}
      securityContext: {runAsUser: 0, seLinuxOptions: {type: spc_t}}
      containers:
        - name: provisioner
          image: registry.k8s.io/sig-storage/csi-provisioner:v6.3.0
          args: [--csi-address=/csi/csi.sock, --leader-election, --timeout=10m, --strict-topology]
          securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
          resources: {requests: {cpu: 10m, memory: 64Mi}}
          volumeMounts: [{name: socket, mountPath: /csi}]
        - name: resizer
          image: registry.k8s.io/sig-storage/csi-resizer:v2.2.1
          args: [--csi-address=/csi/csi.sock, --leader-election, --timeout=2m]
          securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
          resources: {requests: {cpu: 10m, memory: 64Mi}}
          volumeMounts: [{name: socket, mountPath: /csi}]
        - name: snapshotter
          image: registry.k8s.io/sig-storage/csi-snapshotter:v8.6.0
          args: [--csi-address=/csi/csi.sock, --leader-election, --timeout=10m]
          securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
          resources: {requests: {cpu: 10m, memory: 64Mi}}
          volumeMounts: [{name: socket, mountPath: /csi}]
      volumes:
        - name: socket
          hostPath: {path: /var/lib/kubelet/plugins/csi.mycelium.io, type: DirectoryOrCreate}
