package io.mycelium.node.log;

import io.mycelium.actors.agent.runner.AttemptLogs;
import io.mycelium.api.TaskId;
import io.mycelium.distribution.AtomicFile;
import io.mycelium.distribution.SettledClock;
import io.mycelium.machine.settings.LogSettings;
import io.mycelium.runtime.lifecycle.LeaseHolder;
import java.io.File;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The logs of the attempts that ran on this node. All methods but {@link #open} block. */
public final class LogFolder implements AttemptLogs {
  private static final Logger LOG = LoggerFactory.getLogger(LogFolder.class);
  private static final Pattern NAME =
      Pattern.compile("([A-Za-z0-9][\\w.-]{0,127})@([1-9]\\d{0,17})");
  private static final Duration EXPIRY_INTERVAL = Duration.ofHours(1);

  /** The limit of the folder spares newer logs, which may not be among the fleet's files yet. */
  private static final Duration MIN_AGE = Duration.ofMinutes(2);

  /** A file takes at least one block of the disk. */
  private static final long BLOCK_BYTES = 4_096;

  private final Path running;
  private final Path ended;
  private final StdoutFolder stdouts;
  private final DigestNotes digests;
  private final LogSettings settings;
  private final InstantSource clock;
  private final SettledClock settled;
  private final Set<LeaseHolder> writing = ConcurrentHashMap.newKeySet();
  private final Map<LeaseHolder, LogWriter> open = new ConcurrentHashMap<>();
  private final AtomicLong endedBytes = new AtomicLong();
  private volatile Instant nextExpiry = Instant.EPOCH;

  /** The logs below a folder, which the first line creates. */
  public LogFolder(Path root, LogSettings settings, InstantSource clock) {
    this(root, settings, clock, clock::instant);
  }

  /** The same with a clock for the retention that does not follow a step ahead. */
  public LogFolder(Path root, LogSettings settings, InstantSource clock, SettledClock settled) {
    this.settled = settled;
    this.running = root.resolve("running");
    this.ended = root.resolve("ended");
    this.stdouts = new StdoutFolder(root.resolve("stdout"), settings.totalBytes(), this::lacksCopy);
    this.digests = new DigestNotes(ended);
    this.settings = settings;
    this.clock = clock;
  }

  /** The standard outputs that were attached to logs. */
  public StdoutFolder stdouts() {
    return stdouts;
  }

  /** The files that an erasure can't find in the events. */
  public DigestNotes digests() {
    return digests;
  }

  @Override
  public Log open(LeaseHolder attempt) {
    LogWriter log = new LogWriter(this, attempt, settings.attemptBytes(), clock);
    open.put(attempt, log);
    return log;
  }

  /**
   * Continues a log of an earlier process; {@link #recover} leaves it alone until it is closed.
   *
   * @param mayBeFinished whether that process has seen the attempt end
   */
  public Log resume(LeaseHolder attempt, boolean mayBeFinished) throws IOException {
    LogWriter log = new LogWriter(this, attempt, settings.attemptBytes(), clock);
    Path finished = ended.resolve(name(attempt));
    if (mayBeFinished && Files.exists(finished)) {
      log.finishedAs(finished);
    } else {
      log.continueIn(list(running.resolve(name(attempt))));
    }
    writing.add(attempt);
    open.put(attempt, log);
    return log;
  }

  /** The attempts that may still write their logs. */
  public Set<LeaseHolder> openAttempts() {
    return Set.copyOf(open.keySet());
  }

  /** Forgets a writer that takes no more lines. */
  void closed(LeaseHolder attempt, LogWriter log) {
    if (open.remove(attempt, log)) {
      writing.remove(attempt);
    }
  }

  @Override
  public Duration retention() {
    return settings.keep();
  }

  static String name(LeaseHolder attempt) {
    return attempt.task() + "@" + attempt.attempt();
  }

  /** The folder for an attempt's segments. After a restore, a task's id may be used again. */
  Path begin(LeaseHolder attempt) throws IOException {
    writing.add(attempt);
    Files.deleteIfExists(ended.resolve(name(attempt)));
    deleteSegments(attempt);
    return Files.createDirectories(running.resolve(name(attempt)));
  }

  /** Joins the segments of an attempt. Their empty folder stays as a note for {@link #recover}. */
  Optional<Path> end(LeaseHolder attempt) {
    try {
      Optional<Path> file = join(attempt);
      emptyFolder(attempt);
      return file;
    } catch (IOException e) {
      LOG.warn("the log of {} stays in segments for now: {}", attempt, e.toString());
      return Optional.empty();
    } finally {
      writing.remove(attempt);
    }
  }

  private Optional<Path> join(LeaseHolder attempt) throws IOException {
    List<Path> segments = list(running.resolve(name(attempt)));
    Path file = Files.createDirectories(ended).resolve(name(attempt));
    if (!segments.isEmpty() && !Files.exists(file)) {
      AtomicFile.replaceShared(file, draft -> concatenate(segments, draft));
      endedBytes.addAndGet(Math.max(BLOCK_BYTES, Files.size(file)));
    }
    return Optional.of(file).filter(Files::exists);
  }

  private static void concatenate(List<Path> segments, Path file) throws IOException {
    try (OutputStream out = new FileOutputStream(file.toFile())) {
      for (Path segment : segments) {
        try (InputStream in = new FileInputStream(segment.toFile())) {
          copy(in, out);
        }
      }
    }
  }

  /** Unlike {@code transferTo}, this uses no channel, and so works on an interrupted thread. */
  private static void copy(InputStream in, OutputStream out) throws IOException {
    byte[] buffer = new byte[64 << 10];
    for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
      out.write(buffer, 0, read);
    }
  }

  private void emptyFolder(LeaseHolder attempt) throws IOException {
    for (Path segment : list(running.resolve(name(attempt)))) {
      Files.deleteIfExists(segment);
    }
  }

  private void deleteSegments(LeaseHolder attempt) throws IOException {
    emptyFolder(attempt);
    Files.deleteIfExists(running.resolve(name(attempt)));
  }

  private static List<Path> list(Path folder) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files.sorted().toList();
    } catch (NoSuchFileException e) {
      return List.of();
    }
  }

  /**
   * A page of an attempt's log; empty if this node has none.
   *
   * @param sizeBytes the size that the finished log must have, or negative if that is not known
   */
  public Optional<LogReader.Page> read(
      LeaseHolder attempt, long sizeBytes, LogReader.Filter filter) {
    Path file = ended.resolve(name(attempt));
    try {
      if (!Files.exists(file)) {
        List<Path> segments = list(running.resolve(name(attempt)));
        LogReader.Page page = LogReader.read(segments, filter);
        // The attempt may have ended while its segments were read.
        if (!Files.exists(file)) {
          return segments.isEmpty() || sizeBytes >= 0 ? Optional.empty() : Optional.of(page);
        }
      }
      return sizeBytes < 0 || Files.size(file) == sizeBytes
          ? Optional.of(LogReader.read(List.of(file), filter))
          : Optional.empty();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Hands over each finished log once, also those that a restart or a full disk has left in
   * segments.
   *
   * @param keep takes each finished file, and answers false to get it again from the next call
   */
  public void recover(BiPredicate<LeaseHolder, Path> keep) {
    try {
      finishLeftovers(keep);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void finishLeftovers(BiPredicate<LeaseHolder, Path> keep) throws IOException {
    for (Path folder : list(running)) {
      LeaseHolder attempt = attemptOf(String.valueOf(folder.getFileName()));
      if (attempt != null
          && !writing.contains(attempt)
          && Files.exists(folder)
          && join(attempt).map(file -> keep.test(attempt, file)).orElse(true)) {
        deleteSegments(attempt);
      }
    }
  }

  static @Nullable LeaseHolder attemptOf(String name) {
    Matcher parts = NAME.matcher(name);
    return parts.matches()
        ? new LeaseHolder(new TaskId(parts.group(1)), Long.parseLong(parts.group(2)))
        : null;
  }

  /**
   * Adds last lines to a log that a crash has cut short or has left without a line, and ends it.
   *
   * @param name the attempt, as {@code TASK@NUMBER}
   */
  public void complete(String name, Consumer<Log> lastLines) {
    LeaseHolder attempt = attemptOf(name);
    if (attempt == null || Files.exists(ended.resolve(name))) {
      return;
    }
    try {
      LogWriter log = new LogWriter(this, attempt, settings.attemptBytes(), clock);
      log.continueAfter(list(running.resolve(name)));
      lastLines.accept(log);
      var _ = log.close();
    } catch (IOException e) {
      LOG.warn("the log of {} lacks its last lines: {}", attempt, e.toString());
    }
  }

  /**
   * Deletes the log and the standard output of an attempt, and drops the lines that it still
   * writes. The log's digest is noted, because the fleet may have a copy.
   */
  public void erase(LeaseHolder attempt) {
    // A program may outlast its task, and its standard output reaches the log only at its end.
    Optional.ofNullable(open.get(attempt)).ifPresent(LogWriter::close);
    try {
      stdouts.erase(attempt);
      deleteSegments(attempt);
      Path file = ended.resolve(name(attempt));
      if (Files.exists(file)) {
        digests.addContentOf(attempt, file);
        Files.deleteIfExists(file);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Deletes expired logs once an hour, and the oldest ones when the folder exceeds its limit. */
  public void expire() {
    expire(_ -> false);
  }

  /** Like {@link #expire()}, but keeps each log until {@link #recover} has handed it over. */
  public void expireCopied() {
    expire(this::lacksCopy);
  }

  private boolean lacksCopy(File log) {
    return Files.exists(running.resolve(log.getName()));
  }

  private void expire(Predicate<File> spared) {
    Instant now = clock.instant();
    if (!Files.isDirectory(ended)
        || (now.isBefore(nextExpiry) && endedBytes.get() <= settings.totalBytes())) {
      return;
    }
    nextExpiry = now.plus(EXPIRY_INTERVAL);
    long counted = endedBytes.get();
    NavigableMap<Instant, Long> bytesOfMinute = new TreeMap<>();
    forEachEnded(
        (file, time) ->
            bytesOfMinute.merge(
                time.truncatedTo(ChronoUnit.MINUTES),
                Math.max(BLOCK_BYTES, file.length()),
                Long::sum));
    Instant oldest = settled.ago(settings.keep());
    long bytes = 0;
    for (Map.Entry<Instant, Long> minute : bytesOfMinute.descendingMap().entrySet()) {
      Instant end = minute.getKey().plusSeconds(60);
      if (end.isBefore(oldest)) {
        break;
      }
      // A tenth stays free, so that the next log does not cause another pass.
      if (bytes + minute.getValue() > settings.totalBytes() / 10 * 9
          && end.isBefore(now.minus(MIN_AGE))) {
        oldest = end;
        break;
      }
      bytes += minute.getValue();
    }
    endedBytes.addAndGet(bytes - counted);
    Instant limit = oldest;
    forEachEnded(
        (file, time) -> {
          if (!time.isBefore(limit) || spared.test(file)) {
            return;
          }
          if (!file.delete()) {
            LOG.warn("{} can't be deleted", file);
          } else if (lacksCopy(file)) {
            LOG.warn(
                "the log {} was deleted before it had a copy; raise mycelium.files.max-bytes or mycelium.logs.max-total-size",
                file.getName());
          }
        });
  }

  private void forEachEnded(BiConsumer<File, Instant> action) {
    try (Stream<Path> files = Files.list(ended)) {
      files
          .map(Path::toFile)
          .forEach(file -> action.accept(file, Instant.ofEpochMilli(file.lastModified())));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
