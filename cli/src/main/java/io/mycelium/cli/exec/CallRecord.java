package io.mycelium.cli.exec;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.mycelium.cli.base.RegistryOptions;
import io.mycelium.distribution.Digest;
import io.mycelium.fleet.operator.RefusedException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the id of a call with items until the call ends, so that the same call continues its tasks
 * after a kill. A call that runs holds a lock, so that an equal one gets tasks of its own.
 */
final class CallRecord implements AutoCloseable {
  /** The results of an older call may stem from other software, so its user must choose. */
  private static final Duration MAX_AGE = Duration.ofDays(1);

  private final InstantSource clock;
  private @Nullable FileChannel channel;
  private Path file = Path.of("");

  CallRecord(InstantSource clock) {
    this.clock = clock;
  }

  /**
   * The id for this work: that of an unfinished call if it may continue one, or else the given one.
   * Without a usable cache folder nothing is recorded, and only {@code --id} continues.
   */
  String claim(Digest work, String id, boolean mayContinue) {
    Optional<Path> folder = new RegistryOptions().cache().map(its -> its.resolveSibling("calls"));
    if (folder.isEmpty()) {
      return id;
    }
    try {
      Path path = Files.createDirectories(folder.get()).resolve(work.hex());
      FileChannel opened = FileChannel.open(path, CREATE, READ, WRITE);
      if (opened.tryLock() == null) {
        opened.close();
        return id;
      }
      channel = opened;
      file = path;
      String earlier = new String(Channels.newInputStream(opened).readAllBytes(), UTF_8);
      if (mayContinue && !earlier.isEmpty()) {
        Instant begun = Files.getLastModifiedTime(path).toInstant();
        if (begun.plus(MAX_AGE).isBefore(clock.instant())) {
          throw new RefusedException(
              "an equal call of %s was not finished; add '--id %s' to continue it, or '--id %s' to start anew"
                  .formatted(begun.truncatedTo(ChronoUnit.SECONDS), earlier, id));
        }
        return earlier;
      }
      var _ = opened.truncate(0).write(ByteBuffer.wrap(id.getBytes(UTF_8)));
      opened.force(true);
    } catch (IOException _) {
      // The call works without its record.
    }
    return id;
  }

  /** Lets the next equal call start anew. */
  synchronized void forget() {
    try {
      if (channel != null && channel.isOpen()) {
        channel.truncate(0);
        Files.deleteIfExists(file);
      }
    } catch (IOException _) {
      // An empty record continues nothing.
    }
  }

  @Override
  public synchronized void close() {
    try {
      if (channel != null) {
        channel.close();
      }
    } catch (IOException _) {
      // The lock ends with the process.
    }
  }
}
