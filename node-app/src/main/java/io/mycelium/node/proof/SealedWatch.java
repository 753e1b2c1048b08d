package io.mycelium.node.proof;

import io.mycelium.audit.proof.JournalProof;
import io.mycelium.audit.proof.SealEvent.Seal;
import io.mycelium.audit.proof.SealedCheck;
import io.mycelium.audit.proof.Verdict;
import io.mycelium.distribution.file.FileStoreException;
import io.mycelium.fleet.api.ProblemCode;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.machine.settings.ProblemSettings;
import io.mycelium.node.problem.Finding;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Looks after the sealed files on one member, and checks them. One caller; calls block. */
final class SealedWatch {
  private static final Logger LOG = LoggerFactory.getLogger(SealedWatch.class);

  /** The member with the other copy of a file may be restarting. */
  private static final int SINGLE_COPY_ROUNDS = 15;

  /**
   * A file whose events are still in the journal is written again meanwhile, as after a restore.
   */
  private static final int REWRITE_ROUNDS = 3;

  private static final int MAX_NAMES = 5;

  private final JournalProof log;
  private final SealedFileKeeper files;
  private final SecondCopies copies;

  /** Exists while a single copy is reported, so that a restart does not begin the rounds anew. */
  private final Path singleMarker;

  private final Supplier<ProblemSettings> problems;
  private final Set<String> damaged = ConcurrentHashMap.newKeySet();
  private int singleRounds;
  private int unfreedRounds;
  private volatile Optional<Seal> single = Optional.empty();
  private volatile List<Seal> missing = List.of();
  private volatile Optional<String> misplaced = Optional.empty();
  private volatile Optional<String> difference = Optional.empty();

  SealedWatch(
      JournalProof log,
      SealedFileKeeper files,
      SecondCopies copies,
      Path singleMarker,
      Supplier<ProblemSettings> problems) {
    this.log = log;
    this.files = files;
    this.copies = copies;
    this.singleMarker = singleMarker;
    this.singleRounds = Files.exists(singleMarker) ? SINGLE_COPY_ROUNDS : 0;
    this.problems = problems;
  }

  /** The code alone gives up nothing: it is for files that are kept elsewhere. */
  boolean isGivenUp(Seal seal) {
    return problems.get().ignore().contains(ProblemSettings.lossOf(seal.name()));
  }

  /** Brings this machine's files to their place, and notes those that the member can't reach. */
  void tend() {
    List<Seal> seals =
        log.seals().current().seals().stream().filter(seal -> !isGivenUp(seal)).toList();
    damaged.retainAll(seals.stream().map(Seal::name).collect(Collectors.toSet()));
    Optional<String> failure = Optional.empty();
    for (Seal seal : seals) {
      try {
        files.tend(seal);
      } catch (IOException e) {
        failure = Optional.of(RefusedException.reason(e));
      } catch (FileStoreException e) {
        failure = Optional.ofNullable(e.getMessage());
      }
      if (damaged.contains(seal.name())
          && files.local(seal).filter(it -> !isWhole(it, seal)).isEmpty()) {
        damaged.remove(seal.name());
      }
    }
    misplaced = failure;
    findMissing(seals);
    findSingleCopy(seals);
  }

  private void findMissing(List<Seal> seals) {
    long freed = log.seals().current().freedIndex();
    Set<Seal> listed = Set.copyOf(missing);
    List<Seal> all =
        seals.stream()
            .filter(seal -> !files.isReachable(seal))
            .filter(seal -> listed.contains(seal) || files.fleet().isAbsent(seal.file()))
            .toList();
    List<Seal> lost = all.stream().filter(seal -> seal.lastIndex() <= freed).toList();
    unfreedRounds = all.size() > lost.size() ? unfreedRounds + 1 : 0;
    missing = unfreedRounds > REWRITE_ROUNDS ? all : lost;
  }

  /**
   * A freed file can lack its second copy after a migration of the journal, or the loss of a
   * member.
   */
  private void findSingleCopy(List<Seal> seals) {
    long freed = log.seals().current().freedIndex();
    Optional<Seal> found =
        copies.firstWithout(
            seals.stream()
                .filter(seal -> seal.lastIndex() <= freed && files.local(seal).isPresent())
                .toList());
    singleRounds = found.isPresent() ? singleRounds + 1 : 0;
    single = singleRounds >= SINGLE_COPY_ROUNDS ? found : Optional.empty();
    try {
      if (single.isEmpty()) {
        Files.deleteIfExists(singleMarker);
      } else if (Files.notExists(singleMarker)) {
        Files.createFile(singleMarker);
      }
    } catch (IOException e) {
      LOG.debug("{} is out of date", singleMarker, e);
    }
  }

  /** Compares each file on this machine with its seal and with the journal. */
  void check() {
    SealedCheck check = new SealedCheck(log.store());
    Optional<String> found = Optional.empty();
    Optional<Seal> previous = Optional.empty();
    for (Seal seal : log.seals().current().seals()) {
      Optional<Path> file = files.local(seal);
      if (found.isEmpty() && !seal.signedIn(log.trust())) {
        found = Optional.of("no node of this fleet has signed the seal of " + seal.name());
      } else if (file.isPresent() && !isWhole(file.get(), seal)) {
        if (!isGivenUp(seal)) {
          damaged.add(seal.name());
        }
      } else if (found.isEmpty() && file.isPresent()) {
        found = check.difference(file.get(), previous, seal);
      }
      previous = Optional.of(seal);
    }
    difference = found.map(Verdict::printable);
  }

  private boolean isWhole(Path file, Seal seal) {
    try {
      return SealedCheck.matches(file, seal) || files.repair(file, seal);
    } catch (IOException e) {
      return false;
    }
  }

  /** How the journal differs from the sealed files, by the last check. */
  Optional<String> difference() {
    return difference;
  }

  /** The problems that this member has found. */
  List<Finding> findings(String node) {
    String subject = "sealed-files/" + node;
    List<Finding> found = new ArrayList<>();
    difference.ifPresent(
        what ->
            found.add(
                Finding.of(
                    ProblemCode.AUDIT_ALARM,
                    subject,
                    "the journal differs from the sealed files: " + what,
                    "run 'mycelium audit verify'; the sealed files have the events as they were")));
    misplaced.ifPresent(
        why ->
            found.add(
                Finding.of(
                    ProblemCode.SEALING_FAILING,
                    subject,
                    "sealed files are not in their place: " + why,
                    "fix that, or change journal.sealed-folder")));
    single.ifPresent(
        seal ->
            found.add(
                Finding.of(
                    ProblemCode.BACKUP_INCOMPLETE,
                    subject,
                    "%s is on one machine only, and in no backup".formatted(seal.name()),
                    SecondCopies.REMEDY)));
    List<String> lost =
        Stream.concat(missing.stream().map(Seal::name), damaged.stream()).sorted().toList();
    if (!lost.isEmpty()) {
      found.add(
          Finding.of(
              ProblemCode.SEALED_FILE_LOST,
              subject,
              "%d sealed files are missing and %d are damaged, first %s"
                  .formatted(missing.size(), damaged.size(), lost.getFirst()),
              "put them from a backup into journal.sealed-folder or the fleet directory's archive/; if you keep them elsewhere, add sealed-file-lost to the setting problems.ignore; if they are lost for good, move damaged ones away, and add "
                  + lost.stream()
                      .limit(MAX_NAMES)
                      .map(ProblemSettings::lossOf)
                      .collect(Collectors.joining(","))));
    }
    return found;
  }
}
