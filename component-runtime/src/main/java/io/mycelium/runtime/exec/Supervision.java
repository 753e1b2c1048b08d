package io.mycelium.runtime.exec;

import io.mycelium.runtime.Adoptable;
import io.mycelium.runtime.AttemptResult;
import io.mycelium.runtime.AttemptSpec;
import io.mycelium.runtime.AttemptUpdate;
import io.mycelium.runtime.confinement.LeaseFiles;
import io.mycelium.runtime.confinement.Uptime;
import io.mycelium.runtime.supervisor.AttemptRecord;
import io.mycelium.runtime.supervisor.SupervisedFolder;
import io.mycelium.runtime.supervisor.Supervisor;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** Keeps the folder of one attempt in a state from which a later JVM can adopt it. */
final class Supervision {
  private static final int ULIMIT_BLOCK_BYTES = 512;

  private final ProgramSlot.Parts slot;
  private final AttemptSpec attempt;
  private final Adoptable node;
  private volatile @Nullable SupervisedFolder folder;
  private volatile boolean withdrawn;
  private volatile boolean isLost;
  private boolean hasSecrets;

  private Supervision(ProgramSlot.Parts slot, AttemptSpec attempt, Adoptable node) {
    this.slot = slot;
    this.attempt = attempt;
    this.node = node;
  }

  /**
   * Empty for an attempt that ends with this JVM. Only a sandbox shows all processes of a program.
   */
  static Optional<Supervision> of(ProgramSlot.Parts slot, AttemptSpec attempt) {
    return Optional.ofNullable(attempt.adoptable())
        .filter(
            node ->
                attempt.resumes()
                    || (slot.sandbox() != null
                        && !continuesWithoutAdoption(attempt)
                        && Supervisor.IS_AVAILABLE
                        && new LeaseFiles(node.leases())
                            .servesSupervisors(ProcessHandle.current().pid())))
        .map(node -> new Supervision(slot, attempt, node));
  }

  /** A supervisor would end such a program with the lease, so it gets a guard instead. */
  private static boolean continuesWithoutAdoption(AttemptSpec attempt) {
    AttemptSpec.Adoption terms = Objects.requireNonNull(attempt.options().adoption());
    return terms.isNever() && terms.continuation().isPositive();
  }

  Executor threads() {
    return slot.threads();
  }

  Adoptable node() {
    return node;
  }

  /** Empty until the attempt is declared or found. */
  Optional<SupervisedFolder> folder() {
    return Optional.ofNullable(folder);
  }

  void noteSecrets() {
    hasSecrets = true;
  }

  /** Writes the folder of a program that this JVM has started, and tells the node its token. */
  void declare(Supervisor supervisor, AttemptRecord.Marks marks, long maxStdoutBytes)
      throws IOException {
    AttemptRecord record =
        new AttemptRecord(
            attempt.task(),
            attempt.attempt(),
            UUID.randomUUID().toString(),
            slot.request().component(),
            slot.request().version(),
            hasSecrets,
            supervisor,
            marks,
            new AttemptRecord.Resources(
                slot.memoryBytes(),
                attempt.options().claim().milliCpus(),
                attempt.port(),
                slot.files(),
                (Long) Files.getAttribute(slot.files(), "unix:ino"),
                slot.images().stream().map(ImageTree::path).toList(),
                Sandbox.JAVA_HOME,
                SupervisedFolder.javaInode(Sandbox.JAVA_HOME)));
    SupervisedFolder created = new SupervisedFolder(attempt.folders().root(), record);
    created.create(watcherVariables(maxStdoutBytes));
    use(created);
    if (isNeverAdopted()) {
      created.withdraw();
    } else {
      attempt.listener().tell(new AttemptUpdate.Declared(record.token()));
    }
  }

  private boolean isNeverAdopted() {
    return Objects.requireNonNull(attempt.options().adoption()).isNever();
  }

  private Map<String, Object> watcherVariables(long maxStdoutBytes) {
    Duration continuation = Objects.requireNonNull(attempt.options().adoption()).continuation();
    Adoptable.Pause pause = mayHoldLocks() ? node.lockingPause() : node.pause();
    return Map.ofEntries(
        Map.entry("folder", attempt.folders().root()),
        Map.entry("LEASES", node.leases().toAbsolutePath()),
        Map.entry("BEGUN", Uptime.now()),
        Map.entry("CONTINUATION", Uptime.ticks(continuation)),
        Map.entry("PAUSE_LEAST", Uptime.ticks(pause.least())),
        Map.entry("PAUSE_MOST", Uptime.ticks(pause.most())),
        Map.entry("STDOUT_BLOCKS", Math.ceilDiv(maxStdoutBytes, ULIMIT_BLOCK_BYTES)),
        Map.entry("MEMORY_KIB", slot.memoryBytes() >> 10),
        Map.entry("MAX_THREADS", slot.node().processes().pids()),
        Map.entry("DISK_KIB", slot.node().programs().maxDiskBytes() >> 10),
        Map.entry("RESERVE_KIB", AttemptLimits.RESERVE_BYTES >> 10),
        Map.entry("STATE", slot.request().storage().data().toAbsolutePath()),
        Map.entry("STATE_KIB", slot.request().storage().dataQuotaBytes() >> 10));
  }

  private boolean mayHoldLocks() {
    return slot.program().network()
        || attempt.port() != 0
        || slot.node().programs().offers().stream()
            .anyMatch(
                offer ->
                    (offer.writable() || offer.kind() == HostOffer.Kind.DEVICES)
                        && offer.kind().askedIn(slot.program().sandbox()).contains(offer.name()));
  }

  /** Opens the folder that an earlier JVM has left. */
  SupervisedFolder find() throws AttemptException {
    SupervisedFolder found =
        SupervisedFolder.open(attempt.folders().root())
            .orElseThrow(() -> lost("its record is gone"));
    if (!found.isAdoptable()
        || (slot.sandbox() == null && !found.hasOutcome())
        || !found.record().component().equals(slot.request().component())
        || !found.record().version().equals(slot.request().version())) {
      var _ = found.kill();
      throw lost("it was killed, or its release or the node's sandbox has changed");
    }
    use(found);
    return found;
  }

  private void use(SupervisedFolder opened) {
    folder = opened;
    if (withdrawn) {
      opened.withdraw();
    }
  }

  /** Lets the program that was found run on. */
  void resume() throws IOException {
    try {
      folder().orElseThrow().own();
    } catch (IOException e) {
      var _ = lost("its folder can't be written");
      throw e;
    }
  }

  /** The attempt is told to stop, so its exit status will say nothing. For any thread. */
  void withdraw() {
    withdrawn = true;
    folder().ifPresent(SupervisedFolder::withdraw);
  }

  /** Throws if the program was killed through its folder, so that its exit status says nothing. */
  void requireNotKilled() throws AttemptException {
    if (folder().filter(SupervisedFolder::isWithdrawn).isPresent()
        && !withdrawn
        && !isNeverAdopted()) {
      throw lost("its node has ended it");
    }
  }

  /** See {@link AttemptResult#lost()}. */
  boolean isLost() {
    return isLost;
  }

  /** Notes that the task needs a new attempt, and returns the end of this one. */
  AttemptException lost(String why) {
    if (!withdrawn) {
      isLost = true;
      withdraw();
      attempt.listener().log("(the program can't go on: " + why + ")");
    }
    return new AttemptException("program-failed", "the program can't go on: " + why);
  }
}
