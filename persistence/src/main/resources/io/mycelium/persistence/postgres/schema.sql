-- The tables and functions of a journal. JOURNAL stands for the name of the schema.

-- One row. last_index is an index that was given out, though its event may be gone.
CREATE TABLE JOURNAL.state (
  id int PRIMARY KEY, version int NOT NULL,
  fleet text, complete boolean NOT NULL, last_index bigint NOT NULL);
INSERT INTO JOURNAL.state VALUES (0, 1, NULL, false, 0);

CREATE TABLE JOURNAL.events (
  ordering bigint PRIMARY KEY,
  persistence_id text COLLATE "C" NOT NULL, sequence_nr bigint NOT NULL,
  serializer int NOT NULL, manifest text NOT NULL,
  previous bytea NOT NULL, digest bytea NOT NULL, encoded bytea NOT NULL,
  UNIQUE (persistence_id, sequence_nr));

CREATE TABLE JOURNAL.open (persistence_id text COLLATE "C" PRIMARY KEY);

CREATE TABLE JOURNAL.stubs (
  persistence_id text COLLATE "C" PRIMARY KEY, sequence_nr bigint NOT NULL, encoded bytea NOT NULL);

CREATE TABLE JOURNAL.snapshots (
  persistence_id text COLLATE "C", sequence_nr bigint, created_ms bigint NOT NULL,
  serializer int NOT NULL, manifest text NOT NULL, encoded bytea NOT NULL,
  PRIMARY KEY (persistence_id, sequence_nr));

CREATE TABLE JOURNAL.records (
  kind text COLLATE "C", name text COLLATE "C", content text NOT NULL,
  PRIMARY KEY (kind, name));

-- The last index given out.
CREATE VIEW JOURNAL.head AS
  SELECT greatest(last_index, (SELECT max(ordering) FROM JOURNAL.events)) AS ordering
  FROM JOURNAL.state WHERE id = 0;

-- Waits for the writers before this transaction, and returns the last index. The row is locked but
-- not changed, so it leaves no old versions behind while a long transaction holds the vacuum back.
CREATE FUNCTION JOURNAL.take_turn() RETURNS bigint LANGUAGE plpgsql SET lock_timeout = '4s' AS $$
BEGIN
  PERFORM FROM JOURNAL.state WHERE id = 0 FOR UPDATE;
  RETURN (SELECT ordering FROM JOURNAL.head);
END $$;

CREATE FUNCTION JOURNAL.before_write() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  PERFORM JOURNAL.take_turn();
  RETURN NULL;
END $$;

CREATE TRIGGER take_turn BEFORE INSERT OR UPDATE OR DELETE ON JOURNAL.records
  EXECUTE FUNCTION JOURNAL.before_write();
CREATE TRIGGER take_turn BEFORE INSERT OR DELETE ON JOURNAL.snapshots
  EXECUTE FUNCTION JOURNAL.before_write();
CREATE TRIGGER take_turn BEFORE DELETE ON JOURNAL.events
  EXECUTE FUNCTION JOURNAL.before_write();

-- Whether this index was given out, and to no other event than that with this digest.
CREATE FUNCTION JOURNAL.has(seen bigint, seen_digest bytea) RETURNS boolean
  LANGUAGE plpgsql STABLE AS $$
BEGIN
  RETURN (SELECT ordering FROM JOURNAL.head) >= seen
    AND NOT EXISTS (SELECT FROM JOURNAL.events WHERE ordering = seen AND digest <> seen_digest);
END $$;

-- Stores all events or none, and returns the index of the last. A function keeps its plans, so one
-- that was made for an empty table must not scan it.
CREATE FUNCTION JOURNAL.append(
    seen bigint, seen_digest bytea, opened text[], closed text[], chained boolean[],
    ids text[], numbers bigint[], serializers int[], manifests text[],
    predecessors bytea[], digests bytea[], contents bytea[])
  RETURNS bigint LANGUAGE plpgsql SET enable_seqscan = off SET jit = off AS $$
