package io.mycelium.actors.agent.file;

import io.mycelium.api.NodeId;
import io.mycelium.distribution.Deadline;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.SettledClock;
import io.mycelium.distribution.download.Progress;
import io.mycelium.distribution.file.FileCopy;
import io.mycelium.distribution.file.FileDecisions;
import io.mycelium.distribution.file.FileDecisions.Facts;
import io.mycelium.distribution.file.FileDecisions.Need;
import io.mycelium.distribution.file.FileDecisions.Times;
import io.mycelium.distribution.file.FileFolder;
import io.mycelium.distribution.file.FileLimits;
import io.mycelium.distribution.file.FileReferences;
import io.mycelium.distribution.file.FileStoreException;
import io.mycelium.distribution.file.FileUploads;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.ObjLongConsumer;
import java.util.function.Supplier;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Goes through the files of one node: replaces lost copies, deletes expired files and abandoned
 * uploads, and makes room. Every holder does so for its own files. All methods block.
 */
public final class FileKeeper {
  private static final Logger LOG = LoggerFactory.getLogger(FileKeeper.class);

  /** Between two passes while the nodes stay the same; below the shortest retention. */
  private static final Duration PASS_EVERY = FileLimits.MIN_RETENTION.dividedBy(2);

  /** Between two passes while copies are missing. */
  private static final Duration RETRY_AFTER = Duration.ofMinutes(1);

  /** An upload without a part for this time gives way to a file that needs its room. */
  private static final Duration IDLE_UPLOAD = Duration.ofMinutes(5);

  /** After a failed attempt to make room, further files are refused at once for this time. */
  private static final Duration FULL_FOR = Duration.ofSeconds(10);

  private static final int COPIES_AT_ONCE = 4;

  private final FleetFiles files;
  private final FilePeers peers;
  private final FileFolder folder;
  private final FileUploads uploads;
  private final FileLimits limits;
  private final Supplier<Optional<FileReferences>> references;
  private final SettledClock settled;
  private final Lock makingRoom = new ReentrantLock();
  private long fullUntilMs;
  private final Set<NodeId> known;
  private @Nullable FileNodes seen;
  private List<Digest> seenUnreadable = List.of();
  private long dueMs = Long.MAX_VALUE;
  private long passedMs;
  private long lossesCheckedMs;
  private volatile long singleCopies;
  private volatile List<Digest> lost = List.of();
  private volatile ObjLongConsumer<Digest> eraser = (_, _) -> {};

  /**
   * A keeper.
   *
   * @param references those of all open tasks, jobs and schedules; empty while they are unknown,
   *     and then no file expires
   * @param settled the clock by which files expire
   */
  public FileKeeper(
      FleetFiles files,
      FileUploads uploads,
      FileLimits limits,
      Supplier<Optional<FileReferences>> references,
      SettledClock settled) {
    this.files = files;
    this.peers = files.peers();
    this.folder = peers.folder();
    this.uploads = uploads;
    this.limits = limits;
    this.references = references;
    this.settled = settled;
    this.known = new HashSet<>(peers.names().get().keySet());
  }

  /**
   * Sets the action for a copy that the erasure of the given time covers. Ended work may use the
   * file, which the keeper can't tell, so without an action the copy stays.
   */
  public void eraseBy(ObjLongConsumer<Digest> action) {
    eraser = action;
  }

  /**
   * Makes a pass if one is due: regularly, and soon after the nodes or the unreadable copies have
   * changed. One caller.
   */
  public void round() {
    files.fetcher().early().dropIdle(IDLE_UPLOAD);
    FileNodes now = peers.nodes().get();
    List<Digest> unreadable = folder.unreadable();
    if (!now.equals(seen) || !unreadable.equals(seenUnreadable)) {
      seen = now;
      seenUnreadable = unreadable;
      dueMs = Math.min(dueMs, folder.nowMs() + limits.healAfter().toMillis());
    }
    if (noteNewMembers(now) || folder.nowMs() >= dueMs || folder.nowMs() < passedMs) {
      passedMs = folder.nowMs();
      dueMs = folder.nowMs() + RETRY_AFTER.toMillis();
      uploads.dropIdle(FileUploads.KEPT);
      Unhealed failed = pass(now);
      singleCopies = failed.isCertain() ? failed.files() : Math.min(singleCopies, failed.files());
      if (singleCopies > 0) {
        LOG.warn("{} files are on this node only, because no other node takes them", singleCopies);
      }
      dueMs = folder.nowMs() + (failed.files() > 0 ? RETRY_AFTER : PASS_EVERY).toMillis();
    }
    if (Math.abs(folder.nowMs() - lossesCheckedMs) >= RETRY_AFTER.toMillis()) {
      lossesCheckedMs = folder.nowMs();
      lost = findLost(now);
    }
  }

