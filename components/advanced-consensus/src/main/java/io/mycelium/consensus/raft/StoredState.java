package io.mycelium.consensus.raft;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServerConfigKeys.Log.CorruptionPolicy;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.segmented.LogSegment;
import org.apache.ratis.server.raftlog.segmented.LogSegmentPath;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedOutputStream;

/**
 * The state in a group's directory, as far as it can be read: the newest intact snapshot, and the
 * log up to its first damage. That includes entries which were never committed.
 *
 * <p>Reading changes no file. Ratis would cut off or delete the parts that it can't read.
 */
final class StoredState {
  private static final int LOG_HEADER_BYTES = 8;

  private CoordinationState state = new CoordinationState();
  private long term;
  private long index = -1;
  private long lastInLog = -1;
  private long segmentBytes;
  private String damage = "";

  private interface Reader {
    void read(Path file) throws IOException;
  }

  /** Reads the directory, which need not exist. */
  StoredState(Path group) throws IOException {
    List<Path> snapshots =
        list(group.resolve("sm")).stream()
            .filter(StoredState::isSnapshot)
            .sorted(Comparator.comparing(StoredState::lastOf).reversed())
            .toList();
    for (Path snapshot : snapshots) {
      if (index < 0) {
        check(snapshot, this::readSnapshot);
      }
    }
    list(group.resolve("current")).stream()
        .map(LogSegmentPath::matchLogSegment)
        .filter(Objects::nonNull)
        .sorted(Comparator.comparing(LogSegmentPath::getStartEnd))
        .forEach(segment -> check(segment.getPath(), _ -> readSegment(segment)));
    check(group.resolve("current/raft-meta"), StoredState::readVote);
    check(group.resolve("current/raft-meta.conf"), this::readMembers);
  }

  CoordinationState state() {
    return state;
  }

  Position position(boolean current) {
    return Position.of(current, term, index);
  }

  boolean isEmpty() {
    return index < 0;
  }

  /** The first file that is damaged, and how. */
  Optional<String> damage() {
    return Optional.of(damage).filter(text -> !text.isEmpty());
  }

  /** The files in a directory; none if it is no directory. */
  static List<Path> list(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(directory)) {
      return files.sorted().toList();
    }
  }

  private void check(Path file, Reader reader) {
    try {
      if (Files.exists(file)) {
        reader.read(file);
      }
    } catch (IOException | RuntimeException e) {
      if (damage.isEmpty()) {
        damage =
            "%s is damaged (%.150s)"
                .formatted(file, Objects.requireNonNullElse(e.getMessage(), e.toString()));
      }
    }
  }

  private static boolean isSnapshot(Path file) {
    return SimpleStateMachineStorage.SNAPSHOT_REGEX
        .matcher(String.valueOf(file.getFileName()))
        .matches();
  }

  private static TermIndex lastOf(Path snapshot) {
    return SimpleStateMachineStorage.getTermIndexFromSnapshotFile(snapshot.toFile());
  }

  private void readSnapshot(Path file) throws IOException {
    state = CoordinationStateMachine.readSnapshot(file);
    term = lastOf(file).getTerm();
    index = lastOf(file).getIndex();
  }

  private void readSegment(LogSegmentPath segment) throws IOException {
    segmentBytes = LOG_HEADER_BYTES;
    var _ =
        LogSegment.readSegmentFile(
            segment.getPath().toFile(),
            segment.getStartEnd(),
            RatisSettings.MAX_ENTRY,
            CorruptionPolicy.EXCEPTION,
            null,
            this::apply);
    // Ratis takes a damaged length or header for the end of the file.
    try (InputStream in = new BufferedInputStream(Files.newInputStream(segment.getPath()))) {
      var _ = in.skip(segmentBytes);
      byte[] rest = new byte[8192];
      for (int length = in.read(rest); length >= 0; length = in.read(rest)) {
        for (int i = 0; i < length; i++) {
          require(rest[i] == 0, "no entry can be read after byte " + segmentBytes);
        }
      }
    }
  }

  private void apply(LogEntryProto entry) {
    long previous = lastInLog;
    lastInLog = entry.getIndex();
    int size = entry.getSerializedSize();
    segmentBytes += (long) CodedOutputStream.computeUInt32SizeNoTag(size) + size + Integer.BYTES;
    if (lastInLog > index + 1) {
      throw new IllegalStateException(missingBefore(lastInLog));
    }
    // A snapshot covers this gap, but Ratis can't open such a log.
    if (previous >= 0 && lastInLog != previous + 1 && damage.isEmpty()) {
      damage = missingBefore(lastInLog);
    }
    if (lastInLog > index) {
      try {
        if (entry.hasStateMachineLogEntry()) {
          var _ = CoordinationStateMachine.apply(entry, state);
        }
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      term = entry.getTerm();
      index = lastInLog;
    }
  }

  private static String missingBefore(long entry) {
    return "the log lacks entries before entry " + entry;
  }

  private static void readVote(Path file) throws IOException {
    Properties vote = new Properties();
    try (InputStream in = Files.newInputStream(file)) {
      vote.load(in);
    }
    require(
        vote.getProperty("term", "").matches("\\d{1,18}") && vote.containsKey("votedFor"),
        "it lacks the term or the vote");
  }

  /** Ratis would ignore this file if it is damaged, and take the founders for the members. */
  private void readMembers(Path file) throws IOException {
    require(
        LogEntryProto.parseFrom(Files.readAllBytes(file)).hasConfigurationEntry(),
        "it names no members");
    require(index >= 0, "its log and snapshots are missing");
  }

  private static void require(boolean condition, String otherwise) throws IOException {
    if (!condition) {
      throw new IOException(otherwise);
    }
  }
}
