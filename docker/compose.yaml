# Cassandra and a fleet of three nodes on one Docker engine; the profile "workers" adds two workers.
# docs/operating/deploy.md has the steps.
name: mycelium

x-node: &node
  image: ${MYCELIUM_IMAGE:-mycelium:0.5.0}
  restart: unless-stopped
  depends_on:
    cassandra:
      condition: service_healthy
  read_only: true
  # Native libraries are unpacked there.
  tmpfs: ["/tmp:exec,mode=1777,size=128m"]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  mem_limit: ${MYCELIUM_MEMORY:-1g}
  stop_grace_period: 45s
  healthcheck:
    # The certificate names the container, and the request carries no secret.
    test: [CMD, curl, --fail, --silent, --insecure, "https://localhost:7480/health/ready"]
    interval: 10s
    timeout: 5s
    start_period: 5m

x-environment: &environment
  MYCELIUM_JOIN: https://node-1:7480 https://node-2:7480
  MYCELIUM_SECOND_AUTHORITY: node-2
  # These containers can't have the sandbox, so they take no programs. With "auto" they run them
  # unconfined, and a program can read its node's keys.
  MYCELIUM_PROGRAMS_SANDBOX: ${MYCELIUM_PROGRAMS_SANDBOX:-required}

x-worker: &worker
  <<: *node
  profiles: [workers]
  depends_on: [node-1]
  environment:
    MYCELIUM_JOIN: https://node-1:7480 https://node-2:7480
    MYCELIUM_WORKER: "yes"
    MYCELIUM_PROGRAMS_SANDBOX: ${MYCELIUM_PROGRAMS_SANDBOX:-required}
  healthcheck:
    # A worker opens no port.
    test: [CMD, mycelium, status]
    interval: 30s
    timeout: 20s
    start_period: 5m

services:
  cassandra:
    image: ${CASSANDRA_IMAGE:-cassandra:5.0}
    restart: unless-stopped
    # A write is acknowledged only when the disk has it.
    command:
      - bash
      - -ec
      - |
        sed -i -E '/^(commitlog_sync|commitlog_sync_period|paxos_variant):/d' /etc/cassandra/cassandra.yaml
        printf '\ncommitlog_sync: batch\npaxos_variant: v2\n' >>/etc/cassandra/cassandra.yaml
        exec docker-entrypoint.sh cassandra -f
    environment:
      MAX_HEAP_SIZE: 1G
      HEAP_NEWSIZE: 256M
    volumes: ["cassandra:/var/lib/cassandra"]
    healthcheck:
      test: [CMD, bash, -c, ": </dev/tcp/127.0.0.1/9042"]
      interval: 5s
      start_period: 5m

  node-1:
    <<: *node
    hostname: node-1
    environment:
      <<: *environment
      MYCELIUM_JOURNAL: cassandra://cassandra:9042/mycelium
      MYCELIUM_WORKER_SHARED: /var/lib/mycelium-workers
    volumes:
      - node-1:/var/lib/mycelium
      - shared:/var/lib/mycelium-shared
      - worker-token:/var/lib/mycelium-workers

  node-2:
    <<: *node
    hostname: node-2
    environment: *environment
    volumes: ["node-2:/var/lib/mycelium", "shared:/var/lib/mycelium-shared"]

  node-3:
    <<: *node
    hostname: node-3
    environment: *environment
    volumes: ["node-3:/var/lib/mycelium", "shared:/var/lib/mycelium-shared"]

  worker-1:
    <<: *worker
    hostname: worker-1
    volumes: ["worker-1:/var/lib/mycelium", "worker-token:/var/lib/mycelium-shared:ro"]

  worker-2:
    <<: *worker
    hostname: worker-2
    volumes: ["worker-2:/var/lib/mycelium", "worker-token:/var/lib/mycelium-shared:ro"]

volumes:
  cassandra:
  node-1:
  node-2:
  node-3:
  worker-1:
  worker-2:
  # The join tokens, which the founder writes and the others read.
  shared:
  # The only token that workers can read.
  worker-token:
