package io.mycelium.machine.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.api.ComponentId;
import io.mycelium.api.TaskId;
import io.mycelium.runtime.confinement.LeaseFiles;
import io.mycelium.runtime.confinement.NodeLease;
import io.mycelium.runtime.confinement.ProcessTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LeaseWatchTest {
  private static final long SECOND = Duration.ofSeconds(1).toNanos();
  private static final Duration SOON = Duration.ofSeconds(20);

  /** Above the kernel's highest process id. */
  private static final long JVM = 1L << 23;

  private final String node = UUID.randomUUID().toString();
  private final AtomicLong now = new AtomicLong();
  private final AtomicInteger kills = new AtomicInteger();
  private final LeaseWatch watch = new LeaseWatch(now::get);
  private final List<Process> programs = new ArrayList<>();

  @TempDir Path directory;
  private boolean calm;

  @AfterEach
  void endPrograms() {
    programs.forEach(Process::destroyForcibly);
  }

  private LeaseFiles files() {
    return new LeaseFiles(directory.resolve("process"));
  }

  private Process program(String task) throws IOException {
    ProcessBuilder builder = new ProcessBuilder("sleep", "600");
    builder
        .environment()
        .put(
            ProcessTree.VARIABLE,
            NodeLease.taskMark(files().owner(node), JVM, new TaskId(task)) + "1;");
    programs.add(builder.start());
    return programs.getLast();
  }

  private NodeLease lease(long untilSecond, NodeLease.Continuing... continuing) {
    return new NodeLease(files().owner(node), JVM, untilSecond * SECOND, List.of(continuing));
  }

  private static NodeLease.Continuing continuing(String task, long untilSecond) {
    return new NodeLease.Continuing(
        new TaskId(task), 1, new ComponentId("vm"), 1, untilSecond * SECOND);
  }

  private void runUntil(long second, long pid) {
    while (now.get() < second * SECOND) {
      now.addAndGet(SECOND);
      calm = watch.enforce(directory, pid, kills::incrementAndGet);
    }
  }

  @Test
  void frozenJvm_isKilledAtTheDeadline_onlyIfItHasPrograms() throws IOException {
    files().write(lease(10));
    runUntil(11, JVM);
    assertThat(kills).hasValue(0);

    program("t");
    files().write(lease(20));
    runUntil(19, JVM);
    assertThat(kills).hasValue(0);
    runUntil(20, JVM);
    assertThat(kills).hasValue(1);
  }

  @Test
  void checks_areRare_onlyWhileTheOwnLeaseIsFarFromItsEnd() throws IOException {
    runUntil(1, JVM);
    assertThat(calm).isFalse();

    files().write(lease(10));
    runUntil(2, JVM);
    assertThat(calm).isTrue();
    runUntil(3, JVM);
    assertThat(calm).isFalse();

    files().write(lease(60, continuing("t", 50)));
    runUntil(4, 0);
    assertThat(calm).isFalse();
  }

  @Test
  void pauseOfTheWholeMachine_leavesTheNodeTimeToRenew() throws IOException {
    program("t");
    files().write(lease(10));
    now.set(60 * SECOND);

    runUntil(63, JVM);
    assertThat(kills).hasValue(0);
    runUntil(64, JVM);
    assertThat(kills).hasValue(1);
  }

  @Test
  void endedJvm_leavesOnlyContinuingPrograms_untilTheirTimeIsOver() throws IOException {
    Process stopping = program("t");
    Process kept = program("t.1");
    files().write(lease(10, continuing("t.1", 15)));

    assertThat(watch.endProcesses(directory, node, SOON).join()).isEmpty();
    assertThat(stopping.onExit()).succeedsWithin(SOON);
    runUntil(14, 0);
    // The watch kills in the background, so a wrong kill takes a moment.
    assertThat(kept.onExit()).failsWithin(Duration.ofMillis(500));

    runUntil(15, 0);
    assertThat(kept.onExit()).succeedsWithin(SOON);
    assertThat(files().read()).isEmpty();
  }

  @Test
  void leaseFile_isReadAfterALongerOne_andNotWhenItIsTorn() throws IOException {
    files().write(lease(10, continuing("t", 15), continuing("u", 16)));
    files().write(lease(11, continuing("t", 15)));
    assertThat(files().read()).containsExactly(lease(11, continuing("t", 15)));

    Path file = directory.resolve("process/" + JVM + ".lease");
    Files.writeString(file, Files.readString(file).replace(" 11000", " 12000"));
    assertThat(files().read()).isEmpty();
  }

  @Test
  void leaseInACopiedDirectory_isDropped_andTheOriginalsProcessesRunOn() throws IOException {
    String original = new LeaseFiles(directory.resolve("original")).owner(node);
    NodeLease copied = new NodeLease(original, JVM, SECOND, List.of());
    ProcessBuilder builder = new ProcessBuilder("sleep", "600");
    builder
        .environment()
        .put(ProcessTree.VARIABLE, NodeLease.taskMark(original, JVM, new TaskId("t")));
    programs.add(builder.start());
    files().write(copied);

    LeaseWatch.endAll(directory);
    runUntil(5, 0);
    assertThat(LeaseWatch.endAll(directory, node).join()).isEmpty();
    assertThat(watch.endProcesses(directory, node, SOON).join()).isEmpty();

    assertThat(files().read()).isEmpty();
    assertThat(copied.processes().living(Optional.empty())).isNotEmpty();
  }

  @Test
  void leftovers_fromBeforeAMove_areEnded_butNotThoseOfAnotherPlace() throws IOException {
    Path former = directory.toRealPath().resolve("former");
    String owner = new LeaseFiles(former.resolve("process")).owner(node);
    NodeLease lease = new NodeLease(owner, JVM, SECOND, List.of());
    ProcessBuilder builder = new ProcessBuilder("sleep", "600");
    builder
        .environment()
        .put(ProcessTree.VARIABLE, NodeLease.taskMark(owner, JVM, new TaskId("t")));
    programs.add(builder.start());
    files().write(lease);
    Files.createSymbolicLink(former, directory);

    LeaseWatch.endBeforeMove(directory, directory.resolve("other"));
    assertThat(lease.processes().living(Optional.empty())).isNotEmpty();
    LeaseWatch.endBeforeMove(directory, former);
    assertThat(programs.getLast().onExit()).succeedsWithin(SOON);
  }
}
