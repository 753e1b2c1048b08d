package io.mycelium.runtime.exec;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;

import io.mycelium.distribution.bundle.OperationSpec;
import io.mycelium.distribution.bundle.SandboxSpec;
import io.mycelium.runtime.LoadedSlot;
import io.mycelium.runtime.confinement.Confinement;
import io.mycelium.runtime.supervisor.SupervisedFolder;
import io.mycelium.runtime.supervisor.WatcherReport.Phase;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AfterEach;

/** Runs programs under the real bubblewrap, and kills their JVM or ends its lease. */
abstract class SupervisedPrograms {
  static final Duration LONG = Duration.ofMinutes(5);
  static final String UNTIL_STOP =
      "echo up >&2; until [ -e $MYCELIUM_STATE/stop ]; do sleep 0.02; done;";

  static final OperationSpec SCRATCH = new OperationSpec(null, 0, true, List.of("*"));

  /** Asks for the exclusive device that each node offers. */
  static final SandboxSpec GPU = new SandboxSpec("", Map.of(), List.of(), List.of("gpu"), null);

  final Path root;
  final ProgramFixture node;

  SupervisedPrograms(Path root) {
    this.root = root;
    this.node = nodeIn(root);
  }

  private static ProgramFixture nodeIn(Path root) {
    HostOffer gpu =
        new HostOffer(
            HostOffer.Kind.DEVICES,
            "gpu",
            Path.of("/dev/zero"),
            false,
            List.of(ProgramFixture.DEMO),
            HostOffer.Driver.NONE,
            true,
            false);
    return new ProgramFixture(
        root, ProgramSettings.Mode.REQUIRED, System.getenv("PATH"), Confinement.none(""), gpu);
  }

  /** The JVM that starts a script, and runs until its standard input ends. */
  static final class FirstJvm {
    public static void main(String[] arguments) throws IOException {
      Path root = Path.of(arguments[0]);
      try (ProgramFixture first = nodeIn(root);
          PrintStream log = new PrintStream(root.resolve("log").toFile(), UTF_8)) {
        first.spec = Boolean.parseBoolean(arguments[4]) ? SCRATCH : OperationSpec.NONE;
        first.sandbox = Boolean.parseBoolean(arguments[5]) ? GPU : SandboxSpec.NONE;
        first.secrets.put("key", "s3cret");
        first.alsoLog = line -> log.writeBytes((line + "\n").getBytes(UTF_8));
        first.supervise(Duration.parse(arguments[2]), Duration.parse(arguments[3]));
        if (arguments[6].isEmpty()) {
          var _ = first.run(arguments[1]);
        } else {
          first.job = arguments[6];
          LoadedSlot slot =
              first.script(
                  "if read -r _; then echo $$ | tee $MYCELIUM_OUTPUTS/pid; exit; fi\n"
                      + arguments[1]);
          first.keepASandbox(slot, "short\n");
          var _ = first.start(slot, "");
        }
        var _ = System.in.read();
      }
    }
  }

  @AfterEach
  void leavesNoProcess() {
    node.close();
    SupervisedFolder.allIn(root.resolve("fleet")).forEach(SupervisedFolder::kill);
    soon(() -> node.living().isEmpty());
  }

  static void soon(Callable<Boolean> condition) {
    await().atMost(ProgramFixture.SOON).pollInterval(Duration.ofMillis(10)).until(condition);
  }

  SupervisedFolder supervised() {
    return SupervisedFolder.allIn(root.resolve("fleet")).getFirst();
  }

  Process startJvm(String script, Duration continuation, Duration pause) throws IOException {
    return new ProcessBuilder(
            Sandbox.JAVA_HOME.resolve("bin/java").toString(),
            "-XX:TieredStopAtLevel=1",
            "-cp",
            System.getProperty("java.class.path"),
            FirstJvm.class.getName(),
            root.toString(),
            script,
            continuation.toString(),
            pause.toString(),
            Boolean.toString(node.spec.equals(SCRATCH)),
            Boolean.toString(node.sandbox.equals(GPU)),
            node.job)
        .redirectError(ProcessBuilder.Redirect.INHERIT)
        .start();
  }

  void awaitItsLog() {
    soon(() -> root.resolve("log").toFile().length() > 0);
  }

  SupervisedFolder orphan(String script, Duration continuation, Duration pause) throws IOException {
    Process jvm = startJvm(script, continuation, pause);
    try {
      awaitItsLog();
    } finally {
      jvm.destroyForcibly().onExit().join();
    }
    return supervised();
  }

  ProgramFixture.Attempt adopt(SupervisedFolder found) throws IOException {
    return node.resume(found.path(), Files.readAllLines(root.resolve("log")));
  }

  void stop() throws IOException {
    Files.createFile(root.resolve("fleet/data/stop"));
  }

  ProgramFixture.Attempt running() throws IOException {
    node.supervise(Duration.ZERO, LONG);
    return node.run("trap 'exit 0' TERM;" + UNTIL_STOP + "echo done").whenLogged("up");
  }

  void pause() throws IOException {
    node.lease(Duration.ZERO);
    soon(() -> supervised().report().phase() == Phase.PAUSED);
  }
}
