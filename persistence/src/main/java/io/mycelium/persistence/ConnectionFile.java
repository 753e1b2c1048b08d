package io.mycelium.persistence;

import io.mycelium.distribution.DurableFile;
import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Properties;

/** Reads and writes the connection file of a store outside of the fleet. */
public final class ConnectionFile {
  private ConnectionFile() {}

  /** The content; empty if the file is missing. */
  public static Properties read(Path file) {
    Properties stored = new Properties();
    try {
      stored.load(new StringReader(Files.readString(file)));
    } catch (NoSuchFileException e) {
      return stored;
    } catch (IOException e) {
      throw new JournalUnavailableException(
          "connection file of the journal is not readable: " + file, e);
    }
    return stored;
  }

  /** Replaces the file, readable by its owner only. */
  public static void write(Path file, StoreKind kind, Properties content) {
    try {
      StringWriter text = new StringWriter();
      content.store(
          text, "The journal of this fleet is in %s. Do not delete this file.".formatted(kind));
      DurableFile.replace(
          file, text.toString().getBytes(StandardCharsets.UTF_8), DurableFile.OWNER_ONLY);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