DECLARE
  head bigint := JOURNAL.take_turn();
  e record;
BEGIN
  IF NOT JOURNAL.has(seen, seen_digest) THEN
    RAISE 'it has lost event %, which this node has seen', seen;
  END IF;
  IF EXISTS (SELECT FROM JOURNAL.records
      WHERE kind = 'journal' AND (name = 'loss' OR content LIKE '%"done":true%')) THEN
    RAISE 'a migration has left it, or it has lost an event that another member has seen';
  END IF;
  FOR e IN SELECT * FROM unnest(chained, ids, numbers, serializers, manifests, predecessors, digests, contents)
      AS u(continues, id, nr, serializer, manifest, previous, digest, content) LOOP
    IF (CASE WHEN e.continues
        THEN NOT EXISTS (SELECT FROM JOURNAL.events WHERE persistence_id = e.id AND sequence_nr >= e.nr - 1)
        ELSE EXISTS (SELECT FROM JOURNAL.stubs WHERE persistence_id = e.id) END) THEN
      RAISE unique_violation USING MESSAGE = e.id || ' is archived or removed';
    END IF;
    head := head + 1;
    INSERT INTO JOURNAL.events
      VALUES (head, e.id, e.nr, e.serializer, e.manifest, e.previous, e.digest, e.content);
  END LOOP;
  INSERT INTO JOURNAL.open SELECT unnest(opened) ON CONFLICT DO NOTHING;
  DELETE FROM JOURNAL.open WHERE persistence_id = ANY (closed);
  RETURN head;
END $$;

-- Deletes the events and snapshots of an entity, and keeps their indexes from being used again.
CREATE FUNCTION JOURNAL.forget(entity text) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
  head bigint := JOURNAL.take_turn();
BEGIN
  UPDATE JOURNAL.state SET last_index = head WHERE id = 0 AND last_index < head;
  DELETE FROM JOURNAL.events WHERE persistence_id = entity;
  DELETE FROM JOURNAL.snapshots WHERE persistence_id IN (entity, 'Base|' || entity);
END $$;

-- The last event of an entity, unless the entity is open.
CREATE FUNCTION JOURNAL.last_of_closed(entity text) RETURNS JOURNAL.events
  LANGUAGE sql STABLE AS $$
  SELECT * FROM JOURNAL.events WHERE persistence_id = entity
    AND NOT EXISTS (SELECT FROM JOURNAL.open WHERE persistence_id = entity)
  ORDER BY sequence_nr DESC LIMIT 1
$$;

CREATE FUNCTION JOURNAL.archive(entity text, nr bigint, content bytea) RETURNS boolean
  LANGUAGE plpgsql AS $$
BEGIN
  PERFORM JOURNAL.take_turn();
  IF (JOURNAL.last_of_closed(entity)).sequence_nr = nr THEN
    INSERT INTO JOURNAL.stubs VALUES (entity, nr, content);
    PERFORM JOURNAL.forget(entity);
  END IF;
  RETURN EXISTS (SELECT FROM JOURNAL.stubs WHERE persistence_id = entity AND sequence_nr = nr);
END $$;

CREATE FUNCTION JOURNAL.remove(ids text[], last_indexes bigint[]) RETURNS int
  LANGUAGE plpgsql SET enable_seqscan = off SET jit = off AS $$
DECLARE
  removed int := 0;
  e record;
BEGIN
  PERFORM JOURNAL.take_turn();
  FOR e IN SELECT * FROM unnest(ids, last_indexes) AS u(id, last_index) LOOP
    IF (JOURNAL.last_of_closed(e.id)).ordering = e.last_index THEN
      PERFORM JOURNAL.forget(e.id);
      removed := removed + 1;
    END IF;
  END LOOP;
  RETURN removed;
END $$;
