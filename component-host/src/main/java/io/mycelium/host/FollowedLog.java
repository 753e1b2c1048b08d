package io.mycelium.host;

import io.mycelium.distribution.Digest;
import io.mycelium.distribution.release.LogEntry;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.distribution.release.ReleaseStatement;
import io.mycelium.distribution.release.SignedStatement;
import io.mycelium.distribution.release.TreeHead;
import io.mycelium.distribution.source.LogSource;
import io.mycelium.distribution.source.SourceException;
import io.mycelium.distribution.source.StatementFile;
import io.mycelium.distribution.store.StatementStore;
import io.mycelium.distribution.trust.KeyId;
import io.mycelium.distribution.trust.PublicKeySet;
import io.mycelium.distribution.trust.VerificationException;
import io.mycelium.host.HostException.Reason;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The host's verified copy of the release log, which only ever grows. Thread-safe. */
final class FollowedLog implements AutoCloseable {
  private static final String HEAD_FILE = "head.json";

  /** The time of the last refresh while no source's log has been read to its end. */
  private static final Instant NEVER = Instant.EPOCH;

  private static final Logger LOG = LoggerFactory.getLogger(ComponentHost.class);

  private final KeyId root;
  private final HostDirectory directory;
  private final List<LogSource> sources;
  private final StatementStore store;
  private final SerialAction refreshes = new SerialAction(this::readAll);

  /** The length of each source's log when it was last read. */
  private final Map<LogSource, Long> lengths = new HashMap<>();

  private volatile Runnable onChange = () -> {};
  private volatile LogReleases releases = LogReleases.NONE;
  private volatile @Nullable Head head;
  private volatile List<String> problems = List.of();
  private volatile boolean closed;

  /** The longest log that was seen. It is remembered even if the log's own files are lost. */
  private record Head(PublicKeySet firstKey, TreeHead tree, Instant refreshedAt) {
    static Head of(Map<String, @Nullable Object> json) {
      return new Head(
          PublicKeySet.decode(Base64.getDecoder().decode(String.valueOf(json.get("rootKey")))),
          new TreeHead(
              Long.parseLong(String.valueOf(json.get("lastIndex"))),
              Digest.ofHex(String.valueOf(json.get("treeRoot")))),
          Instant.ofEpochMilli(Long.parseLong(String.valueOf(json.get("refreshedAtMs")))));
    }

    Map<String, Object> json() {
      return new TreeMap<>(
          Map.of(
              "rootKey",
              Base64.getEncoder().encodeToString(firstKey.encoded()),
              "lastIndex",
              tree.lastIndex(),
              "treeRoot",
              tree.root().hex(),
              "refreshedAtMs",
              refreshedAt.toEpochMilli()));
    }
  }

  FollowedLog(KeyId root, HostDirectory directory, List<LogSource> sources) {
    this.root = root;
    this.directory = directory;
    this.sources = sources;
    this.store = StatementStore.open(directory.log());
    store.fetchFrom(this::fetchAgain);
    directory
        .read(
            HEAD_FILE,
            Head::of,
            "the host accepts any log of its root, also one from before a revocation")
        .ifPresent(this::resume);
  }

  private void resume(Head stored) {
    if (!stored.firstKey().id().equals(root)) {
      throw new HostException(
          Reason.DIRECTORY,
          "%s follows the log of the root %s, and this host trusts %s: trust that root, or name another directory"
              .formatted(directory.path(), stored.firstKey().id(), root));
    }
    head = stored;
    store
        .resume(stored.firstKey(), stored.tree())
        .ifPresent(resumed -> releases = LogReleases.of(resumed.log()));
  }

  /** Sets the action that runs when the log has grown, before the refresh ends. */
  void onChange(Runnable action) {
    onChange = action;
  }

  /** The releases as they are known now. */
  LogReleases releases() {
    return releases;
  }

  /** Whether a source has ever had a log of the trusted root. */
  boolean hasSeenItsRoot() {
    return head != null;
  }

  /** Whether the host has a log that was read to its end, so that it can tell what is missing. */
  boolean isKnown() {
    Head seen = head;
    return releases.log().isPresent() && (seen == null || !seen.refreshedAt().equals(NEVER));
  }

  /** The log, which must be {@linkplain #isKnown known}. */
  ReleaseLog require() {
    if (!isKnown()) {
      throw new HostException(
          Reason.SOURCE, "the releases are unknown, since no release log has been read yet");
    }
    return releases.log().orElseThrow();
  }

  /** Reads all sources; fails if none of them has the newest log. */
  CompletableFuture<?> refresh() {
    return refreshes.request();
  }

  HostDescription.Log describe() {
    return new HostDescription.Log(
        releases.lastIndex(),
        Optional.ofNullable(head).map(Head::refreshedAt).filter(time -> !time.equals(NEVER)),
        problems);
  }

  private void readAll() {
    List<HostException> failures = new ArrayList<>();
    List<HostException> ofMirrors = new ArrayList<>();
    for (LogSource source : sources) {
      try {
        read(source);
      } catch (HostException e) {
        boolean isMirror =
            e.getCause() instanceof SourceException cause
                && source.isOnlyForBundles(cause)
                && !lengths.containsKey(source);
        (isMirror ? ofMirrors : failures).add(e);
      }
    }
    // A registry may hold only bundles, as long as another source has the log.
    if (failures.size() + ofMirrors.size() == sources.size()) {
      failures.addAll(ofMirrors);
    }
    List<String> texts = failures.stream().map(each -> String.valueOf(each.getMessage())).toList();
    if (!texts.equals(problems) && !closed) {
      texts.forEach(text -> LOG.warn("the release log was not refreshed: {}", text));
    }
    problems = texts;
    if (failures.size() == sources.size()) {
      HostException gravest =
          failures.stream()
              .filter(each -> each.reason() != Reason.SOURCE)
              .findFirst()
              .orElse(failures.getFirst());
      throw new HostException(gravest.reason(), String.join("; ", texts), gravest);
    }
  }

