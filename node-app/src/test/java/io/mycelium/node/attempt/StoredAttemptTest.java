package io.mycelium.node.attempt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.actors.agent.runner.AttemptLogs;
import io.mycelium.actors.agent.runner.SlotTasks;
import io.mycelium.actors.instance.TaskFile;
import io.mycelium.api.TaskId;
import io.mycelium.audit.erasure.Erasure;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.file.FileFolder;
import io.mycelium.distribution.file.FileLimits;
import io.mycelium.machine.settings.LogSettings;
import io.mycelium.node.erasure.LocalErasure;
import io.mycelium.node.log.LogFolder;
import io.mycelium.node.log.LogLine;
import io.mycelium.node.log.LogReader;
import io.mycelium.runtime.AttemptFolders;
import io.mycelium.runtime.AttemptListener;
import io.mycelium.runtime.AttemptResult;
import io.mycelium.runtime.AttemptSpec;
import io.mycelium.runtime.RunningTask;
import io.mycelium.runtime.exec.StdoutFile;
import io.mycelium.runtime.lifecycle.LeaseHolder;
import io.mycelium.runtime.mask.MaskFile;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StoredAttemptTest {
  private static final LeaseHolder ATTEMPT = new LeaseHolder(new TaskId("t"), 1);
  private static final Duration PATIENCE = Duration.ofSeconds(20);

  private final Path root;
  private final Path folder;
  private final OneDisk files;
  private final CompletableFuture<AttemptResult> ran = new CompletableFuture<>();
  private volatile AttemptListener program = AttemptListener.NONE;
  private @Nullable Heard runner;
  private volatile long freeBytes = 1L << 40;
  private volatile Duration ahead = Duration.ZERO;
  private LogFolder logs;
  private final List<TaskFile> recorded = new ArrayList<>();

  StoredAttemptTest(@TempDir Path root) {
    this.root = root;
    this.folder = root.resolve("attempts/t@1");
    this.logs = logs();
    this.files =
        new OneDisk(
            new FileFolder(
                root.resolve("files"),
                new FileLimits(1 << 30, 0, Duration.ofDays(1), Duration.ZERO),
                _ -> freeBytes,
                () -> InstantSource.system().instant().plus(ahead)));
  }

  private boolean erasable;

  private void start(List<TaskFile> inputs) {
    SlotTasks slot =
        spec -> {
          program = spec.listener();
          return RunningTask.of(ran, () -> {});
        };
    AttemptSpec spec = Heard.spec(ATTEMPT, inputs, erasable);
    runner = new Heard(spec, StoredAttempt.Inputs.COPIED, store(), logs.open(ATTEMPT), slot);
  }

  private Heard runner() {
    return Objects.requireNonNull(runner);
  }

  private AttemptStore store() {
    return new AttemptStore(root.resolve("attempts"), files, new InputCopies(_ -> freeBytes, 0));
  }

  /** One turn of the node's timers; returns the standard output that the task has recorded. */
  private List<TaskFile> upkeep() {
    LateLogs.Tasks tasks =
        new LateLogs.Tasks() {
          @Override
          public LateLogs.Need need(LeaseHolder attempt) {
            return LateLogs.Need.NOTHING;
          }

          @Override
          public void keep(LeaseHolder attempt, TaskFile file) {
            recorded.add(file);
          }
        };
    LateStdouts stdouts = new LateStdouts(logs, store(), tasks);
    stdouts.run();
    assertThat(recorded).as("before the log is recorded").isEmpty();
    logs.recover(new LateLogs(store(), tasks));
    stdouts.run();
    stdouts.run();
    assertThat(files.claimOwners()).filteredOn("late t"::equals).hasSameSizeAs(recorded);
    return recorded;
  }

  private static TaskFile stdout(String text) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    return new TaskFile("stdout", bytes.length, Digest.of(bytes));
  }

  private List<Digest> erase(Digest... named) {
    return new LocalErasure(files.disk, logs, root.resolve("attempts"))
        .apply(new Erasure(ATTEMPT.task(), true, 1, List.of(), List.of(named), Long.MAX_VALUE));
  }

  private LogFolder logs() {
    return new LogFolder(
        root.resolve("logs"),
        new LogSettings(1 << 20, 16 << 20, Duration.ofDays(1)),
        InstantSource.system());
  }

  private List<String> logged(long tail) {
    return logs()
        .read(ATTEMPT, -1, new LogReader.Filter(0, tail, 0, ""))
        .orElseThrow()
        .lines()
        .stream()
        .map(LogLine::text)
        .toList();
  }

  private void print(String text) throws IOException {
    Files.writeString(new StdoutFile(new AttemptFolders(folder).root()).path(), text);
  }

  private void startAndPrint(String text) throws IOException {
    start(List.of());
    print(text);
  }

  private void startWithOutput() throws IOException {
    start(List.of());
    Files.writeString(new AttemptFolders(folder).outputs().resolve("out"), "text");
  }

  private void awaitWait() {
    Awaitility.await().atMost(PATIENCE).until(runner()::waits);
  }

  private String end() {
    String end = runner().end.orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS).join();
    Awaitility.await().atMost(PATIENCE).until(() -> Files.notExists(folder));
    return end;
  }

  @Test
  void outputs_thatWaitForTheirSecondCopy_stayClaimedOnABusyNode() throws IOException {
    files.alone = true;
    start(List.of());
    Files.writeString(
        Files.createDirectories(new AttemptFolders(folder).outputs()).resolve("a"), "a");
    ran.complete(AttemptResult.succeeded(new byte[0]));
    Awaitility.await().atMost(PATIENCE).until(() -> files.claimOwners().contains("t"));

    ahead = Duration.ofHours(1);
    files.claims().addOutputs("other", Collections.nCopies(300_000, FileFolder.EMPTY));

    assertThat(files.claimOwners()).contains("t");
    runner().attempt.cancel();
    Awaitility.await().atMost(PATIENCE).until(() -> Files.notExists(folder));
  }

  @ParameterizedTest
  @ValueSource(strings = {"isEmpty", "close"})
  void attempt_whoseStoringBreaksUnexpectedly_failsAndDeletesItsFolder(String broken)
      throws IOException {
    AttemptLogs.Log real = logs.open(ATTEMPT);
    InvocationHandler breaking =
        (_, method, arguments) -> {
          if (method.getName().equals(broken)) {
            throw new OutOfMemoryError("no heap");
          }
          return method.invoke(real, arguments);
        };
    Class<?>[] type = {AttemptLogs.Log.class};
    var log = (AttemptLogs.Log) Proxy.newProxyInstance(type[0].getClassLoader(), type, breaking);
    AttemptSpec spec = Heard.spec(ATTEMPT, List.of(), false);
    SlotTasks slot = _ -> RunningTask.of(ran, () -> {});
    runner = new Heard(spec, StoredAttempt.Inputs.COPIED, store(), log, slot);
    Files.writeString(new AttemptFolders(folder).outputs().resolve("out"), "text");

    ran.complete(AttemptResult.succeeded(new byte[0]));

    assertThat(end()).contains("outputs-not-stored", "no heap");
  }

  @Test
  void log_isClaimedForItsTask() {
    start(List.of());
    program.log("a line");
    ran.complete(AttemptResult.succeeded(new byte[0]));
    assertThat(end()).isEqualTo("succeeded");

    assertThat(files.claimOwners()).containsExactly("t");
  }

  @Test
  void outputs_stayClaimedForTheirTask_afterTheReport() throws IOException {
    startWithOutput();
    ran.complete(AttemptResult.succeeded(new byte[0]));
    assertThat(end()).isEqualTo("succeeded");

    assertThat(files.claimOwners()).containsExactly("t");
  }

  @Test
  void attempt_withoutFilesAndLines_endsAtOnceAndWritesNothing() {
    start(List.of());
    ran.complete(AttemptResult.succeeded(new byte[0]));

    assertThat(runner().end).isCompletedWithValue("succeeded");
    assertThat(runner().outputs()).isEmpty();
    assertThat(runner().result().log()).isNull();
    assertThat(root.toFile().list()).containsExactly("files");
  }

  @ParameterizedTest
  @ValueSource(strings = {"input", "output", "operation", "none"})
  void failure_saysWhetherTheNodeLackedRoom(String step) throws IOException {
    freeBytes = step.equals("none") ? freeBytes : step.equals("operation") ? 0 : 1;
    switch (step) {
      case "input" -> start(List.of(new TaskFile("in", 2, Digest.of(new byte[2]))));
      case "output" -> {
        startWithOutput();
        ran.complete(AttemptResult.succeeded(new byte[0]));
      }
      default -> {
        start(List.of());
        ran.complete(AttemptResult.failed("no"));
      }
    }

    assertThat(end()).isNotEqualTo("succeeded");
    assertThat(runner().result().outOfRoom()).isEqualTo(!step.equals("none"));
  }

  @Test
  void failure_ofAnErasableTask_storesNoOutputs() throws IOException {
    erasable = true;
    startWithOutput();
    ran.complete(AttemptResult.failed("no"));

    assertThat(end()).contains("no");
    assertThat(runner().outputs()).isEmpty();
    assertThat(runner().result().log()).isNull();
  }

  @Test
  void stdout_ofACancelledAttempt_followsItsLog() throws IOException {
    startAndPrint("10%\r\033[1mdone\033[0m\r\nhalf");
    program.log("error");

    ran.complete(AttemptResult.CANCELLED);

    assertThat(end()).isEqualTo("cancelled");
    assertThat(logged(-1)).containsExactly("error", "(stdout) done", "(stdout) half");
    assertThat(upkeep()).containsExactly(stdout("10%\r\033[1mdone\033[0m\r\nhalf"));
  }

  @Test
  void stdout_ofAFailure_thatIsNotText_isAnOutputFile() throws IOException {
    startAndPrint("a\0b");
    ran.complete(AttemptResult.failed("[memory-limit] no"));

    assertThat(end()).contains("no");
    assertThat(runner().outputs())
        .containsExactly(new TaskFile("stdout", 3, Digest.of(new byte[] {'a', 0, 'b'})));
    assertThat(logged(-1))
        .singleElement()
        .asString()
        .contains("task output t --stdout --attempt 1");
    assertThat(upkeep()).containsExactly(stdout("a\0b"));
  }

  @Test
  void stdout_thatIsNotText_isLoggedInBase64_withoutOutputs() throws IOException {
    erasable = true;
    startAndPrint("a\0b");
    ran.complete(AttemptResult.failed("no"));

    assertThat(end()).contains("no");
    assertThat(logged(-1)).containsExactly("(stdout, Base64) YQBi");
  }

  @Test
  void stdout_thatFitsIntoTheLog_isThereWhole() throws IOException {
    String line = "é".repeat(500);
    startAndPrint((line + "\n").repeat(800));
    ran.complete(AttemptResult.CANCELLED);

    assertThat(end()).isEqualTo("cancelled");
    assertThat(Files.readAllLines(root.resolve("logs/ended/t@1")))
        .hasSize(800)
        .allMatch(stored -> stored.endsWith("(stdout) " + line));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void stdout_aboveTheLogsSize_leavesBothEnds_andIsStoredWhole(boolean isErasable)
      throws IOException {
    erasable = isErasable;
    String text = "first\n" + ("x".repeat(200) + "\n").repeat(6_000) + "last\n";
    Digest digest = Digest.of(text.getBytes(StandardCharsets.UTF_8));
    startAndPrint(text);
    program.log("error");

    ran.complete(AttemptResult.failed("[disk-limit] no"));

    assertThat(end()).contains("no");
    assertThat(runner().outputs()).isEmpty();
    assertThat(logged(-1)).startsWith("error", "(stdout) first");
    assertThat(logged(2)).contains("(stdout) last");
    List<String> stored = Files.readAllLines(root.resolve("logs/ended/t@1"));
    assertThat(stored).hasSizeGreaterThan(3_500).anyMatch(line -> line.contains("are left out"));
    assertThat(stored.getLast()).as("no line is dropped").startsWith(stored.size() + " ");
    assertThat(stored.getLast()).contains("task output t --stdout --attempt 1");
    assertThat(upkeep()).containsExactly(stdout(text));
    assertThat(files.disk.open(digest).orElseThrow()).hasContent(text);
  }

  @Test
  void stdout_ofASuccessWithInvalidOutputs_isLogged() throws IOException {
    startAndPrint("42\n");
    Files.createSymbolicLink(new AttemptFolders(folder).outputs().resolve("link"), root);

    ran.complete(AttemptResult.succeeded(new byte[0]));

    assertThat(end()).startsWith("[invalid-result]");
    assertThat(logged(-1)).containsExactly("(stdout) 42");
  }

  @Test
  void recover_afterACrash_addsStdoutToTheLog_andStoresIt() throws IOException {
    startAndPrint("half\n");
    program.log("error");

    logs = logs();
    AttemptStore.recover(root.resolve("attempts"), logs, Set.of());

    assertThat(logged(-1)).containsExactly("error", "(stdout) half");
    assertThat(folder).doesNotExist();
    assertThat(upkeep()).containsExactly(stdout("half\n"));
  }

  private void giveSecret() throws IOException {
    new MaskFile(folder).write(List.of("made-up".getBytes(StandardCharsets.UTF_8)));
  }

  @Test
  void recover_masksTheOutput_althoughTheSecretsAreDeleted() throws IOException {
    startAndPrint("a made-up b\n");
    program.log("error");
    giveSecret();
    Files.writeString(
        Files.createDirectory(folder.resolve("log")).resolve("stderr.0"), "+ key=made-up\n");

    logs = logs();
    AttemptStore.recover(root.resolve("attempts"), logs, Set.of());

    assertThat(logged(-1)).containsExactly("error", "+ key=***", "(stdout) a *** b");
    assertThat(upkeep()).containsExactly(stdout("a *** b\n"));
  }

  @Test
  void stdout_ofAFailure_isMaskedAsAnOutputFileToo() throws IOException {
    startAndPrint("\0made-up");
    giveSecret();

    ran.complete(AttemptResult.failed("no"));

    assertThat(end()).contains("no");
    assertThat(runner().outputs()).containsExactly(stdout("\0***"));
    assertThat(upkeep()).containsExactly(stdout("\0***"));
  }

  @Test
  void stdout_withADamagedMask_isNotKept() throws IOException {
    startAndPrint("made-up");
    Files.writeString(folder.resolve("mask"), "");

    ran.complete(AttemptResult.CANCELLED);

    assertThat(end()).isEqualTo("cancelled");
    assertThat(logged(-1)).singleElement().asString().contains("could not be masked");
    assertThat(upkeep()).isEmpty();
  }

  @Test
  void recover_afterAnErasure_makesNoLog() throws IOException {
    startAndPrint("personal data\n");
    assertThat(erase()).isEmpty();

    AttemptStore.recover(root.resolve("attempts"), logs(), Set.of());

    assertThat(root.resolve("logs")).doesNotExist();
  }

  @Test
  void erasure_learnsOfStoredFilesThatItDoesNotName_untilItNamesThem() throws IOException {
    startAndPrint("personal data\n");
    ran.complete(AttemptResult.CANCELLED);
    assertThat(end()).isEqualTo("cancelled");
    Digest log = TaskFile.of(Objects.requireNonNull(runner().result().log())).digest();
    Digest stdout = upkeep().getFirst().digest();

    assertThat(erase()).containsExactlyInAnyOrder(log, stdout);
    assertThat(erase(stdout)).containsExactly(log);
    assertThat(erase(log)).isEmpty();

    assertThat(files.disk.find(log).or(() -> files.disk.find(stdout))).isEmpty();
    assertThat(root.resolve("logs/ended")).isEmptyDirectory();
  }

  @Test
  void erasure_whileTheStdoutIsBeingStored_isNotDone_andDeletesIt() throws IOException {
    startAndPrint("personal data\n");
    ran.complete(AttemptResult.CANCELLED);
    assertThat(end()).isEqualTo("cancelled");
    logs.recover((_, _) -> true);

    logs.stdouts()
        .handOver(
            (_, file) -> {
              assertThatThrownBy(this::erase).hasMessageContaining("is being stored");
              assertThat(file).doesNotExist();
            });

    assertThat(erase()).as("the log").hasSize(1);
  }

  @Test
  void success_waitsForTheSecondCopy() throws IOException {
    files.alone = true;
    startWithOutput();
    ran.complete(AttemptResult.succeeded(new byte[0]));
    awaitWait();
    assertThat(runner().end).isNotDone();

    files.alone = false;

    assertThat(end()).isEqualTo("succeeded");
    assertThat(runner().outputs())
        .containsExactly(
            new TaskFile("out", 4, Digest.of("text".getBytes(StandardCharsets.UTF_8))));
  }

  @Test
  void cancel_endsTheWaitForTheSecondCopy() throws IOException {
    files.alone = true;
    startWithOutput();
    ran.complete(AttemptResult.succeeded(new byte[0]));
    awaitWait();

    runner().attempt.cancel();

    assertThat(end()).isEqualTo("cancelled");
  }

  @Test
  void outputs_thatCannotBeStored_failTheAttempt_andAreNotNamed() throws IOException {
    freeBytes = 1;
    startWithOutput();

    ran.complete(AttemptResult.succeeded(new byte[0]));

    assertThat(end()).startsWith("[outputs-not-stored] ");
    assertThat(runner().outputs()).isEmpty();
  }

  @Test
  void missingInput_failsTheAttempt_andLeavesNoOtherInput() throws IOException {
    TaskFile present = TaskFile.of("a", files.add(Files.writeString(root.resolve("a"), "a")));

    start(List.of(present, new TaskFile("b", 1, Digest.of(new byte[1]))));

    assertThat(end()).isEqualTo("[inputs-unavailable] absent");
  }
}
