package io.mycelium.runtime.exec;

import io.mycelium.api.Configuration;
import io.mycelium.api.Registration;
import io.mycelium.api.json.Json;
import io.mycelium.distribution.AtomicFile;
import io.mycelium.runtime.AttemptSpec;
import io.mycelium.runtime.HeldConfiguration;
import io.mycelium.runtime.NodeFacilities;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** Keeps an attempt's settings in a JSON file that it can read. */
final class AttemptSettings implements AutoCloseable {
  /** The file lies among the secrets, since a setting may be one. No secret has this name. */
  static final String FILE = ".settings.json";

  private final NodeFacilities facilities;
  private final AttemptSpec attempt;
  private final Path file;
  private final Registration listening;
  private boolean closed;

  AttemptSettings(NodeFacilities facilities, AttemptSpec attempt, Path folder) throws IOException {
    this.attempt = attempt;
    this.facilities = facilities;
    this.file = folder.resolve(FILE);
    Configuration settings = facilities.configuration();
    this.listening = settings == null ? () -> {} : settings.onChange(_ -> update());
    try {
      write();
    } catch (IOException e) {
      listening.close();
      throw e;
    }
  }

  /** The settings that the attempt's job or run has fixed, or else the component's current ones. */
  static Map<String, String> values(NodeFacilities facilities, AttemptSpec attempt) {
    Map<String, String> fixed = attempt.settings();
    if (fixed != null) {
      return fixed;
    }
    Configuration settings = facilities.configuration();
    return settings == null ? Map.of() : HeldConfiguration.valuesOf(settings);
  }

  private void update() {
    try {
      write();
    } catch (IOException e) {
      facilities.log().line(NodeFacilities.Level.WARN, "an attempt keeps its old settings: " + e);
    }
  }

  private synchronized void write() throws IOException {
    if (!closed) {
      AtomicFile.replace(
          file, draft -> Files.write(draft, Json.bytes(values(facilities, attempt))));
    }
  }

  @Override
  public synchronized void close() {
    closed = true;
    listening.close();
  }
}
