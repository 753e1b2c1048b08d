package io.mycelium.testbed.authoring;

import static java.nio.file.StandardOpenOption.APPEND;
import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.testbed.Fleet;
import io.mycelium.testbed.FleetExtension;
import io.mycelium.testbed.FleetPlan;
import io.mycelium.testbed.Internals;
import io.mycelium.testbed.Verbs;
import io.mycelium.testbed.support.Shell;
import io.mycelium.testbed.support.Tutorial;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Folders become components, as their authors publish and run them. */
@Tag("programs")
final class PublishEndToEnd {
  @RegisterExtension
  static final FleetExtension FLEET = FleetExtension.of(FleetPlan.aFleet().withNodes(2));

  private final Fleet fleet = FLEET.fleet();
  private final Verbs verbs = fleet.verbs();

  private Path program(String name, String command) throws IOException {
    Path folder = Files.createDirectories(fleet.work().resolve(name));
    Files.writeString(
        folder.resolve("component.yaml"),
        "component: %s\noperations:\n  main:\n    command: %s\n".formatted(name, command));
    return folder;
  }

  @Test
  void readme_runsAScriptInFiveCommands() throws Exception {
    Path readme = fleet.projectHome().resolve("README.md");
    List<Tutorial.Block> blocks =
        Tutorial.read(readme).blocks().stream()
            .dropWhile(block -> !block.text().contains("mycelium up"))
            .toList();
    Path author = Files.createDirectories(fleet.work().resolve("author"));

    Files.copy(readme, author.resolve("README.md"));
    Shell.program(
        author.resolve("mycelium"),
        "MYCELIUM_DATA=%s MYCELIUM_SKIP_BUILD=1 exec %s \"$@\""
            .formatted(author.resolve("fleet"), Internals.launcher(verbs)));
    Shell shell = new Shell(author, author, author);

    try {
      Shell.Ended ended = shell.run(blocks.getFirst().text());

      assertThat(blocks.getFirst().text().lines()).hasSizeLessThanOrEqualTo(5);
      assertThat(ended.code()).as(ended.output()).isZero();
      assertThat(Tutorial.missing(blocks.get(1).text(), ended.output()))
          .as(ended.output())
          .isEmpty();
      assertThat(ended.output())
          .contains("has %d lines".formatted(Files.readAllLines(readme).size()));
    } finally {
      shell.run("./mycelium down");
    }
  }

  @Test
  void fleetWithoutBubblewrap_besideAnotherContext_takesProgramsOnceItIsInstalled()
      throws Exception {
    Path folder = program("open", "[pwd]");
    String warning = "no programs run on node-1:";
    String[] remedies = {"apt install bubblewrap", "mycelium.programs.sandbox = auto"};
    // The status may be 1, since another test revokes a bundle of this fleet.
    assertThat(verbs.run("status").output()).contains("2 of 2 up").doesNotContain(warning);
    Path home = Files.createDirectories(fleet.work().resolve("bare"));
    Files.writeString(
        home.resolve("token"), verbs.done("token", "create", "far", "--role", "admin"));
    Shell.program(
        home.resolve("mycelium"),
        "[ $1 = login ] || set -- \"$@\" --data fleet; PATH=%s MYCELIUM_CONFIG=%s MYCELIUM_SKIP_BUILD=1 exec %s \"$@\""
            .formatted(home.resolve("tools"), home.resolve("config"), Internals.launcher(verbs)));
    Shell shell = new Shell(home, home, home);
    shell.run("mkdir tools fleet; ln -s /usr/bin/* tools; rm tools/bwrap");
    Path settings = home.resolve("fleet/mycelium.conf");

    try {
      assertThat(shell.run("mycelium doctor").output()).contains(remedies);
      Files.writeString(settings, "mycelium.programs.sandbox = auto");
      assertThat(
              shell
                  .run(
                      "mycelium login %s --token-file token --name far; mycelium up --nodes 1 --detach"
                          .formatted(Internals.base(fleet.anyReady().api())))
                  .output())
          .contains("the current context is 'far'", "pass --data")
          .doesNotContain(warning);
      Files.delete(settings);
      assertThat(shell.run("mycelium restart --dry-run").output()).contains("checks have passed");
      assertThat(
              shell.run("mycelium publish %s; mycelium run open main".formatted(folder)).output())
          .contains("fleet/nodes/node-1/");
      assertThat(shell.run("mycelium restart").output())
          .contains("not restarted", "node-1 would stop taking programs")
          .contains(remedies);
      Files.writeString(settings, "mycelium.programs.sandbox = required");
      assertThat(shell.run("mycelium restart --dry-run").output()).contains("checks have passed");
      Files.delete(settings);

      assertThat(shell.run("mycelium down; mycelium up --detach").output())
          .contains(warning)
          .contains(remedies);
      assertThat(shell.run("mycelium status").output()).contains(warning).contains(remedies);
      assertThat(shell.run("mycelium doctor").output()).contains(remedies);
      assertThat(shell.run("mycelium run open main --id early --timeout 2").output())
          .contains(remedies);

      shell.run("ln -s /usr/bin/bwrap tools");
      assertThat(shell.run("mycelium task output early --wait --result").output())
          .contains("/mycelium/component");
      assertThat(shell.run("mycelium status").output()).doesNotContain(warning);
    } finally {
      shell.run("mycelium down");
    }
  }

