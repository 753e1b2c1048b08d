package io.mycelium.runtime.exec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.LONG;
import static org.awaitility.Awaitility.await;

import io.mycelium.runtime.AttemptUsage;
import io.mycelium.runtime.LoadedSlot;
import io.mycelium.runtime.confinement.Confinement;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Items that follow each other in a sandbox stay apart. The input of each is its script. */
@Tag("long-work")
final class SharedSandboxTest {
  private static final boolean IS_X86 = System.getProperty("os.arch").equals("amd64");

  /** Prints all that an earlier item could have changed. */
  private static final String LOOK =
      """
      cd /tmp; ls -A . /dev/shm $MYCELIUM_INPUTS; touch new; stat -c %%a . new /dev/shm
      echo "$LEFT"; ulimit -f; nice; grep Cpus_allowed: /proc/self/status; ls /proc/self/fd
      cat /proc/sysvipc/* /proc/sys/kernel/shmmni /proc/self/oom_score_adj /proc/net/tcp
      unshare -Urpf --mount-proc true; echo $?; grep -ls 'slee[p]' /proc/[0-9]*/comm
      %s
      """
          .formatted(
              perl(
                  "print syscall(%d, $n='left', 0), syscall(%d, $d='.', 0, 0), syscall(%d, 10, -4, $t='user', $n, 0)",
                  240, 180, 194, 11, 250, 219));

  private final Path root;
  private final ProgramFixture node;
  private final LoadedSlot slot;

  SharedSandboxTest(@TempDir Path root) throws IOException {
    this.root = root;
    this.node = new ProgramFixture(root, ProgramSettings.Mode.REQUIRED);
    this.slot = node.script("eval \"$(cat)\"");
  }

  @AfterEach
  void leavesNoProcess() {
    node.close();
    assertThat(node.living()).isEmpty();
    assertThat(root.resolve("fleet").toFile().list()).noneMatch(name -> name.startsWith("."));
  }

  /** A command that makes system calls, each given by its numbers on x86-64 and on ARM. */
  private static String perl(String code, int... numbers) {
    Object[] own = new Object[numbers.length / 2];
    for (int i = 0; i < own.length; i++) {
      own[i] = numbers[2 * i + (IS_X86 ? 0 : 1)];
    }
    return "perl -e '%s'".formatted(code.formatted(own).replace('\'', '"'));
  }

  static Stream<String> traces() {
    return Stream.of(
        "mkdir -p /tmp/a/b /dev/shm/c; touch /tmp/a/b/c /tmp/.d; chmod 0 /tmp/a; export LEFT=1",
        "chmod 1700 /tmp",
        "sleep 0.2 &",
        "ipcmk -M 10",
        "ipcmk -Q",
        "ipcmk -S 1",
        "echo 7 >/proc/sys/kernel/shmmni || true",
        "prlimit --pid 1 --fsize=512",
        "renice -n 19 -p 1",
        "taskset -p 1 1",
        "echo 999 >/proc/1/oom_score_adj || true",
        "chmod 0 /proc/self/fd/1",
        // A message queue, a key of the user, an extended attribute, and a default ACL.
        perl("syscall(%d, $n='left', 66, 0600, 0) >= 0 or die", 240, 180),
        perl("syscall(%d, $t='user', $n='left', $v='v', 1, -4) >= 0 or die", 248, 217),
        perl("syscall(%d, $d='/tmp', $n='user.left', $v='v', 1, 0)", 188, 5),
        perl(
            "syscall(%d, $d='/tmp', $n='system.posix_acl_default', $v=pack('L(SSl)*', 2, map {$_, 4, -1} 1, 4, 32), 28, 0)",
            188, 5),
        perl(
            "socket(S, 2, 1, 0); socket(C, 2, 1, 0); bind(S, $a=pack('SnNx8', 2, 9000, 0x7f000001)); listen(S, 1); connect(C, $a) or die; accept(A, S)"));
  }

  @ParameterizedTest
  @MethodSource("traces")
  void itemOfAJob_seesNoTraceOfTheOneBefore(String trace) throws IOException {
    String alone = run(LOOK);
    node.shareSandboxes();

    assertThat(run(trace)).doesNotStartWith("failed");

    assertThat(run(LOOK)).isEqualTo(alone);
  }

  @Test
  void item_reachesNeitherThePipesNorTheMemoryOfProcessOne() throws IOException {
    node.shareSandboxes();

    String seen =
        run(
            """
            for way in /proc/1/fd/0 /proc/1/fd/4 /proc/1/mem /proc/1/environ /proc/self/fd/4; do
              if (true <$way) || (true >>$way); then echo $way; fi
            done 2>/dev/null; ls -A $MYCELIUM_SECRETS""");

    // Only an item in a shared sandbox has its input among the secrets.
    assertThat(seen).isEqualTo(".input\n.settings.json\n");
  }

  @Test
  void items_keepTheirOwnFiles_andFailAlone() throws IOException {
    node.shareSandboxes();
    node.keepASandbox(slot, "echo $$");
    String copy =
        "cd $MYCELIUM_OUTPUTS; ls -A; cp -r $MYCELIUM_INPUTS/* .; echo $MYCELIUM_TASK >&2";

    node.inputName = "folder/first";
    ProgramFixture.Attempt first = node.start(slot, copy + "; exit 3");
    assertThat(first.text()).endsWith("status 3: t");
    node.inputName = "second";
    node.task = "next";
    ProgramFixture.Attempt second = node.start(slot, copy);

    assertThat(second.text()).isEmpty();
    assertThat(second.log()).containsExactly("next");
    assertThat(first.folders().outputFiles()).containsOnlyKeys("folder/first");
    assertThat(second.folders().outputFiles()).containsOnlyKeys("second");
    assertThat(first.folders().inputs().resolve("folder/first")).hasContent("read");
    assertThat(second.folders().inputs().resolve("second")).hasContent("read");
  }

