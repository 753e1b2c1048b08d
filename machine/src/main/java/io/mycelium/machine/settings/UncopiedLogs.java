package io.mycelium.machine.settings;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Finds the logs of attempts that a node has not handed over to the fleet's files yet. */
public record UncopiedLogs(NodeFolders node) {
  /** The relayed route that counts the {@link #finished} ones; it is no part of the HTTP API. */
  public static final String ROUTE = "GET uncopied-logs";

  /** All such logs as {@code TASK@ATTEMPT}, also those of running attempts. */
  public List<String> all() {
    try (Stream<Path> notes = Files.list(node.attemptLogs().resolve("running"))) {
      return notes.map(note -> String.valueOf(note.getFileName())).sorted().toList();
    } catch (NoSuchFileException e) {
      return List.of();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The logs whose attempts have ended. */
  public List<String> finished() {
    Path ended = node.attemptLogs().resolve("ended");
    return all().stream().filter(log -> Files.exists(ended.resolve(log))).toList();
  }
}
