package io.mycelium.runtime.exec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.mycelium.distribution.bundle.OperationSpec;
import io.mycelium.distribution.bundle.SandboxSpec;
import io.mycelium.distribution.extension.HealthCheck;
import io.mycelium.runtime.LoadException;
import io.mycelium.runtime.LoadedSlot;
import io.mycelium.runtime.confinement.Confinement;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Images and offered folders under the real bubblewrap. */
@Tag("images")
@SuppressWarnings("NullAway.Init")
final class SandboxMountsTest {
  private static final String PATH = System.getenv().getOrDefault("PATH", "");

  @TempDir private Path temporary;
  private Path folder;
  private Path tree;
  private ProgramFixture node;

  @BeforeEach
  void makeAnImage() throws IOException {
    folder = Files.createDirectory(temporary.resolve("a,b:c d"));
    tree = Files.createDirectories(folder.resolve("fleet/tree"));
    Files.writeString(folder.resolve("fleet/key"), "secret");
    Path bin = Files.createDirectory(tree.resolve("bin"));
    Files.copy(program("busybox"), bin.resolve("busybox"));
    for (String name : List.of("sh", "sleep", "grep")) {
      Files.createSymbolicLink(bin.resolve(name), Path.of("busybox"));
    }
  }

  @AfterEach
  void close() {
    node.close();
  }

  private static Path program(String name) {
    return Executables.onPath(name, PATH).findFirst().orElseThrow();
  }

  private void open(String nodePath, HostOffer... offers) {
    node =
        new ProgramFixture(
            folder, ProgramSettings.Mode.REQUIRED, nodePath, Confinement.none(""), offers);
  }

  /** A {@code PATH} with nothing but bubblewrap, behind a line of the shell. */
  private String onlyBubblewrap(String line) throws IOException {
    Path tools = Files.createDirectory(temporary.resolve("tools"));
    Path script =
        Files.writeString(
            tools.resolve("bwrap"),
            "#!/bin/sh\n" + line + "\nexec " + program("bwrap") + " \"$@\"");
    assertThat(script.toFile().setExecutable(true)).isTrue();
    return tools.toString();
  }

  private String runIn(String workdir, String script) throws IOException {
    node.sandbox = new SandboxSpec("", Map.of("run", workdir), List.of(), List.of(), null);
    return node.start(node.load("#!/bin/sh\necho healthy", "sh", "-c", script), "").text();
  }

  @Test
  void overlay_doesNotSyncTheDisk_andGivesNoCapabilityOrFileOfTheNode() throws IOException {
    open(PATH);
    var _ = node.image(tree);
    assertThat(
            runIn(
                "/",
                "grep -o volatile /proc/self/mountinfo; grep CapEff /proc/self/status; echo >/new; echo /*"))
        .isEqualTo(
            "volatile\nCapEff:\t0000000000000000\n/bin /dev /etc /mycelium /new /opt /proc /sys /tmp\n");
    assertThat(tree.resolve("new")).doesNotExist();
  }

  @Test
  void scratch_inAnImage_isWritableForItsUser_andHasOnlySourcesAndInputs() throws IOException {
    open(PATH);
    var _ = node.image(tree);
    node.sandbox = new SandboxSpec("1000:1000", Map.of(), List.of(), List.of(), null);
    node.sources = List.of("run");
    node.spec = new OperationSpec(null, 0, true, List.of("*"));

    ProgramFixture.Attempt attempt = node.run("echo *; grep read a* >x");
    assertThat(attempt.text()).isEqualTo("a book run\n");
    assertThat(attempt.folders().outputFiles()).containsOnlyKeys("x");
  }

  @Test
  void itemsInAnImage_shareASandbox_andSeeNoWriteOfTheOneBefore() throws IOException {
    Files.createSymbolicLink(tree.resolve("bin/cat"), Path.of("busybox"));
    Files.writeString(tree.resolve("old"), "old\n");
    open(PATH);
    var _ = node.image(tree);
    node.shareSandboxes();
    String look = "cat /old; echo /* /bin/* /tmp/*; busybox stat -c %a /";
    String clean = node.start(node.script("eval \"$(cat)\""), look).text();

    for (String write :
        List.of(
            "echo >/new",
            "echo new >/old",
            "busybox rm /old",
            "busybox chmod 700 /",
            "echo >/tmp/new",
            "busybox rm /bin/cat; echo 'sleep 99 &' >/bin/cat; busybox chmod +x /bin/cat")) {
      LoadedSlot slot = node.script("eval \"$(cat)\"");
      node.keepASandbox(slot, "echo $$");
      assertThat(node.start(slot, write + "; echo done").text()).as(write).isEqualTo("done\n");
      assertThat(node.start(slot, look).text()).as(write).isEqualTo(clean);
    }
    assertThat(clean).startsWith("old\n");
  }

