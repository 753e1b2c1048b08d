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
      "runtime/lifecycle/LeaseDecisions",
      "draft.state().generation() + 1",
      "draft.state().liveSlots().size() + 1"),
  LOST_NODE_GRANTS_LEASES(
      "runtime/lifecycle/LeaseDecisions",
      "state.lost() >= state.incarnation()",
      "state.lost() > state.incarnation()"),
  SKIPPED_RELEASE("actors/task/CurrentAttempt", "leases.releaseAll(old, memory, origin);", ""),
  REPLY_BEFORE_WRITE(
      "actors/task/TaskActor",
      "carry(state, events).thenReply(replyTo::tell, this::accepted);",
      "{ replyTo.tell(accepted(TaskDecisions.fold(state, events))); yield carry(state, events); }"),
  REPEATED_START_RUNS_AGAIN("actors/agent/runner/TaskRunner", " || ended.containsKey(holder)", ""),
  LEASED_SLOT_UNLOADS(
      "runtime/lifecycle/LoadDecisions", " && draft.state().refCount(slot.generation()) == 0", ""),
  UNCHECKED_WITNESS_GRANT(
      "actors/witness/WitnessLedger", "grant.follows(reached, fleet, revoked)", "true"),
  DELAYED_RUN_IS_DROPPED(
      "actors/schedule/ScheduleDecisions",
      "launch.hasEnded()",
      "launch.status() != Launch.Status.OPEN"),
  TIMERS_END_WITH_A_RESTART(
      "actors/event/AuditedEntity",
      "timerStarts.forEach(Runnable::run);",
      "timerStarts.forEach(Runnable::run); timerStarts.clear();"),
  OPEN_TASKS_ARE_NOT_WOKEN(
      "actors/task/TaskWaker",
      "if (own < 0 || isOf(own, members.size(), rounds, task))",
      "if (members.isEmpty())"),
  RUNNING_ATTEMPT_COUNTS_AS_PAUSED(
      "actors/task/CurrentAttempt",
      "offer.incarnation() > running.incarnation()",
      "offer.incarnation() >= running.incarnation()"),
  RUNNER_DENIES_A_FOUND_PROGRAM(
      "actors/agent/runner/TaskRunner",
      "attempt == null && slot.found(holder).isPresent()",
      "false"),
  PAUSE_IS_NOT_AWAITED("actors/task/AdoptionDecisions", "now.plus(wait)", "now"),
  REMOVED_WORKER_STAYS_LISTED(
      "node/gateway/WorkerDepartures", "ended.forEach(ports.supervisor()::forget);", ""),
  FAILED_COPY_COUNTS("actors/agent/file/FileGroups", "failed.add(node);", "kept.addAll(group);"),
  KEY_LACKS_THE_INPUT("actors/step/Recipe", "Digest.of(work.input()));", "work.input().length);"),
  ITEMS_GO_BEFORE_THEIR_JOB(
      "audit/sealing/NeededWork",
      ".filter(jobs::contains).isPresent()",
      ".filter(_ -> false).isPresent()"),
  LOADED_SLOT_REPEATS_AN_OUTCOME("audit/sealing/NeededWork", "isStillLoaded || ", ""),
  BASE_LACKS_THE_STATE(
      "audit/retention/TrimmedType",
      "upTo(journal, persistenceId, sequenceNr).stored(states)",
      "Audited.at(upTo(journal, persistenceId, sequenceNr).stored(states), empty).stored(states)"),
  REPLACEMENT_SKIPS_SECRETS(
      "node/secret/SecretsKeyReplacement",
      "secrets.encrypted().stream()",
      "Stream.<Encrypted>empty()"),
  EVERY_NODE_IS_A_CANARY(
      "runtime/version/UpdateRules",
      "trial != null && trial.canaries().contains(node)",
      "trial != null"),
  OLD_COPY_RESTORES_A_TOKEN(
      "actors/token/TokenDecisions", "|| state.revoked().contains(token.sha256())", ""),
  DELETION_IGNORES_THE_VERSION(
      "actors/keyvalue/KeyValueDecisions",
      "if (version != expectedVersion) {",
      "if (version < expectedVersion) {");

  private final String source;
  private final String right;
  private final String wrong;

  PlantedBug(String source, String right, String wrong) {
    this.source = source;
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
          ChildSimulation.run(
              classes,
              "--no-shrink",
              "--seed=" + seed,
              "--minutes=" + minutes,
              "--workers=" + bug.needsWorkers());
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

  private boolean needsWorkers() {
    return this == REMOVED_WORKER_STAYS_LISTED || this == LOST_NODE_GRANTS_LEASES;
  }

  /** Compiles the edited source into a folder. */
  void compile(Path checkout, Path classes) throws IOException {
    compile(checkout, classes, source, right, wrong);
  }

  static void compile(Path checkout, Path classes, String source, String right, String wrong)
      throws IOException {
    String root = source.substring(0, source.indexOf('/'));
    String module =
        switch (root) {
          case "node" -> "node-app";
          case "runtime" -> "component-runtime";
          default -> root;
        };
    Path original =
        checkout.resolve("%s/src/main/java/io/mycelium/%s.java".formatted(module, source));
    String text = Files.readString(original);
    if (!text.contains(right)) {
      throw new IllegalStateException(
          "%s no longer has '%s'; update its planted bug".formatted(source, right));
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
      throw new IllegalStateException(copy + " does not compile; update its planted bug");
    }
  }
}
