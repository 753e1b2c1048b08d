package io.mycelium.distribution.source;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.mycelium.distribution.Digest;
import io.mycelium.distribution.DurableFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.function.IntSupplier;

/**
 * Limits the bytes downloaded from one source in each period. The used amount is stored in a file,
 * so that a restart does not reset it. The file runs ahead of the actual use, so that it need not
 * be forced for each chunk: a restart can cost a hundredth of the budget, and never adds to it.
 * Periods begin at multiples of their length since 1970, UTC.
 *
 * <p>Several nodes can share a budget without coordination: each takes at most an equal share,
 * based on the largest number of sharing nodes that it has seen in this period.
 */
public final class ByteBudget {
  /**
   * The operator's limit.
   *
   * @param maxBytes in each period
   * @param period its length, whole seconds
   */
  public record Limit(long maxBytes, Duration period) {
    /** Refuses an invalid amount or period. */
    public Limit {
      if (maxBytes < 1 || period.toSeconds() < 1) {
        throw new IllegalArgumentException(
            "a budget of %d bytes in %s; both must be above 0".formatted(maxBytes, period));
      }
    }
  }

  /** The most that the file runs ahead of the actual use; half a second at 1 Gbit/s. */
  private static final long MAX_AHEAD_BYTES = 64L << 20;

  private final SourceId source;
  private final Limit limit;
  private final Path file;
  private final InstantSource clock;
  private final IntSupplier nodes;
  private long period;
  private long usedBytes;
  private int mostNodes = 1;

  /** The used bytes that the file records for this period; 0 at its beginning. */
  private long writtenBytes;

  private int writtenNodes;

  /**
   * The budget of a source.
   *
   * @param folder the folder that stores the used amount
   */
  public ByteBudget(SourceId source, Limit limit, Path folder, InstantSource clock) {
    this(source, limit, () -> 1, folder, clock);
  }

  /**
   * A share of a budget.
   *
   * @param nodes how many nodes share the budget now, this one included
   * @param folder the folder that stores the used amount
   */
  public ByteBudget(
      SourceId source, Limit limit, IntSupplier nodes, Path folder, InstantSource clock) {
    this.source = source;
    this.limit = limit;
    this.nodes = nodes;
    this.clock = clock;
    Digest name = Digest.of(source.value().getBytes(StandardCharsets.UTF_8));
    this.file = folder.resolve(name.hex());
    if (Files.exists(file)) {
      read();
    }
  }

  private void read() {
    try {
      String text = Files.readString(file).strip();
      if (text.isEmpty()) {
        // A power failure can leave this of a file that was not forced to disk.
        return;
      }
      String[] words = text.split(" ", -1);
      period = Long.parseLong(words[0]);
      usedBytes = Long.parseLong(words[1]);
      mostNodes = words.length > 2 ? Integer.parseInt(words[2]) : 1;
    } catch (IOException | NumberFormatException | ArrayIndexOutOfBoundsException e) {
      throw new IllegalArgumentException(
          "%s should record how many bytes came from %s: delete it to reset the count"
              .formatted(file, source),
          e);
    }
  }

  /** The source that the budget applies to. */
  public SourceId source() {
    return source;
  }

  /** This node's share of the budget in this period. */
  public synchronized long maxBytes() {
    turn();
    return limit.maxBytes() / mostNodes;
  }

  /** The bytes used in this period; after a restart, this includes the file's lead. */
  public synchronized long usedBytes() {
    turn();
    return usedBytes;
  }

  /**
   * Charges bytes that are about to be downloaded.
   *
   * @throws SourceException if too few are left; nothing is charged then
   */
  public synchronized void take(long bytes) {
    long maxBytes = maxBytes();
    if (usedBytes + bytes > maxBytes) {
      Instant next = Instant.ofEpochSecond((period + 1) * limit.period().toSeconds());
      throw new SourceException(
          "the budget of %s is used up until %s: %d of %d bytes came, %d more are needed"
              .formatted(source, next, usedBytes, maxBytes, bytes));
    }
    long used = usedBytes + bytes;
    if (used > writtenBytes || mostNodes > writtenNodes) {
      write(Math.min(used + aheadBytes(), maxBytes));
    }
    usedBytes = used;
  }

  /** The bytes that remain in this period. */
  synchronized long leftBytes() {
    return Math.max(0, maxBytes() - usedBytes);
  }

  /** Charges bytes whose number was not known in advance, up to the remaining budget. */
  synchronized void takeUpTo(long bytes) {
    take(Math.min(bytes, leftBytes()));
  }

  /** Refunds bytes that were charged but did not arrive. */
  public synchronized void giveBack(long bytes) {
    turn();
    // The bytes may have been charged in the previous period.
    usedBytes = Math.max(0, usedBytes - bytes);
    if (writtenBytes > usedBytes + 2 * aheadBytes()) {
      write(usedBytes + aheadBytes());
    }
  }

  /** How far the file runs ahead of the actual use when it is written. */
  private long aheadBytes() {
    return Math.min(limit.maxBytes() / mostNodes / 100, MAX_AHEAD_BYTES);
  }

  private void turn() {
    long now = clock.instant().getEpochSecond() / limit.period().toSeconds();
    // A clock that was set back does not begin a new period.
    if (now > period) {
      period = now;
      usedBytes = 0;
      mostNodes = 1;
      writtenBytes = 0;
      writtenNodes = 0;
    }
    // A node that leaves may have used its share, so the others' shares don't grow.
    mostNodes = Math.max(mostNodes, nodes.getAsInt());
  }

  private void write(long used) {
    try {
      Files.createDirectories(file.resolveSibling(""));
      DurableFile.replace(file, "%d %d %d%n".formatted(period, used, mostNodes).getBytes(US_ASCII));
    } catch (IOException e) {
      throw new SourceException(
          "cannot record the bytes downloaded from %s: %s".formatted(source, e), e);
    }
    writtenBytes = used;
    writtenNodes = mostNodes;
  }
}
