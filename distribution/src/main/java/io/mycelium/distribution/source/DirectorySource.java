package io.mycelium.distribution.source;

import io.mycelium.distribution.ChunkSet;
import io.mycelium.distribution.bundle.ContentLayout;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Bundle files in a folder, named by component and version or by root digest. The folder may be on
 * a file server: while that is unreachable, a read blocks and can't be interrupted.
 */
public final class DirectorySource implements Source {
  /** The most concurrent reads, so that an unresponsive disk does not take a thread at each try. */
  static final int MAX_READERS = 32;

  /** How long a further read waits for its turn. */
  private static final Duration PATIENCE = Duration.ofSeconds(3);

  private final Path folder;
  private final Function<ContentLayout, List<String>> names;
  private final Semaphore places = new Semaphore(MAX_READERS);

  /** A source over the bundle files of a folder. */
  public DirectorySource(Path folder) {
    this(folder, BundleFiles::names);
  }

  /** A source with other file names, the best first. */
  DirectorySource(Path folder, Function<ContentLayout, List<String>> names) {
    this.folder = folder.toAbsolutePath().normalize();
    this.names = names;
  }

  @Override
  public SourceId id() {
    return new SourceId(folder.toUri().toString());
  }

  @Override
  public SourceKind kind() {
    return SourceKind.TRUSTED;
  }

  @Override
  public SourceSession session(ContentLayout layout) {
    return new Session(layout);
  }

  /** A read from the bundle file, given the offset of its content. */
  @FunctionalInterface
  private interface Reading {
    void of(FileChannel file, long contentStart) throws IOException;
  }

  /**
   * Opens the bundle file for one read. The file is not kept open, because closing it waits for its
   * readers, so an unresponsive disk would block the download too.
   */
  private void read(ContentLayout layout, Reading reading) {
    takePlace();
    try (FileChannel file = open(layout)) {
      reading.of(file, BundleFiles.contentStart(file.size(), layout));
    } catch (IOException e) {
      throw new SourceException("cannot read %s in %s: %s".formatted(layout.name(), folder, e), e);
    } finally {
      places.release();
    }
  }

  private void takePlace() {
    try {
      if (!places.tryAcquire(PATIENCE.toMillis(), TimeUnit.MILLISECONDS)) {
        throw new SourceException(
            "%s has not answered %d reads: is its disk or file server unavailable?"
                .formatted(folder, MAX_READERS));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new SourceException("interrupted while waiting for " + folder, e);
    }
  }

  private FileChannel open(ContentLayout layout) throws IOException {
    List<String> candidates = names.apply(layout);
    for (String name : candidates) {
      try {
        return FileChannel.open(folder.resolve(name), StandardOpenOption.READ);
      } catch (NoSuchFileException absent) {
        // The next name may be there.
      }
    }
    throw new SourceException("%s has none of %s".formatted(folder, candidates));
  }

  private final class Session extends AnsweringSession {
    private final ContentLayout layout;

    Session(ContentLayout layout) {
      this.layout = layout;
    }

    @Override
    public ChunkSet available() {
      read(layout, (file, contentStart) -> {});
      return ChunkSet.all(layout.chunkCount());
    }

    @Override
    public void fetch(int index, ByteBuffer target) {
      read(
          layout,
          (file, contentStart) -> {
            long position = contentStart + layout.span(index).offset();
            while (target.hasRemaining()) {
              int count = file.read(target, position);
              if (count < 0) {
                throw new SourceException(
                    "the file of %s ends at byte %d, in the middle of chunk %d"
                        .formatted(layout.name(), position, index));
              }
              position += count;
            }
          });
    }

    @Override
    protected void end() {
      // The current reader closes the file itself, and nothing waits for it.
    }
  }
}
