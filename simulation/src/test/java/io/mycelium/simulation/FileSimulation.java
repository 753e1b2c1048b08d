package io.mycelium.simulation;

import io.mycelium.audit.erasure.Erasure;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.download.Progress;
import io.mycelium.distribution.file.FileClaims;
import io.mycelium.distribution.file.FileFolder;
import io.mycelium.distribution.file.FileStoreException;
import io.mycelium.distribution.file.StoredFile;
import io.mycelium.node.erasure.ErasureLog;
import io.mycelium.simulation.FileInvariants.Until;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/**
 * Stores, copies, renews and erases a few files on real folders, in an order that a seed
 * determines, and checks the {@link FileInvariants} after each step. Other steps also run in the
 * middle of a keeper's pass and of an erasure, which then act on old references.
 */
final class FileSimulation {
  private static final int STEPS = 200;
  private static final int CONTENTS = 6;
  private static final int MAX_OPEN = 2;

  private final SplittableRandom random;
  private final Path root = ScratchFolders.create();
  private final FileNetwork network = new FileNetwork();
  private final List<String> story = new ArrayList<>();
  private FileWork work = new FileWork();
  private FileInvariants invariants = new FileInvariants();
  private FileWork savedWork = work.copy();
  private FileInvariants savedInvariants = invariants.copy();

  private FileSimulation(long seed) {
    random = new SplittableRandom(seed);
    for (int number = 0; number < FileNetwork.MACHINES; number++) {
      network.machines.add(new FileMachine(network, number, root.resolve("n" + number), work));
    }
  }

  /**
   * Runs the seeds from 1 to the first argument, and writes a violation to the file in the second.
   */
  public static void main(String[] arguments) throws IOException {
    try {
      LongStream.rangeClosed(1, Long.parseLong(arguments[0])).forEach(FileSimulation::run);
    } catch (AssertionError e) {
      Files.writeString(Path.of(arguments[1]), e.toString());
    }
  }

  /** Returns the steps of a seed, or fails with them. */
  static List<String> run(long seed) {
    FileSimulation simulation = new FileSimulation(seed);
    try {
      for (int step = 0; step < STEPS; step++) {
        simulation.step(simulation.allSteps());
      }
      return simulation.story;
    } catch (AssertionError | RuntimeException e) {
      throw new AssertionError(
          "seed %d breaks %s%n%s"
              .formatted(seed, e.getMessage(), String.join("\n", simulation.story)),
          e);
    } finally {
      ScratchFolders.delete(simulation.root);
    }
  }

  private List<Runnable> allSteps() {
    List<Runnable> rare =
        List.of(
            this::failJob,
            this::seal,
            this::seal,
            this::passDays,
            this::passDays,
            this::backUp,
            this::restore,
            this::copyFilesBack,
            this::makeRoom);
    return List.of(
        this::upload,
        this::submit,
        this::submitDuringErasure,
        this::fetch,
        this::finish,
        this::finish,
        this::erase,
        this::erase,
        this::pass,
        this::pass,
        this::deliverCopy,
        this::stop,
        this::start,
        this::start,
        () -> follow(anyMember()),
        () -> any(rare).run(),
        () -> any(rare).run());
  }

  private void step(List<Runnable> choices) {
    network.advance(Duration.ofSeconds(random.nextInt(1, 4)));
    any(choices).run();
    invariants.neededFilesStay(network.members(), work.usedBy(work.open::contains), network.nowMs);
    invariants.erasedFilesGo(network.running(), network.nowMs);
  }

  private void meanwhile(Runnable... choices) {
    for (int left = random.nextInt(3); left > 0; left--) {
      step(List.of(choices));
    }
  }

  private StoredFile store(FileMachine node, String purpose) {
    StoredFile file = node.store(new byte[1 + random.nextInt(CONTENTS)]);
    story.add("%s: %s stores %s".formatted(purpose, node, file.digest()));
    invariants.stored(file.digest(), network.nowMs);
    return file;
  }

  private void upload() {
    store(anyMember(), "upload");
  }

  private void submit() {
    if (work.open.size() < MAX_OPEN) {
      network.writes.add(work.submit(store(anyMember(), "submit")));
    }
  }

  /** The erasure begins when the task's input is stored, but its event is not written yet. */
  private void submitDuringErasure() {
    submit();
    erase();
  }

  private void failJob() {
    work.failJob(store(anyMember(), "job"));
  }

  private void fetch() {
    withAny(
        work.open,
        task -> {
          FileMachine node = any(network.running());
          StoredFile input = work.filesOf(task).getFirst();
          story.add("fetch: %s reads %s".formatted(node, input.digest()));
          try {
            node.store.fetch(input, Progress.NONE);
          } catch (FileStoreException e) {
            if (network.runningMembers().size() == FileNetwork.MEMBERS) {
              throw new AssertionError("NEEDED_FILES_STAY: " + e.getMessage(), e);
            }
          }
        });
  }

  private void finish() {
    withAny(
        work.open,
        task -> {
          FileMachine node = any(network.running());
          work.finish(task, node.id, store(node, "finish"));
        });
  }

  private void erase() {
    withAny(work.endedTasks(), this::eraseTask);
  }

  private void eraseTask(String task) {
    List<Digest> files = work.filesOf(task).stream().map(StoredFile::digest).toList();
    work.files.remove(task);
    network.cutOff.clear();
    if (random.nextBoolean()) {
      network.cutOff.add(any(network.machines).id);
    }
    eraseFiles(task, files);
  }

