image:
  # Build docker/Dockerfile, and push the image to a registry that the cluster can read.
  repository: mycelium
  # Empty for the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

# The number of members. Three survive the loss of one.
replicas: 3

journal:
  # postgresql://USER@HOST[:PORT][,HOST[:PORT]]/DATABASE, whose database must exist, or
  # cassandra://[USER@]HOST[:PORT][,HOST[:PORT]]/KEYSPACE. A missing keyspace is created.
  # The certificate of PostgreSQL is verified, unless the address ends in, say, ?sslmode=disable.
  address: cassandra://cassandra:9042/mycelium
  # The password of USER: either the text, or the name of a Secret with the key "password".
  password: ""
  existingSecret: ""

# The text of mycelium.conf for all members. A change restarts them one at a time.
settings: ""

# These pods can't have the sandbox, so with "required" the members take no programs. With "auto"
# they run them unconfined, and a program can read the fleet's keys and the journal's password.
sandbox: required

# Half of the memory limit becomes the heap, and a quarter is for components.
resources:
  requests:
    cpu: 250m
    memory: 1Gi
  limits:
    memory: 1Gi

storage:
  # The bundle cache takes up to 10 GiB, unless the settings say otherwise.
  size: 12Gi
  # Empty for the cluster's default.
  className: ""
  # Has an init container of root give the volume to user 7480. hostPath volumes need that.
  chown: false

# Needs the Prometheus operator.
serviceMonitor:
  enabled: false
  interval: 30s
  labels: {}

clusterDomain: cluster.local

# Further variables, volumes and mounts of the container, in the form that Kubernetes uses.
extraEnv: []
extraVolumes: []
extraVolumeMounts: []

podAnnotations: {}
nodeSelector: {}
tolerations: []
# Empty prefers one pod on each machine.
affinity: {}

# Workers run tasks, but are no members: they open no port and have no access to the journal.
# They share only image, storage and clusterDomain with the members.
workers:
  replicas: 0
  # Empty for those of the members.
  resources: {}
  # With "auto" they run programs unconfined, and a program can read its worker's keys and the
  # workers' join token.
  sandbox: required
  # The text of their mycelium.conf, which overrides what the fleet had when they joined.
  settings: ""
  extraEnv: []
  extraVolumes: []
  extraVolumeMounts: []
  podAnnotations: {}
  nodeSelector: {}
  tolerations: []
  affinity: {}

# One further member, privileged and in the machine's network, on each machine with the label
# mycelium.io/csi=true. It can run the CSI driver; see components/storage-management/csi.md.
csi:
  enabled: false
  # Empty for those of the other members.
  resources: {}
