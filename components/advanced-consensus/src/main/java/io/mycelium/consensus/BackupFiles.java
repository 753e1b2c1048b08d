package io.mycelium.consensus;

import io.mycelium.consensus.part.Part;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.ratis.util.FileUtils;

/** The component's side of {@code mycelium backup} and {@code mycelium restore}. */
record BackupFiles(Path data, List<Part> parts) {
  private static final String BACKUP = "mycelium-backup";
  private static final String RESTORED = "mycelium-restored";
  private static final int MAX_ATTEMPTS = 20;

  /** Passes restored files to the parts, and from then on takes part in backups. */
  void restore() throws IOException {
    Path restored = data.resolve(RESTORED);
    if (Files.exists(restored)) {
      for (Part part : parts) {
        part.restore(restored.resolve(part.folder()));
      }
      FileUtils.deleteFully(restored);
    }
    Files.createDirectories(data.resolve(BACKUP));
  }

  /**
   * Links the parts' files into the backup folder while the members go on. They replace a file
   * whole or append to it, so any set of files that existed together can be read.
   */
  void write() throws IOException {
    for (int attempt = 1; attempt <= MAX_ATTEMPTS; attempt++) {
      try {
        if (link()) {
          return;
        }
      } catch (NoSuchFileException | UncheckedIOException e) {
        if (attempt == MAX_ATTEMPTS) {
          throw e;
        }
      }
    }
    throw new IOException(
        "the files in %s changed during each of %d attempts; repeat the backup"
            .formatted(data, MAX_ATTEMPTS));
  }

  /** Returns whether no file was added, renamed or deleted meanwhile. */
  private boolean link() throws IOException {
    Path backup = Files.createDirectories(data.resolve(BACKUP));
    for (Part part : parts) {
      FileUtils.deleteFully(backup.resolve(part.folder()));
    }
    List<Path> files = files();
    for (Path file : files) {
      Path link = backup.resolve(data.relativize(file));
      Files.createDirectories(link.resolveSibling(""));
      Files.createLink(link, file);
    }
    return files.equals(files());
  }

  private List<Path> files() throws IOException {
    List<Path> files = new ArrayList<>();
    for (Part part : parts) {
      Path folder = data.resolve(part.folder());
      if (Files.exists(folder)) {
        try (Stream<Path> all = Files.walk(folder)) {
          all.filter(Files::isRegularFile)
              .filter(file -> !file.toString().matches(".*(lock|\\.tmp|\\.next)"))
              .sorted()
              .forEach(files::add);
        }
      }
    }
    return files;
  }
}
