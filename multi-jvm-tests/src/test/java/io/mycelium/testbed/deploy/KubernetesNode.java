package io.mycelium.testbed.deploy;

import io.mycelium.distribution.Deadline;
import io.mycelium.testbed.FleetException;
import io.mycelium.testbed.TestPrograms;
import io.mycelium.testbed.Verbs;
import io.mycelium.testbed.Waiting;
import io.mycelium.testbed.support.DeployFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The cluster of {@code scripts/kubernetes-node}. Commands run in its namespaces and its folder.
 */
final class KubernetesNode implements AutoCloseable {
  private static final Duration LIMIT = Duration.ofMinutes(6);
  private static final String SCRIPT =
      DeployFiles.HOME.resolve("scripts/kubernetes-node").toString();

  private final Path folder;
  private final Thread ending = Thread.ofPlatform().unstarted(this::stop);

  /** Starts it in a new folder, and waits until its node is ready. */
  KubernetesNode() {
    try {
      folder =
          Files.createTempDirectory(
              "kubernetes",
              PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx--x--x")));
      Path log = folder.resolve("node.log");
      Runtime.getRuntime().addShutdownHook(ending);
      Process process = builder("serve").redirectOutput(log.toFile()).start();
      Waiting.awaitTrue(
          "a ready Kubernetes node in " + folder,
          LIMIT,
          () -> Files.exists(folder.resolve("ready")) || !process.isAlive());
      if (!process.isAlive()) {
        throw new FleetException("Kubernetes did not start: " + Files.readString(log));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  Path folder() {
    return folder;
  }

  private ProcessBuilder builder(String... arguments) {
    ProcessBuilder builder =
        TestPrograms.builder(
            Stream.concat(Stream.of(SCRIPT, folder.toString()), Stream.of(arguments)).toList());
    builder.environment().keySet().retainAll(List.of("PATH", "JAVA_HOME", "JAVA17_HOME"));
    builder
        .environment()
        .putAll(
            Map.of(
                "CHECKOUT",
                DeployFiles.HOME.toString(),
                "MYCELIUM_SKIP_BUILD",
                "1",
                "MYCELIUM_STARTUP_CACHE",
                "off",
                "MYCELIUM_CONFIG",
                folder + "/config",
                "MYCELIUM_DATA",
                folder + "/fleet"));
    return builder;
  }

  /** Runs a shell script up to its first failure. {@code $CHECKOUT} is the project's folder. */
  Verbs.Ended run(String script) {
    return TestPrograms.run(builder("run", "bash", "-ec", "PATH=$CHECKOUT:$PATH\n" + script));
  }

  /** Runs a script that must succeed; returns its output. */
  String done(String script) {
    Verbs.Ended ended = run(script);
    if (ended.code() != 0) {
      throw failure(script, ended);
    }
    return ended.output();
  }

  /** Repeats a script until it succeeds; returns its output. */
  String await(String script) {
    for (Deadline end = Deadline.after(LIMIT);
        ;
        Deadline.pauseUnlessInterrupted(Duration.ofSeconds(2))) {
      Verbs.Ended ended = run(script);
      if (ended.code() == 0) {
        return ended.output();
      }
      if (end.isOver()) {
        throw failure(script, ended);
      }
    }
  }

  private FleetException failure(String script, Verbs.Ended ended) {
    String state =
        run("kubectl get pods -A; kubectl get events -A | tail -n 20; kubectl logs --tail=20 --prefix -l app.kubernetes.io/instance")
            .output();
    return new FleetException(
        "%s\nended with %d: %s\n%s".formatted(script, ended.code(), ended.output(), state));
  }

  private void stop() {
    TestPrograms.done(builder("stop"));
  }

  /** Ends all of its processes, and deletes its folder. */
  @Override
  public void close() {
    stop();
    Runtime.getRuntime().removeShutdownHook(ending);
    TestPrograms.done(
        TestPrograms.builder(List.of("rm", "-rf", "--one-file-system", folder.toString())));
  }
}
