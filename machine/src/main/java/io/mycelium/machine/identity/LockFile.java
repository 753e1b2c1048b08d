package io.mycelium.machine.identity;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.mycelium.distribution.DurableFile;
import io.mycelium.fleet.operator.WardenException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A file lock of one process, which the system releases however that process ends. */
public final class LockFile implements AutoCloseable {
  private static final int MAX_HOLDER_BYTES = 64;

  private final FileChannel channel;

  private LockFile(FileChannel channel) {
    this.channel = channel;
  }

  /** Takes the lock and records its holder; empty while another process holds it. */
  public static Optional<LockFile> take(Path file) {
    try {
      FileChannel channel = create(file);
      if (tryLock(channel) == null) {
        channel.close();
        return Optional.empty();
      }
      channel.truncate(0);
      channel.write(StandardCharsets.US_ASCII.encode(ProcessHandle.current().pid() + "\n"), 0);
      return Optional.of(new LockFile(channel));
    } catch (IOException e) {
      throw new WardenException("%s can't be locked: %s".formatted(file, e), e);
    }
  }

  /** Opens or creates a file that is to be locked. */
  public static FileChannel create(Path file) throws IOException {
    return open(file, Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE, NOFOLLOW_LINKS));
  }

  /** Root opens the locks of other users, who could point a link at any file. */
  private static FileChannel open(Path file, Set<OpenOption> options) throws IOException {
    if (Files.isSymbolicLink(file)) {
      throw new WardenException(
          "%s is a link, which a lock must not be; delete it".formatted(file));
    }
    return FileChannel.open(file, options, DurableFile.OWNER_ONLY);
  }

  private static @Nullable FileLock tryLock(FileChannel channel) throws IOException {
    try {
      return channel.tryLock();
    } catch (OverlappingFileLockException e) {
      return null;
    }
  }

  /** Whether a process holds the lock now. */
  public static boolean isHeld(Path file) {
    if (Files.notExists(file)) {
      return false;
    }
    try (FileChannel channel = open(file, Set.of(StandardOpenOption.WRITE, NOFOLLOW_LINKS))) {
      return tryLock(channel) == null;
    } catch (IOException e) {
      throw new WardenException("%s can't be read: %s".formatted(file, e), e);
    }
  }

  /** The last holder of the lock, as it recorded itself. */
  public static String holder(Path file) {
    try (FileChannel channel = FileChannel.open(file, NOFOLLOW_LINKS)) {
      ByteBuffer bytes = ByteBuffer.allocate(MAX_HOLDER_BYTES);
      channel.read(bytes);
      String text = StandardCharsets.US_ASCII.decode(bytes.flip()).toString().strip();
      return text.isEmpty() ? "unknown" : text;
    } catch (IOException e) {
      return "unknown";
    }
  }

  @Override
  public void close() {
    try {
      channel.close();
    } catch (IOException e) {
      throw new WardenException("the lock can't be released: " + e, e);
    }
  }
}
