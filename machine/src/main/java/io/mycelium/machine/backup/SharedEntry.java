package io.mycelium.machine.backup;

import io.mycelium.distribution.Digest;
import java.io.BufferedReader;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipFile;

/**
 * A file of a backup whose content lies in the {@link SharedFolder}. A backup lists them one a
 * line, since there may be millions.
 *
 * @param modifiedMs its modification time, which starts the retention of a stored file
 * @param name its path in the fleet directory, with slashes
 */
record SharedEntry(Digest digest, long bytes, long modifiedMs, String name) {
  /** The entry of a backup that holds the lines. */
  static final String LIST = "shared.txt";

  private static final Pattern LINE =
      Pattern.compile("([0-9a-f]{64}) (\\d{1,18}) (-?\\d{1,18}) (.+)");

  /** Receives the entries of a list. */
  @FunctionalInterface
  interface Visitor {
    void visit(SharedEntry entry) throws IOException;
  }

  /** Reads a list, and closes it; a malformed line is a {@link ZipException}. */
  static void forEach(InputStream list, Visitor visitor) throws IOException {
    try (BufferedReader lines =
        new BufferedReader(new InputStreamReader(list, StandardCharsets.UTF_8))) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        Matcher parts = LINE.matcher(line);
        if (!parts.matches()) {
          throw new ZipException(LIST + " is damaged");
        }
        visitor.visit(
            new SharedEntry(
                new Digest(parts.group(1)),
                Long.parseLong(parts.group(2)),
                Long.parseLong(parts.group(3)),
                parts.group(4)));
      }
    }
  }

  /** Reads the list of a backup, as far as it has a readable one. */
  static void forEach(Path backup, Visitor visitor) throws IOException {
    try (ZipFile zip = new ZipFile(backup.toFile())) {
      ZipEntry list = zip.getEntry(LIST);
      if (list != null) {
        forEach(zip.getInputStream(list), visitor);
      }
    } catch (ZipException | EOFException _) {
      // The file is no backup, or one that no restore accepts.
    }
  }

  String line() {
    return digest + " " + bytes + " " + modifiedMs + " " + name + "\n";
  }

  /** Whether this is an input, output or log of a task. */
  boolean isStoredFile() {
    return name.startsWith("nodes/");
  }
}
