package io.mycelium.runtime.exec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.mycelium.runtime.HiddenInput;
import io.mycelium.runtime.LoadedSlot;
import io.mycelium.runtime.TaskOutcome;
import io.mycelium.runtime.UnloadOutcome;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What holds for a program with and without the sandbox. */
abstract class ProgramContract {
  @TempDir Path folder;
  ProgramFixture node;

  abstract ProgramSettings.Mode mode();

  @BeforeEach
  void open() {
    node = new ProgramFixture(folder, mode());
  }

  @AfterEach
  void leavesNoProcess() {
    node.close();
    assertThat(node.living()).isEmpty();
  }

  @Test
  void hiddenInput_isTheMachineWithoutASandbox_andElseAStateFolderWithContent() throws IOException {
    List<Optional<HiddenInput>> found = new ArrayList<>();
    for (String script : List.of(":", "touch a", "cat a", "rm a", ":")) {
      ProgramFixture.Attempt attempt = node.run("cd $MYCELIUM_STATE; " + script);
      assertThat(attempt.text()).isEmpty();
      found.add(Optional.ofNullable(attempt.result().hiddenInput()));
    }

    Optional<HiddenInput> state = Optional.of(HiddenInput.STATE);
    assertThat(found)
        .isEqualTo(
            mode() == ProgramSettings.Mode.OFF
                ? Collections.nCopies(found.size(), Optional.of(HiddenInput.MACHINE))
                : List.of(Optional.empty(), state, state, state, Optional.empty()));
  }

  @ParameterizedTest
  @ValueSource(strings = {"exit 1", "sleep 600"})
  void stateFolder_ofAProgramThatFailsOrKeepsRunning_isReported(String end) throws IOException {
    ProgramFixture.Attempt attempt = node.run("touch $MYCELIUM_STATE/a; " + end);

    await().atMost(ProgramFixture.SOON).until(() -> attempt.usedState().get());
    attempt.running().cancel();
    assertThat(attempt.outcome()).isNotInstanceOf(TaskOutcome.Succeeded.class);
  }

  @Test
  void attempt_getsItsInputFoldersAndIdentity() throws IOException {
    node.secrets.put("token", "s3cret");
    node.env.put("GREETING", "hi");
    LoadedSlot slot =
        node.script(
            """
            cat; echo
            echo "$MYCELIUM_INPUT_MAX_LINES $MYCELIUM_INPUT_NAME $GREETING $MYCELIUM_TASK $MYCELIUM_ATTEMPT"
            cat "$MYCELIUM_INPUTS/a book" plain; echo
            cat "$MYCELIUM_SECRETS/token" >"$MYCELIUM_OUTPUTS/token"
            echo x >>"$MYCELIUM_STATE/count"; wc -l <"$MYCELIUM_STATE/count"
            ls "$TMPDIR/mine"; touch "$TMPDIR/mine"
            echo out >"$MYCELIUM_OUTPUTS/result"
            test -x "$MYCELIUM_JAVA" && echo "$MYCELIUM_NODE"
            """);
    String input = "{\"max-lines\":7,\"name\":\"a $b\"}";
    for (int run = 1; run <= 2; run++) {
      ProgramFixture.Attempt attempt = node.start(slot, input);
      assertThat(attempt.text().lines())
          .containsExactly(input, "7 a $b hi t 3", "readecho plain", "" + run, node.node().value());
      assertThat(attempt.folders().outputs().resolve("result")).hasContent("out");
      assertThat(attempt.folders().outputs().resolve("token")).hasContent("s3cret");
      assertThat(attempt.folders().root().resolve("secrets")).doesNotExist();
    }
  }

  @Test
  void environment_hasNothingOfTheNode() throws IOException {
    assertThat(
            node.start(node.load("", "env"), "not JSON")
                .text()
                .lines()
                .map(line -> line.replaceAll("=.*", "")))
        .filteredOn(name -> !name.matches("MYCELIUM_.*|PWD|SHLVL|_"))
        .containsExactlyInAnyOrder(
            "HOME", "JAVA_TOOL_OPTIONS", "LANG", "PATH", "PYTHONUNBUFFERED", "TMPDIR");
  }