  @Test
  void itemInAnImage_thatReplacesItsWorkingDirectory_leavesTheNextOneItsOwn() throws IOException {
    Files.createSymbolicLink(tree.resolve("bin/cat"), Path.of("busybox"));
    open(PATH);
    var _ = node.image(tree);
    node.shareSandboxes();
    node.sandbox = new SandboxSpec("", Map.of("run", "/tmp/work"), List.of(), List.of(), null);
    LoadedSlot slot = node.load("", "sh", "-c", "eval \"$(cat)\"");
    node.keepASandbox(slot, "echo $$");

    assertThat(node.start(slot, "cd /; busybox rmdir /tmp/work; busybox mkdir /tmp/work").text())
        .isEmpty();

    assertThat(node.start(slot, "echo new >file; cat file").text()).isEqualTo("new\n");
  }

  @Test
  void itemInAnImage_whoseSandboxCannotBeShared_getsItsOwn() throws IOException {
    open(onlyBubblewrap("case \"$*\" in *--mqueue*) exit 1; esac") + ":" + PATH);
    var _ = node.image(tree);
    node.shareSandboxes();

    assertThat(node.run("echo $$").text()).isEqualTo("2\n");
  }

  @Test
  void itemsWithACondaEnvironment_shareASandbox_untilItIsUnpackedAgain() throws IOException {
    Files.writeString(tree.resolve("version"), "1\n");
    open(PATH);
    var _ = node.image(tree, true);
    node.shareSandboxes();
    LoadedSlot slot = node.script("eval \"$(cat)\"");
    node.keepASandbox(slot, "test -s /opt/env/version && echo $$");

    Files.move(tree, tree.resolveSibling("unloaded"));
    Files.writeString(Files.createDirectory(tree).resolve("version"), "2\n");

    assertThat(node.start(slot, "cat /opt/env/version").text()).isEqualTo("2\n");
  }

  private String runWithVolumes(String resident, String script, String... volumes)
      throws IOException {
    node.resident = resident;
    node.sandbox = new SandboxSpec("", Map.of(), List.of(), List.of(), null, List.of(volumes));
    return node.run(script).text();
  }

  @Test
  void volume_isFilledFromTheImageOnce_andKeptForEachResident_butNotForATask() throws IOException {
    Files.writeString(Files.createDirectories(tree.resolve("data/db")).resolve("table"), "seed\n");
    Files.createSymbolicLink(tree.resolve("data/link"), Path.of("db/table"));
    open(PATH);
    var _ = node.image(tree);
    String script = "echo row >>/data/link; grep -c . /data/db/table";

    assertThat(runWithVolumes("a", script, "/data", "/data/db")).isEqualTo("2\n");
    assertThat(runWithVolumes("a", script, "/data", "/data/db")).isEqualTo("3\n");
    assertThat(runWithVolumes("b", script, "/data", "/data/db")).isEqualTo("2\n");
    assertThat(runWithVolumes("", script)).isEqualTo("2\n");
    assertThat(runWithVolumes("", script)).isEqualTo("2\n");

    assertThat(folder.resolve("fleet/data@a/data/db/table")).hasContent("seed\nrow\nrow");
    assertThat(folder.resolve("fleet/data")).isEmptyDirectory();
  }

  @Test
  void task_thatLeavesAFileInAVolume_fails_withTheRemedies() throws IOException {
    Files.writeString(Files.createDirectories(tree.resolve("srv/db")).resolve("table"), "seed\n");
    Files.createSymbolicLink(tree.resolve("data"), Path.of("srv"));
    open(PATH);
    var _ = node.image(tree);

    assertThat(runWithVolumes("", "echo row >>/data/db/table", "/data"))
        .startsWith("failed")
        .contains("volume /data", "$MYCELIUM_STATE", "'scratch-volumes: [/data]'");
    String tidy = "grep . /data/db/table >/data/x; busybox mv /data/x /x; grep . /x";
    assertThat(runWithVolumes("", tidy, "/data")).isEqualTo("seed\n");
    String link = "busybox rm -r /srv; busybox ln -s '%s' /srv".formatted(folder);
    assertThat(runWithVolumes("", link, "/data/fleet")).as("the node's files").isEmpty();
  }

