package io.mycelium.runtime.exec;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.distribution.bundle.OperationSpec;
import io.mycelium.runtime.LoadedSlot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Sources, memory, scratch folders and outputs, which work with and without the sandbox. */
abstract class OperationContract {
  final ProgramFixture node;

  OperationContract(Path folder, ProgramSettings.Mode mode) {
    node = new ProgramFixture(folder, mode);
  }

  @AfterEach
  void close() {
    node.close();
  }

  ProgramFixture.Attempt inScratch(String script, String... outputs) throws IOException {
    node.spec = new OperationSpec(null, 0, true, List.of(outputs));
    return node.run(script);
  }

  @Test
  void sources_areAllThatItSees() throws IOException {
    node.sources = List.of("run");

    assertThat(node.run("ls -A; stat -c %A .").text()).startsWith("run\ndr-x");
    assertThat(node.run("cat plain").text())
        .contains("status 1", "'sources' in component.yaml", "an input has another path");
  }

  @Test
  void sources_thatDifferFromTheirDigest_doNotRun() throws IOException {
    node.sources = List.of("run", "plain");
    LoadedSlot slot = node.script("echo ran");
    assertThat(node.root.resolve("fleet/unpacked-1/plain").toFile().setExecutable(true)).isTrue();

    assertThat(node.start(slot, "").text()).contains("[program-not-started]", "publish again");
  }

  @Test
  void share_isTold_andTheOperationsMemoryIsItsLimit() throws IOException {
    String share = "echo $MYCELIUM_CPUS $MYCELIUM_MEMORY_BYTES";
    assertThat(node.run(share).text()).isEqualTo("1 67108864\n");

    node.milliCpus = 2_500;
    node.spec = new OperationSpec(null, 16 << 20, false, List.of());
    assertThat(node.run(share).text()).isEqualTo("2 16777216\n");
    assertThat(node.run("dd if=/dev/zero bs=32M | sleep 600").text())
        .contains("[memory-limit]", "the limit is 16 MiB");
  }

  @Test
  void memory_ofAnOperation_countsInTheQueue() throws IOException {
    node.spec = new OperationSpec(null, 3 * ProgramFixture.MEMORY_BYTES, false, List.of());
    ProgramFixture.Attempt first = node.run("echo up >&2; exec sleep 600").whenLogged("up");
    ProgramFixture.Attempt second = node.run("echo second");
    assertThat(second.running().awaitedBytes()).isEqualTo(node.spec.memoryBytes());
    first.running().cancel();
    assertThat(second.text()).isEqualTo("second\n");

    node.spec = new OperationSpec(null, 1L << 40, false, List.of());
    assertThat(node.run("").progress().getFirst()).contains("--memory or 'memory'", "have 320 MiB");
  }

  @Test
  void scratch_hasSourcesAndInputs_andOnlyNewOrChangedFilesAreOutputs() throws IOException {
    node.spec = new OperationSpec(null, 0, true, List.of("*", "**/*.txt"));
    LoadedSlot slot =
        node.script(
            "cat 'a book' plain; mkdir d; cp 'a book' d/b.txt; ln -s d/b.txt c; echo more >>plain; echo >$MYCELIUM_OUTPUTS/own");

    for (int round = 0; round < 2; round++) {
      ProgramFixture.Attempt attempt = node.start(slot, "");
      assertThat(attempt.text()).isEqualTo("readecho plain");
      assertThat(attempt.folders().outputFiles()).containsOnlyKeys("c", "d/b.txt", "own", "plain");
      assertThat(attempt.folders().outputs().resolve("c")).hasContent("read");
    }
  }

  @Test
  void outputs_areNotSatisfiedByAnUnchangedInputOrSource() throws IOException {
    assertThat(inScratch("", "*book").text()).contains("[invalid-result]", "'*book' matches no");
    assertThat(inScratch("", "plain").text()).contains("'plain' matches no");

    ProgramFixture.Attempt replaced = inScratch("sed -i s/r/l/ 'a book'", "*book");
    assertThat(replaced.text()).isEmpty();
    assertThat(replaced.folders().outputs().resolve("a book")).hasContent("lead");
    assertThat(replaced.folders().inputs().resolve("a book")).hasContent("read");
    assertThat(inScratch("printf 'echo plain' >plain", "plain").text()).isEmpty();
  }

