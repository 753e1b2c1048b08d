package io.mycelium.machine.identity;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.mycelium.distribution.DurableFile;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.operator.WardenException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import java.util.function.Consumer;

/** Small JSON files that only their owner can read, written as a whole or not at all. */
public final class PrivateFiles {
  private static final int MAX_BYTES = 1024 * 1024;

  private PrivateFiles() {}

  public static void createDirectories(Path directory) {
    try {
      Files.createDirectories(
          directory,
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    } catch (IOException e) {
      throw new WardenException(
          "directory %s can't be made (%s); choose another with --data".formatted(directory, e), e);
    }
  }

  public static void write(Path file, Object value) {
    write(file, value, _ -> {});
  }

  /** Writes the file; {@code finish} gets the complete draft before it takes the file's place. */
  static void write(Path file, Object value, Consumer<Path> finish) {
    try {
      DurableFile.replace(
          file, Json.write(value).getBytes(StandardCharsets.UTF_8), finish, DurableFile.OWNER_ONLY);
    } catch (IOException e) {
      throw new WardenException("%s can't be written: %s".formatted(file, e), e);
    }
  }

  public static <T> Optional<T> read(Path file, Class<T> type) {
    try {
      long size = Files.size(file);
      if (size > MAX_BYTES) {
        throw new WardenException(
            "%s has %d bytes, the limit is %d".formatted(file, size, MAX_BYTES));
      }
      return Optional.of(Json.MAPPER.readValue(Files.readAllBytes(file), type));
    } catch (NoSuchFileException e) {
      return Optional.empty();
    } catch (JsonProcessingException e) {
      throw new WardenException("%s is damaged: %s".formatted(file, e.getOriginalMessage()), e);
    } catch (IOException e) {
      throw new WardenException("%s can't be read: %s".formatted(file, e), e);
    }
  }
}
