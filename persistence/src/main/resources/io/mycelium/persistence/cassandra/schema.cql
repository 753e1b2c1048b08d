CREATE TABLE IF NOT EXISTS mycelium.records (
  kind text, name text, value text,
  PRIMARY KEY (kind, name));

CREATE TABLE IF NOT EXISTS mycelium.events (
  id text, bucket bigint, sequence_nr bigint,
  ordering bigint, openness text, serializer int, manifest text,
  previous blob, digest blob, encoded blob,
  cancelled map<bigint, boolean> STATIC, stub_nr bigint STATIC, stub blob STATIC,
  PRIMARY KEY ((id, bucket), sequence_nr));

CREATE TABLE IF NOT EXISTS mycelium.entities (
  list text, shard int, id text,
  PRIMARY KEY ((list, shard), id));

CREATE TABLE IF NOT EXISTS mycelium.open_entities (
  shard int, id text, ordering bigint,
  PRIMARY KEY (shard, id, ordering)) WITH gc_grace_seconds = 600;

CREATE TABLE IF NOT EXISTS mycelium.snapshots (
  id text, sequence_nr bigint, created_ms bigint, serializer int, manifest text, digest blob,
  PRIMARY KEY (id, sequence_nr)) WITH gc_grace_seconds = 600;

CREATE TABLE IF NOT EXISTS mycelium.snapshot_chunks (
  id text, sequence_nr bigint, digest blob, chunk int, bytes blob,
  PRIMARY KEY ((id, sequence_nr), digest, chunk)) WITH gc_grace_seconds = 600;

CREATE TABLE IF NOT EXISTS mycelium.feed (
  bucket bigint, first bigint, last bigint, writer uuid, reservations blob,
  PRIMARY KEY (bucket, first));

CREATE TABLE IF NOT EXISTS mycelium.journal (
  id int PRIMARY KEY, version int, fleet text, datacenter text, complete boolean);

INSERT INTO mycelium.journal (id, version) VALUES (0, 1) IF NOT EXISTS;