  @Test
  void input_underAnotherName_isAnOutputThatSharesNothingWithIt() throws IOException {
    ProgramFixture.Attempt attempt = inScratch("mv 'a book' mine", "mine");

    assertThat(attempt.text()).isEmpty();
    Path output = attempt.folders().outputs().resolve("mine");
    assertThat(output).hasContent("read");
    assertThat(Files.isSameFile(output, attempt.folders().inputs().resolve("a book"))).isFalse();
  }

  @Test
  void outputs_followNoLinkOutOfTheirFolders() throws IOException {
    Path other = Files.createDirectories(node.root.resolve("fleet/other"));
    Files.writeString(other.resolve("key"), "of the node");

    for (String links : List.of("ln -s %s/key x", "ln -s %s d; ln -s d/key x", "ln -s x x # %s")) {
      assertThat(inScratch(links.formatted(other), "x").text()).contains("'x' is neither");
    }
    assertThat(
            inScratch("mkdir d; echo >d/x; ln -s %s $MYCELIUM_OUTPUTS/d".formatted(other), "d")
                .text())
        .contains("[invalid-result]");
    assertThat(other.resolve("x")).doesNotExist();
  }

  @Test
  void outputs_withoutScratch_mustEachMatchInTheOutputFolder() throws IOException {
    node.spec = new OperationSpec(null, 0, false, List.of("*.a", "*.b"));

    assertThat(node.run("cd $MYCELIUM_OUTPUTS; touch 1.a").text()).contains("'*.b' matches no");
    assertThat(node.run("cd $MYCELIUM_OUTPUTS; touch 1.a 1.b").text()).isEmpty();
  }

  @Test
  void failure_inScratch_keepsItsReasonAndWhatItWrote() throws IOException {
    ProgramFixture.Attempt attempt = inScratch("echo >x.log; exit 3", "*.log", "*.bam");

    assertThat(attempt.text()).contains("exited with status 3");
    assertThat(attempt.folders().outputFiles()).containsOnlyKeys("x.log");
  }

  @Test
  void input_withTheNameOfASource_isRefused() throws IOException {
    for (String name : List.of("plain", "plain/x")) {
      node.inputName = name;
      node.sources = null;
      assertThat(inScratch("").text()).contains("[program-not-started]", "the input '" + name);
      node.sources = List.of("run");
      assertThat(inScratch("cat " + name).text()).isEqualTo("read");
    }
  }

  @Test
  void scratch_countsTowardsTheDiskLimit_andItsOpenFilesAreAwaited() throws IOException {
    assertThat(inScratch("head -c 9000000 /dev/zero >x; sleep 600").text()).contains("disk-limit");
    assertThat(inScratch("mkfifo p; cat <>p >x 2>&1 &", "x").text()).startsWith("failed");
  }

  @Test
  void sources_areListedAtTheLoad() throws IOException {
    node.sources = List.of("run", "lib");
    Path lib = Files.createDirectories(node.root.resolve("fleet/unpacked-1/lib"));
    Files.writeString(lib.resolve("a.py"), "");
    LoadedSlot slot = node.script("ls lib");
    assertThat(lib.toFile().setWritable(true)).isTrue();
    Files.writeString(Files.createDirectory(lib.resolve("__pycache__")).resolve("a.pyc"), "");

    assertThat(node.start(slot, "").text()).isEqualTo("a.py\n");
  }

  @Test
  void copiesOfInputs_countTowardsTheDiskLimit_beforeTheyAreMade() throws IOException {
    node.inputText = "x".repeat(3 << 20);
    String links = "echo >log; ln -s 'a book' x1; ln -s 'a book' x2; ";
    assertThat(inScratch(links, "x*").text()).isEmpty();

    for (int status : List.of(0, 3)) {
      ProgramFixture.Attempt attempt =
          inScratch(links + "ln -s x1 x3; exit " + status, "x*", "log");
      assertThat(attempt.text()).contains(status == 0 ? "[disk-limit]" : "status 3");
      assertThat(attempt.folders().outputFiles()).containsOnlyKeys("log");
      assertThat(attempt.folders().root().resolve("work/x1")).isSymbolicLink();
    }
  }

  @Test
  void helper_withAFileThatIsNoOutput_neitherFailsNorHoldsTheTask() throws IOException {
    assertThat(inScratch("echo >x; mkfifo p; cat <>p >log 2>&1 &", "x").text()).isEmpty();
    assertThat(inScratch("echo >x; while sleep 0.2; do echo; done >log 2>&1 &", "x").text())
        .isEmpty();
  }
}
