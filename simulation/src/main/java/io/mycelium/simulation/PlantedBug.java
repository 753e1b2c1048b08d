package io.mycelium.simulation;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import javax.tools.ToolProvider;

/** Edits of the product that the simulation should find. They are made in a copy of one source. */
enum PlantedBug {
  REUSED_GENERATION(
      "instance/LeaseDecisions",
      "draft.state().generation() + 1",
      "draft.state().liveSlots().size() + 1"),
  LOST_NODE_GRANTS_LEASES(
      "instance/LeaseDecisions",
      "state.lost() >= state.incarnation()",
      "state.lost() > state.incarnation()"),
  SKIPPED_RELEASE("task/TaskActor", "leases.releaseAll(old, memory, origin);", ""),
  REPLY_BEFORE_WRITE(
      "task/TaskActor",
      "carry(state, events).thenReply(replyTo::tell, this::accepted);",
      "{ replyTo.tell(accepted(TaskDecisions.fold(state, events))); yield carry(state, events); }"),
  REPEATED_START_RUNS_AGAIN("agent/runner/TaskRunner", " || ended.containsKey(holder)", ""),
  LEASED_SLOT_UNLOADS(
      "instance/LoadDecisions", " && draft.state().refCount(slot.generation()) == 0", ""),
  UNCHECKED_WITNESS_GRANT(
      "witness/WitnessLedger", "grant.follows(reached, fleet, revoked)", "true"),
  DELAYED_RUN_IS_DROPPED(
      "schedule/ScheduleDecisions", "launch.hasEnded()", "launch.status() != Launch.Status.OPEN"),
  TIMERS_END_WITH_A_RESTART(
      "event/AuditedEntity",
      "timerStarts.forEach(Runnable::run);",
      "timerStarts.forEach(Runnable::run); timerStarts.clear();"),
  OPEN_TASKS_ARE_NOT_WOKEN(
      "task/TaskWaker",
      "if (own < 0 || isOf(own, members.size(), rounds, task))",
      "if (members.isEmpty())");

  private final String source;
  private final String right;
  private final String wrong;

  PlantedBug(String source, String right, String wrong) {
    this.source = "actors/src/main/java/io/mycelium/actors/" + source + ".java";
    this.right = right;
    this.wrong = wrong;
  }

  /** Searches for each bug in a JVM of its own; true if all are found. */
  static boolean searchAll(long seed, double minutes, Consumer<String> print)
      throws IOException, InterruptedException {
    Path checkout = Path.of(System.getenv().getOrDefault("MYCELIUM_HOME", "."));
    int found = 0;
    for (PlantedBug bug : values()) {
      Path classes = Files.createDirectories(checkout.resolve("simulation/target/planted/" + bug));
      bug.compile(checkout, classes);
      List<String> output =
          ChildSimulation.run(classes, "--no-shrink", "--seed=" + seed, "--minutes=" + minutes);
      boolean isFound = output.stream().anyMatch(line -> line.contains(" breaks "));
      found += isFound ? 1 : 0;
      print.accept(bug + (isFound ? ": found" : ": NOT FOUND"));
      output.stream()
          .filter(line -> line.startsWith("seed"))
          .forEach(line -> print.accept("  " + line));
    }
    print.accept("%d of %d planted bugs were found.".formatted(found, values().length));
    return found == values().length;
  }

  /** Compiles the edited source into a folder. */
  void compile(Path checkout, Path classes) throws IOException {
    Path original = checkout.resolve(source);
    String text = Files.readString(original);
    if (!text.contains(right)) {
      throw new IllegalStateException(
          "%s no longer has '%s'; update %s".formatted(source, right, this));
    }
    // The program's class path lacks the annotations.
    String edited = text.replace(right, wrong).replaceAll("import org.jspecify.*|@Nullable ", "");
    Path copy = Files.writeString(classes.resolve(original.getFileName()), edited);
    if (ToolProvider.getSystemJavaCompiler()
            .run(
                null,
                null,
                null,
                "-proc:none",
                "-parameters",
                "-cp",
                ChildSimulation.CLASS_PATH,
                "-d",
                classes.toString(),
                copy.toString())
        != 0) {
      throw new IllegalStateException(copy + " does not compile; update " + this);
    }
  }
}
