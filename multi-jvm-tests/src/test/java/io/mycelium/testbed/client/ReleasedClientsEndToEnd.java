package io.mycelium.testbed.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.testbed.Fleet;
import io.mycelium.testbed.FleetExtension;
import io.mycelium.testbed.FleetPlan;
import io.mycelium.testbed.TestJson;
import io.mycelium.testbed.support.Guide;
import io.mycelium.testbed.support.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * The command line and the Python client of the last release run that release's guides and tests
 * against a fleet of today's version.
 */
@Tag("upgrade")
final class ReleasedClientsEndToEnd {
  static final String RELEASE_COMMIT = "83f691abd";
  private static final String RELEASE_VERSION = "0.4.0";

  @RegisterExtension
  static final FleetExtension FLEET =
      FleetExtension.of(
          FleetPlan.aFleet()
              .withNodes(1)
              .withSetting("mycelium.api.host", "localhost")
              .withSetting("mycelium.api.port", "0"));

  private final Fleet fleet = FLEET.fleet();

  @BeforeAll
  static void installTheRelease() throws IOException, InterruptedException {
    Fleet fleet = FLEET.fleet();
    Path programs = Files.createDirectories(fleet.work().resolve("programs"));
    run(
        """
        ln -s "$('%1$s/compatibility/build-release' %2$s)" installed
        mkdir released
        git -C '%1$s' archive %2$s docs/operating clients/python 'compatibility/*/api/python.txt' | tar -x -C released
        """
            .formatted(fleet.projectHome(), RELEASE_COMMIT));
    // The release's command line refuses a newer fleet's directory, so it logs in and names keys.
    String config = "MYCELIUM_CONFIG='%s/config'".formatted(fleet.work());
    Shell.program(
        programs.resolve("mycelium"),
        """
        case "$1" in
          publish) set -- "$@" --key '%2$s/author.key' ;;
          release) set -- "$@" --key '%3$s/root.key' ;;
        esac
        MYCELIUM_SKIP_BUILD=1 %1$s exec '%2$s/installed/mycelium' "$@"
        """
            .formatted(config, fleet.work(), fleet.directory()));
    Shell.program(
        programs.resolve("python3"),
        "exec env -i PATH=\"$PATH\" HOME=\"$WORK\" %s PYTHONPATH='%s/released/clients/python/src' /usr/bin/python3 -B \"$@\""
            .formatted(config, fleet.work()));
    assertThat(run("mycelium --version")).contains(RELEASE_VERSION);
    logIn("config", "admin", fleet.verbs().done("token", "create", "admin", "--role", "admin"));
    run(
        """
        mycelium release install-bundled pipelines
        mycelium keys generate author
        for name in line-count excerpt books probe; do mycelium release delegate $name author.pub; done
        """);
  }

  private static void logIn(String config, String name, String token)
      throws IOException, InterruptedException {
    Fleet fleet = FLEET.fleet();
    String address =
        TestJson.parse(fleet.verbs().done("describe", "node", "node-1", "-o", "json"))
            .at("/facts/address")
            .asText();
    Files.writeString(fleet.work().resolve(name + ".token"), token);
    run(
        """
        MYCELIUM_CONFIG="$WORK/%1$s" MYCELIUM_SKIP_BUILD=1 installed/mycelium login '%2$s' \
          --name %3$s --token-file %3$s.token --ca-file '%4$s/authority/authority.crt'
        """
            .formatted(config, address, name, fleet.directory()));
  }

  @Test
  void guidesOfTheRelease_doWhatTheySay() throws IOException, InterruptedException {
    follow("jobs");
    follow("pipelines");
    // The Python guide continues that of pipelines.
    run("mkdir python && cp pipelines/stats.yaml python");
    follow("python");

    assertThat(run("mycelium status && mycelium audit verify")).contains("intact");
  }

  @Test
  void testsOfTheReleasedPythonClient_pass() throws IOException, InterruptedException {
    run("mycelium publish released/clients/python/tests/probe && cp -R config both");
    logIn(
        "both",
        "limited",
        run("mycelium token create limited --role operator --components probe 2>token.log"));

    String output =
        run(
            """
            reused="$(mycelium run probe echo a=é a1=2 --reuse -o json | grep -oE 'step\\.\\w+\\.1' | sed -n 1p)"
            TEST_FLEET='%s' TEST_CONFIG="$WORK/both" TEST_REUSED_TASK="$reused" \
            PYTHONPATH=released/clients/python/src \
            /usr/bin/python3 -B -W error -m unittest discover -v -s released/clients/python/tests
            """
                .formatted(fleet.directory()));

    assertThat(output).containsPattern("Ran [1-9]").endsWith("\nOK\n");
  }

  private void follow(String guide) throws IOException, InterruptedException {
    Guide.run(
        fleet.work().resolve("released/docs/operating/" + guide + ".md"),
        shellIn(Files.createDirectories(fleet.work().resolve(guide))));
  }

  private static Shell shellIn(Path folder) {
    return new Shell(folder, FLEET.fleet().work().resolve("programs"), folder);
  }

  private static String run(String commands) throws IOException, InterruptedException {
    Shell.Ended ended = shellIn(FLEET.fleet().work()).run(commands);
    assertThat(ended.code()).as("%s", ended.output()).isZero();
    return ended.output();
  }
}
