package io.mycelium.testbed.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.testbed.HostFleet;
import io.mycelium.testbed.HostInternals;
import io.mycelium.testbed.Verbs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Calls of {@code exec} that run beside the test, each with an input file and an output file. */
final class UnsignedCommands {
  private static final String SHELL = "shell";

  /** The exit status of a failure that is not the command's own. */
  private static final int NOT_RUN = 255;

  /** Longer than a node refuses a release after a failed load. */
  private static final Duration LIMIT = Duration.ofMinutes(7);

  /** Lasts long enough for a fault to strike it. Each attempt writes and prints another line. */
  private static final String SCRIPT =
      "sleep 5; cat \"$0\" /proc/sys/kernel/random/uuid | tee \"$1\"";

  private final HostFleet fleet;
  private final Path folder;
  private final String prefix;
  private final Map<String, Process> calls = new LinkedHashMap<>();

  /** The ids of the tasks begin with the prefix. */
  UnsignedCommands(HostFleet fleet, Path folder, String prefix) {
    this.fleet = fleet;
    this.folder = folder;
    this.prefix = prefix;
  }

  static void install(HostFleet fleet) {
    String shell = fleet.work().resolve(SHELL).toString();
    Verbs founder = fleet.nodes().getFirst().verbs();
    founder.done("init", shell, "--shell");
    founder.done("publish", shell);
    HostInternals.awaitRelease(fleet, SHELL);
  }

  void start() throws IOException {
    String task = prefix + (calls.size() + 1);
    Files.writeString(file(task, "in"), task + " ");
    calls.put(task, fleet.verbs().start(file(task, "printed"), exec(task)));
  }

  /**
   * Repeats each call with its id, and adds its task to the acknowledged ones. Fails unless that
   * brings the command's line, and the same one as the first call if that has succeeded.
   */
  Map<String, Number> judge(Map<String, String> acknowledged) throws IOException {
    int succeeded = 0;
    for (Map.Entry<String, Process> call : calls.entrySet()) {
      String task = call.getKey();
      assertThat(call.getValue().onExit()).as(task).succeedsWithin(LIMIT);
      String printed = Files.readString(file(task, "printed"));
      assertThat(call.getValue().exitValue()).as(printed).isIn(0, NOT_RUN);
      boolean hasSucceeded = call.getValue().exitValue() == 0;
      if (hasSucceeded) {
        Files.move(file(task, "out"), file(task, "first"));
      }
      String again = fleet.verbs().done(exec(task));
      String line = Files.readString(file(task, "out"));
      assertThat(line).matches(task + " [0-9a-f-]{36}\n");
      assertThat(again).containsOnlyOnce(line);
      if (hasSucceeded) {
        assertThat(file(task, "first")).hasContent(line);
        assertThat(printed).containsOnlyOnce(line);
        succeeded++;
      }
      acknowledged.put(task, "succeeded");
    }
    assertThat(succeeded).as("calls that outlasted their faults").isPositive();
    return Map.of("commands", calls.size(), "commands answered", succeeded);
  }

  private String[] exec(String task) {
    String in = file(task, "in").toString();
    String out = file(task, "out").toString();
    List<String> words = new ArrayList<>(List.of("exec", "--id", task, "--retries", "7"));
    words.addAll(List.of("--in", in, "--out", out, "--", "sh", "-c", SCRIPT, in, out));
    return words.toArray(String[]::new);
  }

  private Path file(String task, String ending) {
    return folder.resolve(task + "." + ending);
  }
}