  @Test
  void arguments_areNeverParsed() throws IOException {
    LoadedSlot slot =
        node.load(
            "", "echo", "a\\nb;", "*", "$(id)", "", "$MYCELIUM_INPUT_X", "=$MYCELIUM_INPUT_X");
    assertThat(node.start(slot, "{\"x\":\"`id` 'y'\"}").text())
        .isEqualTo("a\\nb; * $(id)  `id` 'y' =$MYCELIUM_INPUT_X\n");
    assertThat(node.start(slot, "").text()).contains("[program-not-started]", "pass x=VALUE");
  }

  @Test
  void variables_haveTheDigitsOfTheInput() throws IOException {
    LoadedSlot slot = node.load("", "echo", "$MYCELIUM_INPUT_A", "$MYCELIUM_INPUT_B");
    assertThat(node.start(slot, "{\"a\": 0.0001, \"b\": [12345678.50, 5e-8]}").text())
        .isEqualTo("0.0001 [12345678.50,5e-8]\n");
  }

  @Test
  void variables_thatLackAValue_failTheCommandThatUsesThem_andAreLoggedOtherwise()
      throws IOException {
    LoadedSlot slot = node.load("", "sh", "-c", "echo ${MYCELIUM_INPUT_NAME}");
    assertThat(node.start(slot, "{\"NAME\":1,\"name\":2}").text())
        .contains("[program-not-started]", "'NAME' and 'name'", "rename one");

    ProgramFixture.Attempt other = node.start(slot, "{\"N\":1,\"n\":2,\"name\":3}");
    assertThat(other.text()).isEqualTo("3\n");
    assertThat(other.log()).singleElement().asString().contains("'N' and 'n'");
  }

  @Test
  void variables_ofARepeatedKey_haveTheLastValue_withAWarning() throws IOException {
    ProgramFixture.Attempt attempt =
        node.start(node.load("", "echo", "$MYCELIUM_INPUT_N"), "{\"n\":1,\"n\":2}");
    assertThat(attempt.text()).isEqualTo("2\n");
    assertThat(attempt.log()).singleElement().asString().contains("'n' twice");
  }

  @Test
  void log_hasEveryLineOfABurst() throws IOException {
    ProgramFixture.Attempt attempt =
        node.run(
            "seq 50000 >&2; head -c 20000 /dev/zero | tr '\\0' x >&2; printf '\\na\\377\\r\\nend' >/dev/stderr");
    assertThat(attempt.text()).isEmpty();
    assertThat(attempt.log())
        .hasSize(50_004)
        .endsWith("50000", "x".repeat(16_384), "x".repeat(3_616), "a\ufffd", "end");
  }

  @Test
  void stdout_isTheResult_orAFileWhenTooLarge() throws IOException {
    assertThat(node.run("head -c 65536 /dev/zero").text()).hasSize(65_536);
    ProgramFixture.Attempt large = node.run("head -c 65537 /dev/zero");
    assertThat(large.text()).isEmpty();
    assertThat(large.folders().outputs().resolve("stdout")).hasSize(65_537);
    for (int printed : new int[] {0, 65_537}) {
      ProgramFixture.Attempt both =
          node.run(
              "head -c 70000 /dev/zero >$MYCELIUM_OUTPUTS/stdout; head -c %d /dev/zero"
                  .formatted(printed));
      assertThat(both.text()).isEmpty();
      assertThat(both.folders().outputs().resolve("stdout")).hasSize(70_000);
      assertThat(both.folders().outputs().resolve("stdout.mycelium")).hasSize(printed);
    }
    assertThat(node.run("touch $MYCELIUM_OUTPUTS/stdout.mycelium").text())
        .contains("rename that output file");
    assertThat(node.run("exec yes").text())
        .contains("[disk-limit] the standard output exceeds 8 MiB");
  }

