package io.mycelium.persistence.h2.server;

import io.mycelium.distribution.AtomicFile;
import io.mycelium.distribution.DurableFile;
import io.mycelium.persistence.h2.JournalEndpoint;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.Optional;

/**
 * The passwords of the server. The administrator's is kept beside the database, for a database
 * without it can be opened by nobody; the node user's is new at every start.
 *
 * <p>INVARIANT: the database has the administrator's password of one of two files. The second
 * exists from before a change until after it.
 */
final class Secrets {
  static final String ADMINISTRATOR_USER = JournalEndpoint.ADMINISTRATOR_USER;
  static final String ADMINISTRATOR_FILE = JournalEndpoint.ADMINISTRATOR_FILE;
  static final String NEXT_FILE = "administrator.next";

  private static final int BYTES = 32;

  private final Path directory;
  private volatile String node = generate();

  private Secrets(Path directory) {
    this.directory = directory;
  }

  /** The passwords of this directory; makes the administrator's first one. */
  static Secrets in(Path directory) {
    Path file = directory.resolve(ADMINISTRATOR_FILE);
    if (Files.notExists(file)) {
      JournalEndpoint.writePrivate(file, generate());
    }
    return new Secrets(directory);
  }

  String administrator() {
    return read(ADMINISTRATOR_FILE);
  }

  String node() {
    return node;
  }

  void useForNodes(String password) {
    node = password;
  }

  /** The administrator's password of a change that has not ended. */
  Optional<String> next() {
    return Optional.of(NEXT_FILE)
        .filter(name -> Files.exists(directory.resolve(name)))
        .map(this::read);
  }

  /** Stores a new password for the administrator, unless an earlier change has left one. */
  String prepareNext() {
    if (next().isEmpty()) {
      JournalEndpoint.writePrivate(directory.resolve(NEXT_FILE), generate());
    }
    return read(NEXT_FILE);
  }

  /** Ends a change, which the database must have on disk. */
  void promoteNext() {
    try {
      AtomicFile.rename(directory.resolve(NEXT_FILE), directory.resolve(ADMINISTRATOR_FILE));
      DurableFile.force(directory);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private String read(String name) {
    try {
      return Files.readString(directory.resolve(name));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static String generate() {
    byte[] bytes = new byte[BYTES];
    new SecureRandom().nextBytes(bytes);
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
  }
}
