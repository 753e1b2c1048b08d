package io.mycelium.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.audit.replay.Sboms;
import io.mycelium.cli.base.RegistryOptions;
import io.mycelium.cli.bundle.ProgramFolder;
import io.mycelium.cli.client.FleetOptions;
import io.mycelium.cli.image.ImageReleases;
import io.mycelium.distribution.bundle.PreparedBundle;
import io.mycelium.distribution.release.ReleaseStatement;
import io.mycelium.distribution.trust.SigningKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Counts the builds of a lock with micromamba, by the runs of its post-link script. */
@Tag("images")
final class CondaBuildsTest {
  private static final String PACKAGE =
      """
      mkdir -p a/bin a/info a/etc/conda/activate.d noarch
      echo "echo >>$PWD/builds; wc -l <$PWD/builds >\\$PREFIX/build" >a/bin/.$1-post-link.sh
      echo 'export BUILD=$(cat /opt/env/build)' >a/etc/conda/activate.d/a.sh
      (cd a; find bin etc -type f) >a/info/files
      printf '{"name":"%s","version":"1","build":"0","build_number":0}' $1 >a/info/index.json
      tar -cf - -C a info bin etc | busybox bzip2 >noarch/$1-1-0.tar.bz2
      printf '@EXPLICIT\\nfile://%s\\n' $PWD/noarch/$1-1-0.tar.bz2 | tee a.lock >b.lock
      """;

  private final Path temp;
  private final ScriptedReleases releases;
  private final SigningKey key;
  @AutoClose private final ScriptedNode node;
  private int published;

  CondaBuildsTest(@TempDir Path temp) throws Exception {
    this.temp = temp;
    this.releases = new ScriptedReleases(temp.resolve("fleet"));
    this.node = new ScriptedNode(temp.resolve("fleet"), (_, query) -> releases.page(query));
    this.key = releases.newKey();
    // Micromamba caches a package by its name.
    pack(PACKAGE, "" + temp.getFileName());
    try (ProgramFolder tools = read("image-tools", "")) {
      releases.publish(tools.bundle(), key);
    }
  }

  @Test
  void lock_isBuiltOnce_forAllComponentsOfAKey_andActivatedUnlessDeclined() throws IOException {
    assertThat(publish("one", "conda: ../a.lock\nactivate: false", key, false))
        .doesNotContainKey("BUILD");
    for (String name : new String[] {"two", "two", "one"}) {
      assertThat(publish(name, "conda: ../b.lock", key, false)).containsEntry("BUILD", "1");
    }
    assertThat(publish("two", "conda: ../b.lock\nactivate: false", key, false))
        .doesNotContainKey("BUILD");
    assertThat(published).isEqualTo(4);
    assertThat(temp.resolve("builds")).content().hasLineCount(1);

    assertThat(publish("other", "conda: ../a.lock\nactivate: true", releases.newKey(), false))
        .containsEntry("BUILD", "2");
    assertThat(publish("less", "conda: ../a.lock\nactivate: true\nskip-post-link: [b]", key, false))
        .containsEntry("BUILD", "3");
  }

  @Test
  void build_ofAnOlderVersion_orThatIsWithdrawnUnderAnyName_isNotCopied() throws IOException {
    String fields = "conda: ../a.lock\nactivate: true";
    assertThat(publish("old", fields, key, true)).containsEntry("BUILD", "1");
    assertThat(publish("one", fields, key, false)).containsEntry("BUILD", "2");
    assertThat(publish("two", fields, key, false)).containsEntry("BUILD", "2");
    releases.say(
        new ReleaseStatement.Yank(new ComponentId("one.conda"), Version.parse("0.1.2"), "bad"));
    assertThat(publish("three", fields, key, false)).containsEntry("BUILD", "3");
  }

  @Test
  void preLinkScript_isRefused_untilItsPackageIsSkipped() throws Exception {
    String name = temp.getFileName() + "x";
    pack(PACKAGE.replace("post-link", "pre-link"), name);

    assertThatThrownBy(() -> publish("one", "conda: ../a.lock", key, false))
        .hasMessageContainingAll("pre-link", "'skip-post-link: [%s]'".formatted(name));
    assertThat(publish("one", "conda: ../a.lock\nskip-post-link: [%s]".formatted(name), key, false))
        .containsKey("CONDA_PREFIX");
  }

  @Test
  void variablesOfTheEnvironmentFile_areRefused_untilEnvHasThem() throws IOException {
    Files.writeString(
        temp.resolve("noarch/repodata.json"),
        """
        {"packages": {"a-1-0.tar.bz2": {"name": "a", "version": "1", "build": "0",
          "build_number": 0, "subdir": "noarch", "md5": "%032d", "depends": []}}}"""
            .formatted(1));
    Files.writeString(
        temp.resolve("a.yml"),
        "channels: ['file://%s', nodefaults]\ndependencies: [a]\n'variables':\n  A: 1\n  B: 2\n"
            .formatted(temp));

    assertThatThrownBy(() -> read("one", "conda: ../a.yml\nenv: {A: 1}"))
        .hasMessageContainingAll("a.yml, line 5", "variables.B", "'env'", "'activate: false'");
    read("one", "conda: ../a.yml\nenv: {A: 1, B: 2}").close();
    read("one", "conda: ../a.yml\nactivate: false").close();
  }

  private void pack(String script, String name) throws IOException, InterruptedException {
    ProcessBuilder pack = new ProcessBuilder("sh", "-ec", script, "sh", name);
    assertThat(pack.directory(temp.toFile()).inheritIO().start().waitFor()).isZero();
  }

  /** Returns the program's variables. An older version wrote no record of its search. */
  private Map<String, String> publish(String name, String fields, SigningKey by, boolean older)
      throws IOException {
    FleetOptions fleet =
        CommandLine.populateCommand(new FleetOptions(), node.options().split(" ", -1));
    try (ProgramFolder program = read(name, fields)) {
      PreparedBundle attached =
          new ImageReleases(fleet, by.id(), _ -> false, _ -> {}, _ -> {})
              .attach(
                  program.bundle(),
                  program.images(),
                  image -> {
                    Map<String, Path> files = new TreeMap<>(image.files());
                    files.keySet().removeIf(is -> older && is.startsWith(Sboms.SEARCHED_FOLDER));
                    return releases.publish(
                        new PreparedBundle(image.declaration(), files)
                            .withVersion(Version.parse("0.1." + ++published)),
                        by);
                  });
      return Objects.requireNonNull(attached.declaration().extras().program()).env();
    }
  }

  private ProgramFolder read(String name, String fields) throws IOException {
    Path folder = Files.createDirectories(temp.resolve(name));
    Files.writeString(
        folder.resolve("component.yaml"),
        "component: %s\noperations: {main: {command: [sh]}}\n%s".formatted(name, fields));
    return ProgramFolder.read(
        folder, null, new ProgramFolder.ImageAccess(new RegistryOptions(), _ -> {}));
  }
}