  @Test
  void volume_thatIsMissingOrBehindALink_isKeptWhereTheProgramFindsIt() throws IOException {
    Files.createSymbolicLink(tree.resolve("absolute"), Path.of("/etc/../srv"));
    Files.createDirectory(tree.resolve("srv"));
    open(PATH);
    var _ = node.image(tree);

    assertThat(
            runWithVolumes(
                "a", "echo 1 >/srv/db/x; echo 2 >/tmp/log/x", "/absolute/db", "/tmp/log"))
        .isEmpty();

    assertThat(folder.resolve("fleet/data@a/absolute%2Fdb/x")).hasContent("1");
    assertThat(folder.resolve("fleet/data@a/tmp%2Flog/x")).hasContent("2");
  }

  @Test
  void volume_thatCannotBeKept_failsTheAttempt_withTheRemedy() throws IOException {
    Files.createSymbolicLink(tree.resolve("loop"), Path.of("loop"));
    open(PATH);
    var _ = node.image(tree);

    for (String volume : List.of("/loop", "/bin/busybox", "/etc", "/mycelium/state")) {
      assertThat(runWithVolumes("a", ":", volume))
          .contains(volume + " can't be kept", "scratch-volumes");
    }
    assertThat(runWithVolumes("a", "busybox head -c 5000000 /dev/zero >/data/x; sleep 20", "/data"))
        .contains("data@a holds", "mycelium.storage.components");
    node.standing = true;
    assertThat(runWithVolumes("", ":", "/data"))
        .contains("a service", "'scratch-volumes: [/data]'");
  }

  @Test
  void overlay_withoutUnshare_isThatOfBubblewrap() throws IOException {
    open(onlyBubblewrap(""));
    var _ = node.image(tree);
    assertThat(runIn("/app", "echo >new && pwd")).isEqualTo("/app\n");
  }

  @Test
  void overlay_whoseTestIsSlow_failsOnlyThisLoad() throws IOException {
    Path slow = Files.createFile(temporary.resolve("slow"));
    open(
        onlyBubblewrap(
            "case $* in *--overlay*) [ ! -e %s ] || exec sleep 60; esac".formatted(slow)));
    assertThatThrownBy(() -> node.image(tree))
        .isInstanceOfSatisfying(LoadException.class, e -> assertThat(e.passes()).isTrue());
    Files.delete(slow);
    assertThat(node.image(tree).confinement().orElseThrow()).contains("gets an overlay");
  }

  @ParameterizedTest
  @ValueSource(strings = {"/app/work", "/bin/work", "/tmp/work", "/mycelium/outputs"})
  void workdir_isCreatedForTheAttemptAlone(String workdir) throws IOException {
    open(PATH);
    var _ = node.image(tree);
    assertThat(runIn(workdir, "echo >new && pwd")).isEqualTo(workdir + "\n");
    assertThat(Path.of(tree + workdir)).doesNotExist();
  }

  @Test
  void workdir_behindALink_isNotCreatedOnTheNode() throws IOException {
    Files.createSymbolicLink(tree.resolve("out"), folder);
    open(PATH);
    var _ = node.image(tree);
    assertThat(runIn("/out/work", "pwd")).contains("failed", "/out/work");
    assertThat(folder.resolve("work")).doesNotExist();
  }

  @Test
  void workdir_thatAReadOnlyImageLacks_isTheTemporaryFolder() throws IOException {
    open(onlyBubblewrap("case $* in *--overlay*) exit 1; esac"));
    var _ = node.image(tree);
    assertThat(runIn("/app", "pwd")).isEqualTo("/tmp\n");
    assertThat(runIn("/bin", "pwd")).isEqualTo("/bin\n");
  }