  @Test
  void failure_hasTheStatus_andTheLastLineUnlessThereAreSecrets() throws IOException {
    LoadedSlot slot = node.script("echo said; echo no such book >&2; exit 3");
    ProgramFixture.Attempt attempt = node.start(slot, "");
    assertThat(attempt.text())
        .isEqualTo("failed: [program-failed] the program exited with status 3: no such book");
    assertThat(attempt.log()).containsExactly("no such book");
    assertThat(new StdoutFile(attempt.folders().root()).path()).hasContent("said");
    node.secrets.put("token", "book");
    assertThat(node.start(slot, "").text()).endsWith("status 3");
    assertThat(node.run("kill -SEGV $$").text()).endsWith("status 139 (signal 11)");
    assertThat(node.run("exit 141").text()).contains("status 141 (signal 13)", "such as head");
  }

  @Test
  void secret_isMaskedInTheLog_ofAReplicaAndOfAnItem() throws IOException {
    node.secrets.put("token", "made-up");
    node.shareSandboxes();
    ProgramFixture.Attempt item = node.run("cat $MYCELIUM_SECRETS/token >&2; printf done");
    assertThat(item.text()).isEqualTo("done");
    assertThat(item.log()).containsOnly("***");

    node.job = "";
    node.standing = true;
    ProgramFixture.Attempt replica =
        node.run("cat $MYCELIUM_SECRETS/token >&2; cat $MYCELIUM_SECRETS/token");
    assertThat(replica.text()).isEmpty();
    assertThat(replica.log()).containsExactly("***", "***");
  }

  @Test
  void secret_inASmallOrLargeResult_orThatOfAnItem_failsTheAttempt() throws IOException {
    node.secrets.put("token", "made-up");
    String print = "cat $MYCELIUM_SECRETS/token";
    assertThat(node.run(print).text())
        .contains("failed: [invalid-result]", ">&2", "$MYCELIUM_OUTPUTS")
        .doesNotContain("made-up");

    ProgramFixture.Attempt large =
        node.run("echo kept >$MYCELIUM_OUTPUTS/work; seq 30000; " + print);
    assertThat(large.text()).startsWith("failed: [invalid-result]");
    assertThat(large.folders().outputs().toFile().list()).containsExactly("work");

    node.shareSandboxes();
    assertThat(node.run(print).text()).startsWith("failed: [invalid-result]");
  }

  @Test
  void stdout_ofAServiceOrResident_isLoggedAtOnce_andTakesNoDisk() throws IOException {
    node.standing = true;
    ProgramFixture.Attempt replica =
        node.run("head -c 9M /dev/zero | tr '\\0' x; echo; echo up; exec sleep 600")
            .whenLogged("up");
    replica.running().cancel();
    assertThat(replica.text()).isEqualTo("cancelled");
    assertThat(new StdoutFile(replica.folders().root()).path()).doesNotExist();
    assertThat(node.run("echo bad port; exit 1").text()).endsWith("status 1: bad port");
  }

  @Test
  void stdout_ofATaskWithTheIdOfAReplica_isItsResult() throws IOException {
    node.task = "service.web.1";

    assertThat(node.run("echo 42").text()).isEqualTo("42\n");
  }

  @Test
  void stdout_ofAHealthCheck_isInNoReason() throws IOException {
    node.standing = true;
    node.isCheck = true;

    assertThat(node.run("echo s3cret; exit 1").text()).endsWith("status 1");
  }

  @Test
  void start_ofWhatCanNotRun_namesTheCause() throws IOException {
    assertThat(failure("", "no-such-tool")).contains("'no-such-tool' is not on the node's PATH");
    assertThat(failure("", "./plain")).contains("not executable", "chmod +x");
    assertThat(failure("#!/no/python\n", "run"))
        .contains("interpreter '/no/python' of 'run' does not exist");
    assertThat(failure("#!/usr/bin/env no-such\n", "run"))
        .contains("interpreter 'no-such' of 'run' is not on");
    assertThat(failure("#!/bin/sh\r\n", "run")).contains("CRLF");
    assertThat(failure("\ufeff#!/bin/sh\n", "run")).contains("byte order mark");
  }