  @Test
  void sandbox_isKeptOnlyForShortItemsOfOneJobAndSubmitter_andEndsWhenIdle() throws IOException {
    node.shareSandboxes();
    node.provedShort = false;
    node.keepASandbox(slot, "echo $$");

    node.submitter = "another";
    assertThat(run("echo $$")).isEqualTo("2\n");
    node.submitter = "";
    for (String other : List.of("", "", "job.other")) {
      node.job = other;
      assertThat(run("echo $$")).isEqualTo("2\n");
    }
    await().atMost(ProgramFixture.SOON).until(() -> node.living().isEmpty());
  }

  @Test
  void stateFolder_thatWasDeletedBetweenTwoItems_takesTheWritesOfTheNext() throws IOException {
    node.shareSandboxes();
    node.keepASandbox(slot, "echo $$");
    Files.delete(root.resolve("fleet/data"));

    assertThat(run("echo kept >$MYCELIUM_STATE/file")).isEmpty();

    assertThat(root.resolve("fleet/data/file")).hasContent("kept");
  }

  @Test
  void item_onANodeWithControlGroups_hasAGroupOfItsOwn() throws IOException {
    Groups groups = new Groups();
    try (ProgramFixture limited =
        new ProgramFixture(
            root.resolve("limited"),
            ProgramSettings.Mode.REQUIRED,
            System.getenv("PATH"),
            groups)) {
      limited.shareSandboxes();
      limited.keepASandbox(limited.script("echo $$"), "");
    }

    // A closed group kills its processes, so process 1 must have left it before.
    assertThat(String.join(" ", groups.calls))
        .matches(".*hold-(\\S+)-of-(\\d+) hold-(\\S+)-of-\\2 close-\\1 close-\\3");
  }

  /** Notes the moves of processes, since the tests' machine may delegate no control groups. */
  private static final class Groups implements Confinement {
    final List<String> calls = new CopyOnWriteArrayList<>();

    @Override
    public Held hold(String name, long pid, Limits limits) {
      calls.add("hold-" + name + "-of-" + pid);
      return new Held() {
        @Override
        public void kill() {
          calls.add("kill-" + name);
        }

        @Override
        public void close() {
          calls.add("close-" + name);
        }
      };
    }

    @Override
    public Confinement within(String name, Limits together) {
      return this;
    }

    @Override
    public void endLeftovers(String names, List<String> spared) {
      calls.add("end-" + names);
    }

    @Override
    public boolean hasLimits() {
      return true;
    }

    @Override
    public String describe() {
      return "noted by a test";
    }
  }

  @Test
  void sandbox_fromWhichASocketCouldPassDescriptors_isNotKept() throws IOException {
    node.shareSandboxes();
    node.network = true;
    assertThat(node.run("echo $$").text()).isEqualTo("2\n");

    node.keepASandbox(slot, "echo $$");
    assertThat(run("touch $MYCELIUM_STATE/socket")).isEmpty();
    node.provedShort = false;

    await().atMost(ProgramFixture.SOON).until(() -> run("echo $$").equals("2\n"));
  }

  @Test
  void items_onAMachineWithoutSharedSandboxes_eachHaveTheirOwn() throws IOException {
    Path bin = Files.createDirectory(root.resolve("bin"));
    Path real = Executables.onPath("bwrap", System.getenv("PATH")).findFirst().orElseThrow();
    Path bwrap =
        Files.writeString(
            bin.resolve("bwrap"),
            "#!/bin/sh\ncase \"$*\" in *--mqueue*) exit 1; esac; exec '%s' \"$@\"\n"
                .formatted(real));
    assertThat(bwrap.toFile().setExecutable(true)).isTrue();

    try (ProgramFixture other =
        new ProgramFixture(
            root.resolve("other"),
            ProgramSettings.Mode.REQUIRED,
            bin.toString(),
            Confinement.none(""))) {
      other.shareSandboxes();
      assertThat(other.run("echo $$; ls -A $MYCELIUM_SECRETS").text())
          .isEqualTo("2\n.settings.json\n");
      assertThat(other.run("echo $$").text()).isEqualTo("2\n");
    }
  }

  @Test
  void item_inAScratchFolder_sharesASandboxUnlessAnExecutableIsCopied() throws IOException {
    node.shareSandboxes();
    node.spec = SupervisedPrograms.SCRATCH;

    node.keepASandbox(node.script("test ! -e left && touch left && echo $$"), "");

    assertThat(node.start(node.load("#!/bin/sh\necho $$ | tee pid", "./run"), "").text())
        .isEqualTo("2\n");
  }

  @Test
  void item_withALargeInput_hasASandboxOfItsOwn() throws IOException {
    node.shareSandboxes();
    node.inputText = "x".repeat((1 << 20) + 1);

    ProgramFixture.Attempt item = node.start(slot, "echo $$");

    assertThat(item.text()).isEqualTo("2\n");
  }

  @Test
  void longItem_isChargedOnlyItsOwnProcessorTime() throws IOException {
    node.shareSandboxes();
    node.keepASandbox(slot, "echo $$");
    String work = "i=0; while [ $((i += 1)) -lt 10000 ]; do :; done";
    for (int i = 0; i < 20; i++) {
      assertThat(run(work)).isEmpty();
    }

    ProgramFixture.Attempt idle = node.start(slot, "exec sleep 0.5");

    assertThat(idle.result().usage()).extracting(AttemptUsage::processorMs, LONG).isLessThan(50);
  }

  private String run(String script) throws IOException {
    return node.start(slot, script).text();
  }
}
