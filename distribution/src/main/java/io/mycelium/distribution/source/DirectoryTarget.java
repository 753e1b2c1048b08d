package io.mycelium.distribution.source;

import io.mycelium.distribution.AtomicFile;
import io.mycelium.distribution.DurableFile;
import io.mycelium.distribution.bundle.ContentLayout;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** Puts bundle files into a folder, where a {@link DirectorySource} or a web server finds them. */
public final class DirectoryTarget implements BundleTarget {
  private final Path folder;

  /** A target that makes the folder when it is needed. */
  public DirectoryTarget(Path folder) {
    this.folder = folder.toAbsolutePath().normalize();
  }

  @Override
  public boolean put(ContentLayout layout, Path file) {
    try {
      Files.createDirectories(folder);
      Path bundle = folder.resolve(BundleFiles.names(layout).getFirst());
      boolean isNew = !Files.exists(bundle) || Files.mismatch(file, bundle) >= 0;
      if (isNew) {
        copy(file, bundle);
      }
      if (isNew || !Files.exists(PieceFile.of(bundle))) {
        PieceFile.write(bundle);
      }
      return isNew;
    } catch (IOException e) {
      throw new SourceException("cannot put %s into %s: %s".formatted(file, folder, e), e);
    }
  }

  /** Copies a file so that it appears whole and forced to disk, or not at all. */
  public static void copy(Path file, Path target) throws IOException {
    AtomicFile.replaceShared(
        target,
        draft -> {
          // Through a stream, so that the copy lacks the permissions of a temporary file.
          try (InputStream in = Files.newInputStream(file)) {
            Files.copy(in, draft);
          }
          DurableFile.force(draft);
        });
  }

  @Override
  public void close() {}
}
