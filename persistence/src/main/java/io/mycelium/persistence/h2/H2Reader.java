package io.mycelium.persistence.h2;

import io.mycelium.persistence.sql.SqlReader;
import java.nio.file.Path;

/** Reads the journal of an H2 server. */
public final class H2Reader extends SqlReader {
  private H2Reader(Path connectionFile) {
    super(H2Dialect.sessions(connectionFile));
  }

  /** A reader of the journal whose server wrote this connection file. */
  public static H2Reader open(Path connectionFile) {
    return new H2Reader(connectionFile);
  }
}
