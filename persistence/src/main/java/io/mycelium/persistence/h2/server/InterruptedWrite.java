package io.mycelium.persistence.h2.server;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.h2.mvstore.MVStore;

/**
 * Repairs a file whose header reached the disk before a power loss, but not the chunk it names.
 *
 * <p>H2 then continues from the chunk at the end of the file. Once space is reused, that need not
 * be the newest, and acknowledged commits would be lost. A scan of the whole file finds the newest.
 */
final class InterruptedWrite {
  private static final int HEADER_BYTES = 4096;
  private static final Pattern VERSION = Pattern.compile(",version:([0-9a-f]+)");

  private InterruptedWrite() {}

  /** Does nothing to a file that is missing or whole. */
  static void repair(Path file) {
    String header = header(file);
    Matcher named = VERSION.matcher(header);
    if (header.contains(",clean:1") || !named.find()) {
      return;
    }
    try (MVStore found = new MVStore.Builder().fileName(file.toString()).readOnly().open()) {
      if (found.getCurrentVersion() >= Long.parseLong(named.group(1), 16)) {
        return;
      }
    }
    // Closing writes a header that names the chunk which the scan has found.
    new MVStore.Builder()
        .fileName(file.toString())
        .recoveryMode()
        .autoCommitDisabled()
        .open()
        .close();
  }

  private static String header(Path file) {
    if (Files.notExists(file)) {
      return "";
    }
    try (InputStream in = Files.newInputStream(file)) {
      return new String(in.readNBytes(HEADER_BYTES), StandardCharsets.ISO_8859_1);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
