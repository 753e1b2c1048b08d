package io.mycelium.benchmarks;

import java.nio.file.Path;

/** A store's server, started for a benchmark, and the bare statements that are its baseline. */
interface BareStore extends AutoCloseable {
  /** For clients of the journal. */
  Path connectionFile();

  /** Inserts one row if its key is free; returns when it is durable. */
  void insert(String id, long sequenceNr, byte[] bytes);

  /** Reads all columns that a replay needs of one entity; returns the number of rows. */
  long read(String id);

  @Override
  void close();
}