  private String failure(String file, String command) throws IOException {
    String text = node.start(node.load(file, command), "").text();
    assertThat(text).startsWith("failed: [program-not-started] ");
    return text;
  }

  @Test
  void exit_endsWhatTheProgramHasLeft() throws IOException {
    ProgramFixture.Attempt attempt =
        node.run("sleep 600 & setsid sleep 600 >/dev/null 2>&1 & echo done");

    assertThat(attempt.text()).isEqualTo("done\n");
    assertThat(attempt.log()).containsExactly(AttemptProcess.KILLED);
    assertThat(node.living()).isEmpty();
  }

  @Test
  @Tag("programs")
  void exit_awaitsALoopThatFeedsAPipe_andMarksTheKillOfAnUnknownProcess() throws IOException {
    ProgramFixture.Attempt piped =
        node.run("(for i in $(seq 15); do echo $i; sleep 0.4; done | wc -l) &");
    ProgramFixture.Attempt unknown = node.run("mkfifo $TMPDIR/p; cat <>$TMPDIR/p >&2 &");

    assertThat(piped.text()).isEqualTo("15\n");
    assertThat(piped.folders().outputs()).isEmptyDirectory();
    assertThat(unknown.text()).isEmpty();
    assertThat(unknown.folders().outputs().resolve(KilledMarker.NAME)).isEmptyFile();
  }

  @Test
  @Tag("programs")
  void exit_besideAServer_succeeds_butMarksItsKill() throws IOException {
    String listen = "import socket, time; s = socket.create_server(('127.0.0.1', 0))";
    ProgramFixture.Attempt server =
        node.run("python3 -c \"%s; time.sleep(600)\" & echo done".formatted(listen));

    assertThat(server.text()).isEqualTo("done\n");
    assertThat(server.folders().outputs().resolve(KilledMarker.NAME)).isEmptyFile();
  }

  @Test
  void exit_letsOtherProcessesFinishTheirOutput() throws IOException {
    ProgramFixture.Attempt attempt =
        node.run(
            """
            (sleep 0.15; echo one; sleep 0.02; echo two; echo late >&2; echo file >"$MYCELIUM_OUTPUTS/f") &
            sleep 0.1
            """);

    assertThat(attempt.text()).isEqualTo("one\ntwo\n");
    assertThat(attempt.log()).containsExactly("late");
    assertThat(attempt.folders().outputs().resolve("f")).hasContent("file");
  }

  @Test
  @Tag("programs")
  void exit_waitsBeyondTheGrace_forProcessesThatGoOnWorking() throws IOException {
    ProgramFixture.Attempt piped =
        node.run(
            """
            (for i in 1 2 3 4; do echo $i; sleep 0.2; done) | sort -r >"$MYCELIUM_OUTPUTS/f" &
            """);
    ProgramFixture.Attempt late =
        node.run("(sleep 2; echo late >\"$MYCELIUM_OUTPUTS/f\") >/dev/null 2>&1 &");

    assertThat(List.of(piped.text(), late.text())).containsOnly("");
    assertThat(piped.folders().outputs().resolve("f")).hasContent("4\n3\n2\n1");
    assertThat(late.folders().outputs().resolve("f")).hasContent("late");
    assertThat(late.log()).singleElement().asString().contains("the task waits for");
  }

  @Test
  @Tag("programs")
  void exit_failsIfAnIdleProcessMayStillWrite() throws IOException {
    String reader = "mkfifo $TMPDIR/p; echo begun; cat <>$TMPDIR/p";
    ProgramFixture.Attempt file = node.run(reader + " >\"$MYCELIUM_OUTPUTS/a b\" &");
    ProgramFixture.Attempt result = node.run(reader + " &");

    assertThat(file.text()).contains("[program-failed]", "'cat'", "output file 'a b'", "'wait'");
    assertThat(file.folders().outputs()).isEmptyDirectory();
    assertThat(result.text()).contains("[program-failed]", "'cat'", "standard output");
  }