  private void read(LogSource source) {
    Head before = head;
    try {
      if (!source.readIfChanged(file -> extend(source, file))) {
        requireLength(source, lengths.getOrDefault(source, 0L));
      }
    } catch (SourceException e) {
      throw new HostException(
          Reason.SOURCE,
          e.getMessage() + "; check that the source is up, and is the place that was published to",
          e);
    } catch (VerificationException | IllegalArgumentException e) {
      throw new HostException(
          Reason.UNTRUSTED,
          "%s is refused: %s; restore the publisher's file, or upgrade this library if a newer program wrote it"
              .formatted(source, e.getMessage()),
          e);
    }
    if (Objects.equals(head, before)) {
      releases.log().ifPresent(log -> remember(log, now()));
    }
  }

  /** Compares the statements that are known, and verifies the others. */
  private void extend(LogSource source, StatementFile.Reader file) throws IOException {
    if (!file.firstKey().id().equals(root)) {
      throw new HostException(
          Reason.UNTRUSTED,
          "%s begins with the key %s, and this host trusts %s: name the publisher's source, or ask the publisher for the id to trust"
              .formatted(source, file.firstKey().id(), root));
    }
    ReleaseLog known = releases.log().orElseGet(() -> ReleaseLog.rootedIn(file.firstKey()));
    ReleaseLog longer = known;
    long length = 0;
    try {
      while (file.hasNext()) {
        SignedStatement statement = file.next();
        length++;
        if (length > known.lastIndex()) {
          longer = longer.replayed(statement, store);
        } else if (!known.entriesFrom(length, 1).getFirst().isOf(statement.cose())) {
          throw forked(source, length);
        }
      }
    } catch (IOException | VerificationException e) {
      // A bad or missing statement must not hide a revocation before it.
      if (longer.lastIndex() > seenLength()) {
        accept(source, longer, Optional.ofNullable(head).map(Head::refreshedAt).orElse(NEVER));
      }
      throw e;
    }
    requireLength(source, length);
    if (length > known.lastIndex() || releases.log().isEmpty()) {
      accept(source, longer, now());
    }
    lengths.put(source, length);
  }

  /** Stores a log, and puts it into effect even if that fails. */
  private void accept(LogSource source, ReleaseLog longer, Instant refreshedAt) {
    Head seen = head;
    if (seen != null && !longer.rootAt(seen.tree().lastIndex()).equals(seen.tree().root())) {
      throw forked(source, seen.tree().lastIndex());
    }
    try {
      remember(longer, refreshedAt);
    } catch (HostException e) {
      if (longer.entriesFrom(releases.lastIndex() + 1).stream()
          .flatMap(entry -> entry.other().stream())
          .anyMatch(ReleaseStatement::withdrawsReleases)) {
        discardStoredLog();
      }
      throw e;
    } finally {
      releases = LogReleases.of(longer);
      onChange.run();
    }
  }

  /** The next start must not run from a log that lacks a revocation. Deleting needs no space. */
  private void discardStoredLog() {
    try {
      Files.deleteIfExists(directory.log().resolve(StatementStore.INDEX));
    } catch (IOException e) {
      LOG.warn(
          "a withdrawal is not stored, so start this host only with its sources: {}", e.toString());
    }
  }

  private long seenLength() {
    Head seen = head;
    return Math.max(releases.lastIndex(), seen == null ? 0 : seen.tree().lastIndex());
  }

  private static Instant now() {
    return Instant.ofEpochMilli(InstantSource.system().millis());
  }

  private void requireLength(LogSource source, long length) {
    long least = seenLength();
    if (length < least) {
      throw conflict(
          "%s is older than the log that this host has seen: it has %d statements instead of %d"
              .formatted(source, length, least));
    }
  }

  private HostException forked(LogSource source, long index) {
    return conflict(
        "%s has forked from the log that this host has seen, at or before statement %d"
            .formatted(source, index));
  }

  private HostException conflict(String what) {
    return new HostException(
        Reason.LOG_CONFLICT,
        "%s; put the publisher's latest file there, or, if the publisher has begun anew, stop the host and delete %s"
            .formatted(what, directory.path().resolve(HEAD_FILE)));
  }

  private void remember(ReleaseLog log, Instant refreshedAt) {
    Head now = new Head(log.firstKey(), log.head(), refreshedAt);
    try {
      store.force();
    } catch (IOException e) {
      throw directory.unwritable(e);
    }
    directory.write(HEAD_FILE, now.json());
    head = now;
  }

  /** The bytes of a statement that the disk has lost, from the first source that has the same. */
  private List<byte[]> fetchAgain(long index) {
    LogEntry entry = releases.log().orElseThrow().entriesFrom(index, 1).getFirst();
    List<byte[]> found = new ArrayList<>();
    for (LogSource source : sources) {
      try {
        source.read(
            file -> {
              for (long before = 1; before < index; before++) {
                var _ = file.next();
              }
              found.add(file.next().cose());
            });
        if (entry.isOf(found.getLast())) {
          return List.of(found.getLast());
        }
      } catch (SourceException | VerificationException e) {
        LOG.warn("statement {} can't be fetched again: {}", index, e.getMessage());
      }
    }
    throw new SourceException("the disk has lost it, and no source has it now");
  }

  /** Ends the requests, and waits until nothing writes to the directory any more. */
  @Override
  public void close() throws IOException {
    closed = true;
    sources.forEach(LogSource::close);
    ComponentHost.awaitEnd(refreshes.ended());
    store.close();
  }
}
