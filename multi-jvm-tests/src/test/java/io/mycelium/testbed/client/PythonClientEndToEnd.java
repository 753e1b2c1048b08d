package io.mycelium.testbed.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.testbed.Fleet;
import io.mycelium.testbed.FleetExtension;
import io.mycelium.testbed.FleetPlan;
import io.mycelium.testbed.TestJson;
import io.mycelium.testbed.support.Guide;
import io.mycelium.testbed.support.InProcessCommands;
import io.mycelium.testbed.support.Shell;
import io.mycelium.testbed.support.Tutorial;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Installs the Python client, and runs its own tests and its page against a fleet. {@code
 * -Dpython.program} chooses the interpreter, and {@code -Dpython.nodes=2} lets the client change
 * between two nodes instead of two addresses of one.
 */
@Tag("python")
final class PythonClientEndToEnd {
  /** Debian's pip, which builds the wheel with Debian's setuptools and asks no index. */
  private static final String PIP = "/usr/bin/pip3 --isolated --no-cache-dir -q";

  private static final String OFFLINE = "--no-index --no-build-isolation";
  private static final String PYTHON = System.getProperty("python.program", "/usr/bin/python3");

  @RegisterExtension
  static final FleetExtension FLEET =
      FleetExtension.of(
          FleetPlan.aFleet()
              .withNodes(Integer.getInteger("python.nodes", 1))
              .withSetting("mycelium.api.host", "localhost")
              .withSetting("mycelium.api.port", "0"));

  private final Fleet fleet = FLEET.fleet();
  private final Path work = fleet.work();

  @BeforeAll
  static void installAndPublish() throws IOException, InterruptedException, ExecutionException {
    try (ExecutorService beside = Executors.newSingleThreadExecutor()) {
      Future<Path> installed = beside.submit(() -> install(FLEET.fleet()));
      publish(FLEET.fleet());
      assertThat(installed.get().resolve("mycelium/py.typed")).exists();
    }
  }

  /** Builds the wheel, and returns the folder into which it is installed. */
  private static Path install(Fleet fleet) throws IOException, InterruptedException {
    // A build writes into its source folder, and a clone would lack uncommitted changes.
    run(
        """
        mkdir -p repository/clients/python
        cp -R '%1$s'/clients/python/{.gitignore,pyproject.toml,src} repository/clients/python
        git init -q repository
        git -C repository add .
        git -C repository -c user.name=test -c user.email=test@localhost -c commit.gpgsign=false commit -qm client
        %2$s wheel %3$s ./repository/clients/python
        %2$s install %3$s --no-compile --target from-wheel mycelium_client-*-py3-none-any.whl
        """
            .formatted(fleet.projectHome(), PIP, OFFLINE));
    Shell.program(
        fleet.work().resolve("programs/python3"),
        "exec env -i PATH=\"$PATH\" HOME=\"$WORK\" PYTHONPATH=\"$WORK/from-wheel\" MYCELIUM_DATA='%s' %s -B \"$@\""
            .formatted(fleet.directory(), PYTHON));
    return fleet.work().resolve("from-wheel");
  }

  private static void publish(Fleet fleet) throws IOException {
    Path home = fleet.projectHome();
    for (Tutorial.Block block :
        Tutorial.read(home.resolve("docs/operating/pipelines.md")).blocks()) {
      if (block.isFile()) {
        Path file = fleet.work().resolve(block.argument());
        Files.createDirectories(file.resolveSibling(""));
        Files.writeString(file, block.text());
      }
    }
    fleet.verbs().done("release", "install-bundled", "pipelines", "--home", home.toString());
    fleet.verbs().done("publish", fleet.work().resolve("books").toString());
    fleet.verbs().done("publish", home.resolve("clients/python/tests/probe").toString());
  }

  @Test
  void gitUrl_installsWhatTheWheelDoes() throws IOException, InterruptedException {
    run(
        """
        %s install %s --no-compile --target from-git "git+file://$WORK/repository#subdirectory=clients/python"
        diff -r from-git/mycelium from-wheel/mycelium
        diff -r -x __pycache__ from-git/mycelium repository/clients/python/src/mycelium
        """
            .formatted(PIP, OFFLINE));

    assertThat(run("cat from-git/*.dist-info/METADATA")).doesNotContain("Requires-Dist");
  }

  @Test
  void guide_doesWhatItSays() throws IOException, InterruptedException {
    new Guide(fleet).run("docs/operating/python.md");
  }

  @Test
  void testsOfTheClient_pass() throws IOException, InterruptedException {
    logIn("admin", "--role", "admin");
    logIn("limited", "--role", "operator", "--components", "probe");
    String reused =
        Pattern.compile("step\\.\\w+\\.1")
            .matcher(
                fleet.verbs().done("run", "probe", "echo", "a=é", "a1=2", "--reuse", "-o", "json"))
            .results()
            .findFirst()
            .orElseThrow()
            .group();

    String output =
        run(
            """
            TEST_FLEET='%s' TEST_CONFIG="$WORK/config" TEST_REUSED_TASK=%s PYTHONPATH=from-wheel \
            %s -B -W error -m unittest discover -v -s '%s/clients/python/tests'
            """
                .formatted(fleet.directory(), reused, PYTHON, fleet.projectHome()));

    assertThat(output).containsPattern("Ran [1-9]").endsWith("\nOK\n").doesNotContain("Warning");
  }

  private void logIn(String name, String... limits) throws IOException {
    String[] create =
        Stream.concat(Stream.of("token", "create", name), Stream.of(limits)).toArray(String[]::new);
    Path token = Files.writeString(work.resolve(name + ".token"), fleet.verbs().done(create));
    String[] login = {
      "login",
      TestJson.parse(fleet.verbs().done("describe", "node", "node-1", "-o", "json"))
          .at("/facts/address")
          .asText(),
      "--name=" + name,
      "--token-file=" + token,
      "--ca-file=" + fleet.directory().resolve("authority/authority.crt")
    };
    StringWriter output = new StringWriter();
    PrintWriter both = new PrintWriter(output, true);
    System.setProperty("MYCELIUM_CONFIG", work.resolve("config").toString());
    try {
      assertThat(new InProcessCommands().run(both, both, login)).as("%s", output).isZero();
    } finally {
      System.clearProperty("MYCELIUM_CONFIG");
    }
  }

  private static String run(String commands) throws IOException, InterruptedException {
    Path work = FLEET.fleet().work();
    Path programs = Files.createDirectories(work.resolve("programs"));
    Shell.Ended ended = new Shell(work, programs, work).run(commands);
    assertThat(ended.code()).as("%s", ended.output()).isZero();
    return ended.output();
  }
}
