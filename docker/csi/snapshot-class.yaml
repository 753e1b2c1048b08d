# Needs the cluster's snapshot controller and its resource definitions.
apiVersion: snapshot.storage.k8s.io/v1
kind: VolumeSnapshotClass
metadata: {name: mycelium}
driver: csi.mycelium.io
deletionPolicy: Delete