  @Test
  void image_thatIsReadOnly_namesTheCause_alsoBeforeAnyImageIsLoaded() throws IOException {
    Path tools = Path.of(onlyBubblewrap("case $* in *--overlay*) exit 1; esac"));
    Path unshare = tools.resolve("unshare");
    Files.writeString(unshare, "#!/bin/sh\necho 'unshare: not permitted' >&2; exit 1");
    assertThat(unshare.toFile().setExecutable(true)).isTrue();
    open(tools + ":" + PATH);
    assertThat(overlayRemedy()).contains("(unshare: not permitted)", "mycelium restart");
    var _ = node.image(tree);
    assertThat(runIn("/", "echo >/new"))
        .contains("read-only on this node", "unshare: not permitted");
  }

  @Test
  void writableImages_areReported_andTheTestLeavesNothing() {
    open(PATH);
    assertThat(overlayRemedy()).isEmpty();
    assertThat(folder.resolve("fleet/test")).doesNotExist();
  }

  private String overlayRemedy() {
    WritableImages images = new WritableImages(node.ofNode, folder.resolve("fleet/test"));
    assertThat(images.remedy()).as("without a sandbox").isEmpty();
    assertThat(node.ofNode.remedy()).isEmpty();
    return await()
        .atMost(ProgramFixture.SOON)
        .until(images::remedy, Optional::isPresent)
        .orElseThrow();
  }

  @Test
  void image_seesTheProcessorsInSys_andNothingElse() throws IOException {
    open(PATH);
    var _ = node.image(tree);
    assertThat(
            runIn("/", "grep . /sys/devices/system/cpu/possible; echo /sys/*/*/*; ! mkdir /sys/x"))
        .isEqualTo(
            Files.readString(Path.of("/sys/devices/system/cpu/possible"))
                + "/sys/devices/system/cpu\n");
  }

  @Test
  void gnuTar_asRoot_unpacksTheFilesOfAnotherUser() throws Exception {
    Files.copy(program("tar"), tree.resolve("bin/gnutar"));
    execute(
        "sh",
        "-ec",
        "cd \"$0\"; ldd bin/gnutar | grep -o '/[^ ]*' | xargs cp -L --parents -t .;"
            + " echo text >note; tar -cf a.tar --owner=1000 --numeric-owner note",
        tree.toString());
    open(PATH);
    var _ = node.image(tree);
    assertThat(runIn("/tmp", "gnutar -xf /a.tar && grep . note")).isEqualTo("text\n");
    node.env.put("TAR_OPTIONS", "");
    assertThat(runIn("/tmp", "gnutar -xf /a.tar")).contains("only one user", "previous errors");
  }

  @Test
  void healthCommand_runsInTheComponentsFiles() throws IOException {
    open(PATH);
    var _ = node.image(tree);
    Duration time = Duration.ofSeconds(1);
    node.health = new HealthCheck(HealthCheck.Kind.COMMAND, List.of("run"), time, time, time);
    assertThat(runIn("/bin", "pwd")).isEqualTo("/bin\n");
    node.isCheck = true;
    assertThat(runIn("/bin", "pwd")).isEqualTo("healthy\n");
  }

  /** The writable folder is {@code drop}, and the other offer is {@code data}. */
  @ParameterizedTest
  @CsvSource({
    "visible, drop/inner, inside the writable",
    "data, drop/inner, through a link",
    "data, drop/link, through a link",
    "fleet/nodes, drop/inner, overlaps the fleet's directory",
    "other, beside, changed"
  })
  void writableFolder_isRefused_ifAProgramCouldRedirectAnotherPath(
      String link, String target, String outcome) throws IOException {
    Files.createDirectories(folder.resolve("drop/inner"));
    Files.createSymbolicLink(
        folder.resolve("drop/link"), Files.createDirectory(folder.resolve("beside")));
    Files.createSymbolicLink(folder.resolve(link), folder.resolve(target));
    open(PATH, offer("drop", true), offer("data", false));
    List<String> asked = link.equals("data") ? List.of("data", "drop") : List.of("drop");
    node.sandbox = new SandboxSpec("", Map.of(), asked, List.of(), null);
    assertThat(node.run("rm -r /mycelium/folders/drop/* && echo changed").text()).contains(outcome);
  }

  /** Through a mount, one of the two folders has a second path. */
  @ParameterizedTest
  @CsvSource({"data/inner, fleet/nodes", "fleet/nodes, data/inner", "., data"})
  void folder_thatReachesTheFleetThroughAMount_isRefused(String from, String to) throws Exception {
    for (String each : List.of("data/inner", "fleet/nodes")) {
      Files.createDirectories(folder.resolve(each));
    }
    open(PATH, offer("data", false));
    node.sandbox = new SandboxSpec("", Map.of(), List.of("data"), List.of(), null);
    assertThat(node.run("echo beside").text()).isEqualTo("beside\n");
    execute("mount", "--bind", folder.resolve(from).toString(), folder.resolve(to).toString());
    try {
      assertThat(node.run("echo in reach").text()).contains("overlaps the fleet's directory");
    } finally {
      execute("umount", folder.resolve(to).toString());
    }
  }