  @Test
  void script_getsANewVersionOnlyWhenItChanges() throws IOException {
    Path folder = program("python", "[python3, main.py]");
    Files.writeString(folder.resolve("main.py"), "print(6 * 7)");
    assertThat(verbs.done("publish", folder.toString())).contains("python 0.1.0 is published,");
    assertThat(verbs.done("publish", folder.toString())).contains("0.1.0 is published already");
    assertThat(verbs.done("run", "python", "main")).contains("42");

    Files.writeString(folder.resolve("main.py"), "print(7 * 7)");
    assertThat(verbs.done("publish", folder.toString())).contains("python 0.1.1 is published,");
    assertThat(verbs.done("run", "python", "main")).contains("49");

    Files.writeString(folder.resolve("component.yaml"), "version: 0.1.1", APPEND);
    assertThat(verbs.refused("publish", folder.toString())).contains("raise the version");
  }

  @Test
  void projectFolder_withLibrariesAndUnicode_runsWithItsVariables() throws IOException {
    Path folder = fleet.work().resolve("project");
    verbs.done("init", folder.toString());
    program("project", "[node_modules/.bin/tool, --out=$MYCELIUM_OUTPUTS/x]");
    Files.writeString(
        folder.resolve("component.yaml"),
        "env: {DB: $MYCELIUM_STATE/db}\nunreplaced: [MYCELIUM_STATE]",
        APPEND);
    Files.writeString(folder.resolve(".env"), "A=1");
    Files.writeString(folder.resolve("données"), "first");
    Path bin = Files.createDirectories(folder.resolve("node_modules/.bin"));
    for (int i = 0; i < 5_000; i++) {
      Files.writeString(bin.resolveSibling(i + ".js"), "");
    }
    Shell.program(
        bin.resolveSibling("tool"),
        """
        [ "$1" = "--out=$MYCELIUM_OUTPUTS/x" ] && [ "$DB" = '$MYCELIUM_STATE/db' ] &&
          [ ! -e .env ] &&
          echo "$(cat données) of $(ls node_modules | wc -l)"
        """);
    Files.createSymbolicLink(bin.resolve("tool"), Path.of("../tool"));

    assertThat(verbs.done("publish", folder.toString())).contains("with 5004 files");
    assertThat(verbs.done("run", "project", "main")).contains("first of 5001");
    assertThat(verbs.done("publish", folder.toString())).contains("0.1.0 is published already");
    Files.writeString(folder.resolve("données"), "second");
    assertThat(verbs.done("publish", folder.toString())).contains("0.1.1 is published,");
    assertThat(verbs.done("run", "project", "main")).contains("second of 5001");
  }

