package io.mycelium.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.api.ComponentId;
import io.mycelium.cli.keys.PrivateKeys;
import io.mycelium.distribution.release.Release;
import io.mycelium.distribution.source.StatementFile;
import io.mycelium.distribution.trust.KeyFiles;
import io.mycelium.distribution.trust.KeyId;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** The commands with {@code --to}, on a machine without a fleet. */
final class PublishToFolderTest {
  private static final String TO = " --to @site --data @no-fleet";

  @TempDir private Path temp;

  @BeforeEach
  void prepare() throws IOException {
    Files.createDirectory(temp.resolve("app"));
    program("", "one");
    run(0, "keys generate @acme");
  }

  private void program(String version, String text) throws IOException {
    Files.writeString(temp.resolve("app/text"), text);
    Files.writeString(
        temp.resolve("app/component.yaml"),
        "component: app\n" + version + "\noperations:\n  main: {command: [cat, text]}\n");
  }

  /** Runs a command, in which {@code @} stands for the test's folder; returns what it printed. */
  private String run(int exitCode, String command) {
    String[] words =
        Stream.of(command.split(" "))
            .map(word -> word.replace("@", temp + "/"))
            .toArray(String[]::new);
    StringWriter said = new StringWriter();
    CommandLine line = RootCommand.commandLineFor(new PrivateKeys(_ -> null, _ -> null), words);
    line.setOut(new PrintWriter(said, true));
    line.setErr(new PrintWriter(said, true));
    assertThat(line.execute(words)).as("%s", said).isEqualTo(exitCode);
    assertThat(temp.resolve("no-fleet")).doesNotExist();
    return said.toString();
  }

  private KeyId root() throws IOException {
    return KeyFiles.readPublic(temp.resolve("acme.pub")).id();
  }

  private List<Release> releases() throws IOException {
    return StatementFile.read(temp.resolve("site/releases.log"), root())
        .releases(new ComponentId("app"));
  }

  @Test
  void publishYankAndRevoke_needOnlyAKey() throws IOException {
    String publish = "publish @app --key @acme.key" + TO;
    assertThat(run(0, publish)).contains("is published", root().hex());
    assertThat(run(0, publish)).contains("is published already");
    program("", "two");
    run(0, publish);
    program("version: 2.0.0", "three");
    run(0, "bundle create @app --key @acme.key -o @app.bundle");
    run(0, "release publish @app.bundle --key @acme.key" + TO);

    String yank = "release yank app " + releases().getFirst().version();
    assertThat(run(0, yank + " --reason old --key @acme.key" + TO))
        .contains("is yanked", "leases", "Reason: old")
        .doesNotContain("task");
    run(0, "release revoke app 2.0.0 --reason bad --key @acme.key" + TO);

    assertThat(releases()).extracting(Release::isUsable).containsExactly(false, true, false);
    assertThat(releases()).extracting(Release::isRevoked).containsExactly(false, false, true);
    assertThat(temp.resolve("site/app-2.0.0.bundle"))
        .hasSameBinaryContentAs(temp.resolve("app.bundle"));
  }

  /** Publishes with the first key, and replaces it by the key {@code root}; returns the draft. */
  private String publishAndRotate() {
    run(0, "publish @app --key @acme.key" + TO);
    run(0, "keys generate @root");
    String draft = run(0, "keys rotate @root.pub --draft @draft" + TO);
    run(0, "keys sign @draft --key @acme.key --yes");
    run(0, "keys sign @draft --key @root.key --yes");
    run(0, "keys submit @draft" + TO);
    return draft;
  }

  @Test
  void rotation_endsTheFirstKeysRights_untilTheNewRootDelegatesToIt() throws IOException {
    String draft = publishAndRotate();
    program("", "two");

    assertThat(run(1, "publish @app --key @acme.key" + TO)).contains("release delegate");
    run(
        1,
        "release yank app %s --reason x --key @acme.key".formatted(releases().getFirst().version())
            + TO);
    assertThat(draft).contains("may no longer publish");

    run(0, "release delegate * @acme.pub --key @root.key" + TO);
    run(0, "publish @app --key @acme.key" + TO);
    assertThat(releases()).extracting(Release::isUsable).containsExactly(true, true);
  }

  @Test
  void root_canBeReplaced_andThenRevokesTheFirstKey() throws IOException {
    publishAndRotate();
    run(0, "keys generate @ada");

    run(0, "release delegate app @ada.pub --key @root.key" + TO);
    run(0, "publish @app --key @ada.key" + TO);
    run(0, "keys revoke @acme.pub --reason stolen --key @root.key" + TO);

    assertThat(releases()).extracting(Release::isUsable).containsExactly(false, true);
  }

  @Test
  void badInput_namesTheRemedy_andWritesNothing() {
    assertThat(run(1, "publish @app" + TO)).contains("--key FILE", "keys generate");
    assertThat(run(1, "publish @app --key @acme.key --to https://127.0.0.1/a"))
        .contains("oci://", "a folder that a web server serves");
    assertThat(run(1, "publish @app --key @acme.key --to oci://127.0.0.1"))
        .contains("names no repository");
    assertThat(run(1, "publish @app --key @acme.key --to @app/site")).contains("outside it");
    assertThat(run(1, "release yank app 1.0.0 --reason x --key @acme.key" + TO))
        .contains("has no releases.log");
    assertThat(temp.resolve("site")).doesNotExist();
  }
}
