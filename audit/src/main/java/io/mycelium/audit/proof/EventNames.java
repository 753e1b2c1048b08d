package io.mycelium.audit.proof;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.mycelium.distribution.AtomicFile;
import io.mycelium.persistence.JournalReader;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import java.util.zip.ZipException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The names and short digests of the events that a node has signed, in a file of gzip members. A
 * Merkle root shows only that something changed; this file tells what. It is a hint, consulted once
 * a fault is proven, so it may have gaps.
 */
final class EventNames {
  private static final Logger LOG = LoggerFactory.getLogger(EventNames.class);
  static final String NAME = "checkpoints.events";
  private static final int MEMBER_BYTES = 256 << 10;

  private final Path file;
  private final ByteArrayOutputStream pending = new ByteArrayOutputStream();
  private final DataOutputStream out = new DataOutputStream(pending);
  private long length;

  /** Continues a node's file after its valid length. */
  EventNames(Path node, long length) {
    this.file = node.resolve(NAME);
    this.length = length;
  }

  void add(Leaf leaf) throws IOException {
    EventName name = leaf.name();
    out.writeLong(name.index());
    out.writeUTF(name.entity());
    out.writeLong(name.number());
    out.writeInt(shortDigest(leaf));
    if (pending.size() >= MEMBER_BYTES) {
      var _ = flush();
    }
  }

  /** Writes what was added, and returns the new valid length. */
  long flush() throws IOException {
    if (pending.size() == 0) {
      return length;
    }
    try (FileChannel channel = FileChannel.open(file, CREATE, WRITE)) {
      channel.truncate(length).position(channel.size());
      try (OutputStream member = new GZIPOutputStream(Channels.newOutputStream(channel))) {
        pending.writeTo(member);
      }
      length = Files.size(file);
      return length;
    } finally {
      pending.reset();
    }
  }

  /** Drops the names up to an index from what was flushed. */
  void dropThrough(long index) throws IOException {
    Path draft = Path.of(file + AtomicFile.DRAFT_SUFFIX);
    try (var members = Files.newInputStream(file);
        var in = records(members)) {
      long next = in.readLong();
      if (next > index) {
        return;
      }
      try (var kept = new DataOutputStream(new GZIPOutputStream(Files.newOutputStream(draft)))) {
        for (; next <= index; next = in.readLong()) {
          in.skipNBytes(in.readUnsignedShort() + (long) Long.BYTES + Integer.BYTES);
        }
        kept.writeLong(next);
        in.transferTo(kept);
      }
      AtomicFile.rename(draft, file);
      length = Files.size(file);
    } catch (EOFException | ZipException | NoSuchFileException nothingToKeep) {
      Files.deleteIfExists(draft);
      length = 0;
    }
  }

  private static DataInputStream records(InputStream members) throws IOException {
    return new DataInputStream(new BufferedInputStream(new GZIPInputStream(members)));
  }

  /** The first event in a range that a node has signed, and that the feed lacks or has changed. */
  static Optional<Fault> firstDifference(Path node, JournalReader journal, long after, long upTo) {
    Path file = node.resolve(NAME);
    FeedCursor feed = new FeedCursor(journal, after);
    try (var members = Files.newInputStream(file);
        var in = records(members)) {
      Leaf leaf = feed.next();
      while (true) {
        EventName name = new EventName(in.readLong(), in.readUTF(), in.readLong());
        int digest = in.readInt();
        if (name.index() > upTo) {
          return Optional.empty();
        }
        if (name.index() <= after) {
          continue;
        }
        while (leaf != null && leaf.index() < name.index()) {
          leaf = feed.next();
        }
        if (leaf == null || leaf.index() > name.index()) {
          return Optional.of(new Fault(name, "it was signed, and is missing from the log"));
        }
        if (shortDigest(leaf) != digest) {
          return Optional.of(new Fault(name, "it differs from the event that was signed"));
        }
      }
    } catch (IOException e) {
      LOG.debug("{} names no more events", file, e);
      return Optional.empty();
    }
  }

  private static int shortDigest(Leaf leaf) {
    return ByteBuffer.wrap(leaf.digest()).getInt();
  }
}