  private static void execute(String... command) throws Exception {
    assertThat(new ProcessBuilder(command).start().waitFor()).isZero();
  }

  @Test
  void writableFolder_onTheNodesPath_isRefused() throws IOException {
    Path drop = temporary.resolve("drop");
    open(
        Files.createDirectories(drop.resolve("bin")) + ":" + PATH,
        new HostOffer(HostOffer.Kind.FOLDERS, "drop", drop, true, List.of(ProgramFixture.DEMO)));
    node.sandbox = new SandboxSpec("", Map.of(), List.of("drop"), List.of(), null);
    assertThat(node.run("echo changed").text()).contains("bin/bwrap lies inside the writable");
  }

  @Test
  void variablesOfAnImage_areOnNoCommandLine() throws IOException {
    Files.writeString(
        Files.createDirectory(tree.resolve("mycelium")).resolve("env"), "WORD=not for ps\0");
    Path words = temporary.resolve("words");
    open(onlyBubblewrap("echo \"$*\" >" + words));
    var _ = node.image(tree);
    assertThat(runIn("/", "echo $WORD")).isEqualTo("not for ps\n");
    assertThat(words).content().contains("echo $WORD").doesNotContain("not for ps");
  }

  @Test
  void script_whoseInterpreterTheImageLacks_failsWithThatHint() throws IOException {
    open(PATH);
    var _ = node.image(tree);
    assertThat(node.start(node.load("#!/bin/bash\n", "run"), "").text())
        .contains("status 127", "the interpreter in its first line");
  }

  @Test
  void program_withTheNetwork_isNoUnpacker() throws IOException {
    open(PATH);
    node.network = true;
    var _ = node.script("true");
    assertThatThrownBy(() -> node.unpacker()).hasMessageContaining("may not unpack");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void folder_withSamePath_isAlsoAtItsPath_andWritableOnlyIfOffered(boolean inImage)
      throws IOException {
    Path top = temporary.resolve("a share");
    Path inner = Files.createDirectories(top.resolve("data/out"));
    Files.writeString(top.resolve("data/in"), "read");
    Path plain = Files.createDirectory(top.resolve("plain"));
    open(
        PATH,
        atSamePath("out", inner, true),
        atSamePath("data", top.resolve("data"), false),
        new HostOffer(HostOffer.Kind.FOLDERS, "plain", plain, true, List.of(ProgramFixture.DEMO)));
    if (inImage) {
      var _ = node.image(tree);
    }
    node.sandbox = new SandboxSpec("", Map.of(), List.of("out", "plain", "data"), List.of(), null);

    String script =
        "cd '%s'; echo *; grep . data/in >data/out/a; echo >data/b; grep . /mycelium/folders/out/a"
            .formatted(top);
    assertThat(node.run(script).text()).isEqualTo("data\nread\n");
    assertThat(inner.resolve("a")).hasContent("read");
    assertThat(inner.resolveSibling("b")).doesNotExist();
  }

  @Test
  void samePath_throughALinkOfTheImage_isRefused() throws IOException {
    Path data = Path.of("/var/lib");
    Files.createSymbolicLink(tree.resolve("var"), Path.of("bin"));
    open(PATH, atSamePath("data", data, false));
    var _ = node.image(tree);
    node.sandbox = new SandboxSpec("", Map.of(), List.of("data"), List.of(), null);
    assertThat(node.run("echo started").text()).contains("folders.data can't be at /var/lib");
  }

  private static HostOffer atSamePath(String name, Path path, boolean writable) {
    return new HostOffer(
        HostOffer.Kind.FOLDERS,
        name,
        path,
        writable,
        List.of(ProgramFixture.DEMO),
        HostOffer.Driver.NONE,
        false,
        true);
  }

  private HostOffer offer(String name, boolean writable) {
    return new HostOffer(
        HostOffer.Kind.FOLDERS, name, folder.resolve(name), writable, List.of(ProgramFixture.DEMO));
  }
}