  /** Whether a member that is new to the fleet has its card, and answers for the first time. */
  private boolean noteNewMembers(FileNodes nodes) {
    List<NodeId> joined =
        nodes.others().stream()
            .filter(node -> !known.contains(node))
            .filter(node -> Objects.requireNonNull(nodes.reachable().get(node)).incarnation() > 0)
            .toList();
    return !joined.isEmpty()
        && known.addAll(joined.stream().filter(peers.answering()::contains).toList());
  }

  private List<Digest> findLost(FileNodes nodes) {
    List<Digest> damaged = folder.deletions().damaged();
    FilePeers.Survey survey = peers.survey(damaged, false, FilePeers.ANSWER_LIMIT);
    damaged.stream()
        .filter(digest -> nodes.suffice(survey.copies().getOrDefault(digest, Map.of()).keySet()))
        .forEach(folder.deletions()::forgetDamage);
    return damaged.stream()
        .filter(digest -> survey.latest(digest).isEmpty())
        .filter(peers.isWhole(survey) ? _ -> true : Set.copyOf(lost)::contains)
        .toList();
  }

  /** The files whose copy on this node was damaged, and that no running member has. */
  public List<Digest> lost() {
    return lost;
  }

  /** See {@link FileFolder#unreadable}. */
  public List<Digest> unreadable() {
    return folder.unreadable();
  }

  /** See {@link FileFolder#unlistable}. */
  public List<Path> unlistable() {
    return folder.unlistable();
  }

  /** How many files the last pass has left on this node only, since no other node took them. */
  public long singleCopies() {
    return singleCopies;
  }

  /** How many files still lack their second copy, and whether all members have said so. */
  private record Unhealed(long files, boolean isCertain) {}

  private Unhealed pass(FileNodes nodes) {
    long askedMs = folder.nowMs();
    Optional<FileReferences> open = references.get();
    Times times = beginExpiry(open, askedMs);
    long failed = 0;
    boolean isCertain = true;
    for (int group = 0; group < FileFolder.GROUPS; group++) {
      List<FileCopy> own = folder.listAccessible(group);
      FilePeers.Survey survey = survey(own);
      isCertain &= peers.isWhole(survey);
      failed +=
          own.stream()
              .flatMap(copy -> carryOut(facts(copy, survey, open, nodes), times).stream())
              .gather(
                  Gatherers.mapConcurrent(
                      COPIES_AT_ONCE, copy -> heal(copy, survey.counted(copy.file()))))
              .filter(healed -> !healed)
              .count();
    }
    return new Unhealed(failed, isCertain);
  }

  private Times beginExpiry(Optional<FileReferences> open, long askedMs) {
    long oldestMs = settled.ago(limits.retention()).toEpochMilli();
    open.ifPresent(known -> noteExpiry(known, oldestMs));
    return new Times(askedMs, oldestMs, limits.retention(), settled.hasUnrecordedStepBack());
  }

  /** Records for the backups which retentions are over. Those of needed files start again first. */
  private void noteExpiry(FileReferences open, long oldestMs) {
    folder.deletions().damaged().stream()
        .filter(digest -> open.to(digest).isPresent())
        .forEach(digest -> folder.deletions().noteDamage(digest, folder.nowMs()));
    peers
        .withoutCopy(open.files(FileDecisions::needsCopy))
        .files()
        .forEach(digest -> folder.deletions().noteNeed(digest, folder.nowMs()));
    folder.noteExpiry(oldestMs);
  }

  private FilePeers.Survey survey(List<FileCopy> own) {
    return peers.survey(
        own.stream().map(copy -> copy.file().digest()).toList(), false, FilePeers.ANSWER_LIMIT);
  }

  private Facts facts(
      FileCopy own, FilePeers.Survey survey, Optional<FileReferences> open, FileNodes nodes) {
    Digest digest = own.file().digest();
    Set<NodeId> holders = survey.counted(own.file());
    return new Facts(
        own,
        open.map(all -> all.to(digest).isPresent() ? Need.NEEDED : Need.UNNEEDED)
            .orElse(Need.UNKNOWN),
        survey.latest(digest).orElse(own).keptAtMs(),
        folder.deletions().erasedUntilMs(digest),
        !nodes.suffice(holders) || !nodes.takers(digest, holders).isEmpty());
  }