  @Test
  @Tag("programs")
  void exit_endsATailThatFollowsAFile_butNotOneThatHoldsBackItsLines() throws IOException {
    ProgramFixture.Attempt follows = node.run("echo 42 >$TMPDIR/f; tail -n 9 -F $TMPDIR/f &");
    ProgramFixture.Attempt holds = node.run("mkfifo $TMPDIR/p; tail -f <>$TMPDIR/p &");

    assertThat(follows.text()).isEqualTo("42\n");
    assertThat(follows.folders().outputs()).isEmptyDirectory();
    assertThat(follows.progress()).singleElement().asString().contains("'tail'", "killed");
    assertThat(holds.text()).contains("[program-failed]", "'tail'");
  }

  @Test
  @Tag("programs")
  void exit_besideAnEndlessLoopThatWritesNoOutput_succeeds_butALoopThatDoesIsAwaited()
      throws IOException {
    ProgramFixture.Attempt heartbeat =
        node.run("while :; do echo alive >&2; sleep 0.4; done & echo done");
    ProgramFixture.Attempt logged = node.run("(while :; do date; sleep 0.4; done | cat >&2) &");
    ProgramFixture.Attempt writer =
        node.run(
            """
            (for i in $(seq 15); do echo $i >"$MYCELIUM_OUTPUTS/$i"; sleep 0.4; done) &
            """);

    assertThat(heartbeat.text()).isEqualTo("done\n");
    assertThat(heartbeat.log()).contains(AttemptProcess.KILLED);
    assertThat(heartbeat.folders().outputs().resolve(KilledMarker.NAME)).isEmptyFile();
    assertThat(logged.text()).isEmpty();
    assertThat(writer.text()).isEmpty();
    assertThat(writer.folders().outputs().resolve("15")).hasContent("15");
    assertThat(node.living()).isEmpty();
  }

  @Test
  void cancel_sendsSigterm_andSigkillAfterTheGrace() throws IOException {
    ProgramFixture.Attempt polite =
        node.run("trap 'echo cleaned >&2; exit' TERM; sleep 600 & echo up >&2; wait")
            .whenLogged("up");
    ProgramFixture.Attempt deaf =
        node.run("trap '' TERM; sleep 600 & echo up >&2; sleep 600").whenLogged("up");
    polite.running().cancel();
    deaf.running().cancel();
    assertThat(List.of(polite.text(), deaf.text())).containsOnly("cancelled");
    assertThat(polite.log()).endsWith("cleaned");
    assertThat(node.living()).isEmpty();
  }

  @Test
  void limits_stopTheAttempt_andNameTheirRemedy() throws IOException {
    assertThat(node.run("for i in 1 2; do dd if=/dev/zero of=/dev/null bs=40M & done; wait").text())
        .contains("[memory-limit]", "the limit is 64 MiB");
    assertThat(node.run("dd if=/dev/zero of=/dev/null bs=400M").text())
        .contains("[memory-limit]", "the limit is 64 MiB");
    assertThat(node.run("echo Too many open files >&2; exit 1").text())
        .contains("256 open files", "max-files");
    assertThat(node.run("for i in $(seq 50); do sleep 600 & done; wait").text())
        .contains("[process-limit]", "the limit is 48");
    ProgramFixture.Attempt writer =
        node.run("head -c 9M /dev/zero >$MYCELIUM_OUTPUTS/big; sleep 600");
    assertThat(writer.text()).contains("[disk-limit]", "max-disk");
    assertThat(writer.folders().outputs()).isEmptyDirectory();
  }

  @Test
  void unload_endsAttemptsThatRunOrWait() throws IOException {
    LoadedSlot slot = node.script("echo up >&2; exec sleep 600");
    List<ProgramFixture.Attempt> all =
        List.of(node.start(slot, "").whenLogged("up"), node.start(slot, ""), node.start(slot, ""));
    assertThat(slot.unload(ProgramFixture.SOON).join()).isInstanceOf(UnloadOutcome.Unloaded.class);
    assertThat(all).extracting(ProgramFixture.Attempt::text).containsOnly("cancelled");
    assertThatThrownBy(() -> node.start(slot, "")).isInstanceOf(RejectedExecutionException.class);
  }
}