  @Test
  void devAndBundleCreate_packAFolder_andObeyItsIgnoreFile() throws Exception {
    Path folder = program("packed", "[ls]");
    Files.writeString(folder.resolve("component.yaml"), "version: 1.0.0", APPEND);
    Files.writeString(folder.resolve("größe"), "");
    Files.writeString(folder.resolve("ignored"), "");
    Files.writeString(folder.resolve(".myceliumignore"), "ignored");
    Path output = fleet.work().resolve("packed.log");
    String key = fleet.work().resolve("packing-key").toString();
    verbs.done("keys", "generate", key);

    assertThat(verbs.start(output, "dev", folder.toString(), "--once").waitFor())
        .as(Files.readString(output))
        .isZero();

    assertThat(verbs.done("run", "packed", "main")).contains("größe").doesNotContain("ignored");
    assertThat(verbs.done("bundle", "create", folder.toString(), "--key", key + ".key"))
        .containsPattern("unpacked.paths\\W+2\\b");
  }

  @Test
  void renamedFile_makesANewVersion() throws IOException {
    Path folder = program("renamed", "[ls]");
    Path file = Files.writeString(folder.resolve("old"), "text");
    verbs.done("publish", folder.toString());

    Files.move(file, folder.resolve("new"));

    assertThat(verbs.done("publish", folder.toString())).contains("0.1.1 is published,");
  }

  @Test
  void staticBinary_runsThroughALink_fromTheBundleOfTheNodesPlatform() throws IOException {
    Path folder = program("binary", "[bin/echo, from busybox]");
    Path binary = Files.writeString(folder.resolve("busybox"), "for another processor");
    assertThat(binary.toFile().setExecutable(true)).isTrue();
    Files.createSymbolicLink(
        Files.createDirectory(folder.resolve("bin")).resolve("echo"), Path.of("../busybox"));
    verbs.done("publish", folder.toString(), "--platform", "aix-ppc64");
    assertThat(verbs.refused("run", "binary", "main")).contains("binary 0.1.0 is for aix-ppc64");

    Files.write(binary, Files.readAllBytes(Shell.onPath("busybox")));
    assertThat(
            verbs.done(
                "publish",
                folder.toString(),
                "--platform",
                "linux-" + System.getProperty("os.arch")))
        .contains("binary 0.1.0 for linux-");
    assertThat(verbs.done("run", "binary", "main")).contains("from busybox");

    Path export = fleet.work().resolve("export");
    verbs.done("release", "export", export.toString(), "binary");
    try (Stream<Path> files = Files.list(export)) {
      assertThat(files.filter(file -> file.toString().endsWith(".bundle"))).hasSize(2);
    }
    verbs.done(
        "release",
        "revoke",
        "binary",
        "0.1.0",
        "--reason",
        "a test",
        "--key",
        fleet.directory().resolve("publishing.key").toString());
    assertThat(verbs.refused("run", "binary", "main")).contains("revoked");
  }

  @Test
  void componentOfAnotherKey_isNotTakenOverByAccident() throws IOException {
    String folder = program("signed", "[echo, signed]").toString();
    String key = fleet.work().resolve("author-key").toString();
    verbs.done("keys", "generate", key);
    verbs.done("release", "delegate", "signed", key + ".pub");
    verbs.done("publish", folder, "--key", key + ".key");

    Files.writeString(Path.of(folder, "more"), "");

    assertThat(verbs.refused("publish", folder)).contains("--key", "--replace");
  }

  @Test
  void dev_publishesAProgram_andPublishFollowsIt() throws Exception {
    String folder = program("edited", "[echo, edited]").toString();

    Path output = fleet.work().resolve("dev.log");
    assertThat(verbs.start(output, "dev", folder, "--once").waitFor())
        .as(Files.readString(output))
        .isZero();
    assertThat(output).content().contains("published edited 0.1.0");
    assertThat(verbs.done("run", "edited", "main")).contains("edited");
    assertThat(verbs.done("publish", folder)).contains("edited 0.1.1 is published,");
  }
}