  /** Repeats the erasure later if a silent member stops it. */
  private void eraseFiles(String task, List<Digest> files) {
    Set<Digest> shared = work.usedBy(other -> !work.sealed.contains(other));
    List<Digest> going = files.stream().filter(file -> !shared.contains(file)).toList();
    going.forEach(invariants::erasing);
    List<FileMachine> missed =
        network.machines.stream()
            .filter(node -> !node.up || network.cutOff.contains(node.id))
            .toList();
    story.add("erase: %s with %s, missed by %s".formatted(task, going, missed));
    long beganMs = network.nowMs;
    try {
      anyMember()
          .eraser(() -> meanwhile(this::upload, this::submit, this::finish, this::deliverCopy))
          .deleteFurther(
              new Erasure(FileWork.taskOf(task), true, 0, List.of(), List.of(), 0),
              files,
              new ErasureLog(work, work::record));
      going.forEach(file -> invariants.erased(file, beganMs, missed));
    } catch (FileStoreException e) {
      if (Collections.disjoint(network.cutOff, network.memberIds())) {
        throw e;
      }
      story.add("refused: " + e.getMessage());
      network.advance(FileClaims.NAMED_WITHIN);
      eraseFiles(task, files);
    }
  }

  private void pass() {
    FileMachine member = anyMember();
    boolean outage = random.nextInt(4) == 0;
    story.add((outage ? "outage: " : "pass: ") + member);
    work.away = outage;
    member
        .keeper(
            () -> {
              work.away = false;
              meanwhile(this::submit, this::finish, this::erase);
              member.healing = true;
            })
        .round();
    member.healing = false;
    work.away = false;
    if (!outage) {
      invariants.reached(member, Until.PASS);
    }
  }

  /** A copy is in use for longer than its node takes to read the log. */
  private void makeRoom() {
    FileMachine member = anyMember();
    network.advance(FileFolder.IN_USE);
    follow(member);
    story.add("full: " + member);
    member.keeper(() -> {}).makeRoom(() -> false);
  }

  private void deliverCopy() {
    withAny(
        network.lateCopies.entrySet(),
        copy -> {
          story.add("copy: " + copy.getKey());
          network.lateCopies.remove(copy.getKey());
          copy.getValue().run();
        });
  }

  private void follow(FileMachine member) {
    story.add("follow: " + member);
    member.follower.run();
    network.running().stream()
        .filter(node -> node.equals(member) || !node.isMember())
        .forEach(node -> invariants.reached(node, Until.LOG_READ));
  }

  private void seal() {
    withAny(
        work.ended(),
        entity -> {
          story.add("seal: " + entity);
          work.sealed.add(entity);
        });
  }

  private void passDays() {
    int days = random.nextInt(1, 16);
    story.add("days: " + days);
    network.advance(Duration.ofDays(days));
  }

  private void stop() {
    FileMachine node = any(network.running());
    if (!network.runningMembers().equals(List.of(node))) {
      story.add("stop: " + node);
      node.up = false;
    }
  }

  private void start() {
    withAny(network.machines.stream().filter(node -> !node.up).toList(), this::restart);
  }

  private void restart(FileMachine node) {
    story.add("start: " + node);
    network.machines.set(node.number, new FileMachine(network, node.number, node.root, work));
  }

  private void backUp() {
    story.add("backup: all members");
    savedWork = work.copy();
    savedInvariants = invariants.copy();
    for (FileMachine member : network.members()) {
      ScratchFolders.delete(backupOf(member));
      copyMissing(member.root, backupOf(member));
    }
  }

  /** The journal and the members go back to the backup, while the workers keep their disks. */
  private void restore() {
    story.add("restore: all members");
    work = savedWork.copy();
    invariants = savedInvariants.copy();
    network.lateCopies.clear();
    for (FileMachine node : List.copyOf(network.machines)) {
      if (node.isMember()) {
        ScratchFolders.delete(node.root);
        copyMissing(backupOf(node), node.root);
      }
      invariants.excuse(node, node.isMember() ? Until.LOG_READ : Until.NEXT_ERASURE);
      restart(node);
    }
  }

  private void copyFilesBack() {
    FileMachine member = anyMember();
    story.add("old files: " + member);
    copyMissing(backupOf(member), member.root);
    invariants.excuse(member, Until.PASS);
    restart(member);
  }

  private Path backupOf(FileMachine member) {
    return root.resolve("backup" + member.number);
  }

  /** Like a scheduled backup, this copies only the contents and their modification times. */
  private static void copyMissing(Path from, Path to) {
    try {
      for (int size = 1; size <= CONTENTS; size++) {
        String hex = Digest.of(new byte[size]).hex();
        Path file = Path.of("files", hex.substring(0, 2), hex);
        if (Files.exists(from.resolve(file)) && !Files.exists(to.resolve(file))) {
          Files.createDirectories(to.resolve(file).resolveSibling(""));
          Files.copy(from.resolve(file), to.resolve(file), StandardCopyOption.COPY_ATTRIBUTES);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private FileMachine anyMember() {
    return any(network.runningMembers());
  }

  private <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private <T> void withAny(Collection<T> choices, Consumer<T> action) {
    if (!choices.isEmpty()) {
      action.accept(any(List.copyOf(choices)));
    }
  }
}
