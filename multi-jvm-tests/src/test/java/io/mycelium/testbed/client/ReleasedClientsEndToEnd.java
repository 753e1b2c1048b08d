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
  private static final String RELEASE_COMMIT = "2d25ae93";
  private static final String RELEASE_VERSION = "0.3.0";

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
        git -C '%1$s' archive %2$s docs/operating clients/python | tar -x -C released
        """
            .formatted(fleet.projectHome(), RELEASE_COMMIT));
    Shell.program(
        programs.resolve("mycelium"),
        "MYCELIUM_SKIP_BUILD=1 MYCELIUM_DATA='%s' exec '%s/installed/mycelium' \"$@\""
            .formatted(fleet.directory(), fleet.work()));
    Shell.program(
        programs.resolve("python3"),
        "exec env -i PATH=\"$PATH\" HOME=\"$WORK\" PYTHONPATH='%s/released/clients/python/src' MYCELIUM_DATA='%s' /usr/bin/python3 -B \"$@\""
            .formatted(fleet.work(), fleet.directory()));
    assertThat(run("mycelium --version")).contains(RELEASE_VERSION);
    run("mycelium release install-bundled pipelines");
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
    String address =
        TestJson.parse(fleet.verbs().done("describe", "node", "node-1", "-o", "json"))
            .at("/facts/address")
            .asText();

    String output =
        run(
            """
            mycelium publish released/clients/python/tests/probe
            mycelium token create admin --role admin >admin.token
            mycelium token create limited --role operator --components probe >limited.token
            for name in admin limited; do
              MYCELIUM_CONFIG="$WORK/config" MYCELIUM_SKIP_BUILD=1 installed/mycelium login '%2$s' \
                --name $name --token-file $name.token --ca-file '%1$s/authority/authority.crt'
            done
            reused="$(mycelium run probe echo a=é a1=2 --reuse -o json | grep -oE 'step\\.\\w+\\.1' | sed -n 1p)"
            TEST_FLEET='%1$s' TEST_CONFIG="$WORK/config" TEST_REUSED_TASK="$reused" \
            PYTHONPATH=released/clients/python/src \
            /usr/bin/python3 -B -W error -m unittest discover -v -s released/clients/python/tests
            """
                .formatted(fleet.directory(), address));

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