  /** Renews or deletes a copy as decided; returns it if another node should take it. */
  private Optional<FileCopy> carryOut(Facts file, Times times) {
    Digest digest = file.own().file().digest();
    FileDecisions.Decision decision = FileDecisions.decide(file, times);
    switch (decision.action()) {
      case KEEP -> {}
      case RENEW -> folder.renew(digest, decision.keptAtMs());
      case RESTART -> folder.update(digest, own -> folder.newCopy(own.file()));
      case EXPIRE -> folder.remove(file.own());
      case SPARE -> folder.update(digest, own -> own.storedAfter(file.erasedUntilMs()));
      case ERASE -> eraser.accept(digest, file.erasedUntilMs());
    }
    return decision.copy() ? folder.find(digest) : Optional.empty();
  }

  private boolean heal(FileCopy copy, Set<NodeId> holders) {
    try {
      files.copy(copy, holders);
      return true;
    } catch (FileStoreException e) {
      LOG.debug("a copy is missing", e);
      return false;
    }
  }

  /** Deletes idle uploads, expired files and copies beyond two, until there is enough room. */
  public void makeRoom(BooleanSupplier enough) {
    makingRoom.lock();
    try {
      if (enough.getAsBoolean() || folder.nowMs() < fullUntilMs) {
        return;
      }
      uploads.dropIdle(IDLE_UPLOAD);
      long askedMs = folder.nowMs();
      Optional<FileReferences> open = references.get();
      FileNodes nodes = peers.nodes().get();
      Times times = beginExpiry(open, askedMs);
      for (int group = 0; group < FileFolder.GROUPS && !enough.getAsBoolean(); group++) {
        List<FileCopy> own = folder.listAccessible(group);
        FilePeers.Survey survey = survey(own);
        for (FileCopy copy : own) {
          Facts file = facts(copy, survey, open, nodes);
          // Other copies of a file that was erased and stored again may be about to go.
          if (nodes.isSurplus(
              copy.file().digest(), survey.counted(copy.file(), file.erasedUntilMs()))) {
            folder.removeSurplus(copy);
          } else {
            var _ = carryOut(file, times);
          }
        }
      }
      fullUntilMs = enough.getAsBoolean() ? 0 : folder.nowMs() + FULL_FOR.toMillis();
    } finally {
      makingRoom.unlock();
    }
  }

  /**
   * How many files the fleet would lose with a node. A node that is down may have any file, so the
   * count is then of the files that open work needs and no other node has. Fails if neither can be
   * told.
   *
   * @param stored the needed files without the results of tasks, which the journal has
   */
  public long lastCopies(NodeId node, Supplier<Optional<Set<Digest>>> stored) {
    Optional<Long> answer = peers.lastCopies(node);
    if (answer.isPresent()) {
      return answer.get();
    }
    if (peers.nodes().get().reachable().containsKey(node)) {
      throw new FileStoreException(
          FileStoreException.Reason.UNAVAILABLE, "it has not counted its files in time; try again");
    }
    Set<Digest> wanted =
        stored
            .get()
            .orElseThrow(
                () ->
                    new FileStoreException(
                        FileStoreException.Reason.UNAVAILABLE,
                        "it is down, and the list of the files that open work needs can't be read"));
    return peers.withoutCopy(wanted).files().size();
  }

  /** How many files of this node have no copy on another node that answers. */
  long lastCopies() {
    Set<NodeId> self = Set.of(peers.nodes().get().self());
    long last = 0;
    for (int group = 0; group < FileFolder.GROUPS; group++) {
      List<FileCopy> own = folder.list(group);
      FilePeers.Survey survey = survey(own);
      last += own.stream().filter(copy -> survey.counted(copy.file()).equals(self)).count();
    }
    return last;
  }

  /** Hashes every file once, at this rate, and replaces a damaged copy by another node's. */
  public void scrub(long bytesPerSecond) {
    for (int group = 0; group < FileFolder.GROUPS; group++) {
      for (FileCopy copy : folder.listAccessible(group)) {
        try {
          if (!folder.verify(copy.file().digest())) {
            var _ = files.fetch(copy.file(), Progress.NONE);
          }
        } catch (FileStoreException e) {
          LOG.warn("a damaged file is not replaced: {}", e.getMessage());
        }
        Deadline.pauseUnlessInterrupted(
            Duration.ofMillis(1 + 1_000 * copy.file().sizeBytes() / bytesPerSecond));
      }
    }
  }
}
