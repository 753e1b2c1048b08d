package io.mycelium.cli.vm;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.mycelium.cli.client.Names;
import io.mycelium.cli.output.Display;
import io.mycelium.fleet.api.Json;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A machine, as its task shows it.
 *
 * @param state that of the guest while the task runs
 */
record Machine(
    String task, String state, String node, List<String> replicas, String detail, boolean isOver) {
  static final String KIND = "host-virtual-machine";

  private static final Pattern TASK = Pattern.compile("vm\\.([a-z0-9-]+)\\.(\\d{1,9})");
  private static final Pattern PROGRESS =
      Pattern.compile("(?s)([a-z]+)(?:; replicas: ([0-9a-f ]+))?(?:; (.*))?");
  private static final Set<String> OVER = Set.of("succeeded", "failed", "cancelled");

  static Machine of(JsonNode task) {
    String id = task.path("name").asText();
    String state = Names.fact(task, "state");
    String node = Names.fact(task, "node");
    Matcher progress = PROGRESS.matcher(Names.fact(task, "reason"));
    if (state.equals("running") && progress.matches()) {
      List<String> replicas =
          progress.group(2) == null ? List.of() : List.of(progress.group(2).split(" "));
      return new Machine(
          id,
          progress.group(1),
          node,
          replicas,
          progress.group(3) == null ? "" : progress.group(3),
          false);
    }
    String shown =
        switch (state) {
          case "succeeded", "cancelled" -> "stopped";
          case "failed" -> "failed";
          case "cancelling" -> "stopping";
          case "submitted" -> "waiting";
          default -> "starting";
        };
    return new Machine(id, shown, node, List.of(), reasonOf(task), OVER.contains(state));
  }

  /** The reason of a task, without the type and frames of an exception. */
  static String reasonOf(JsonNode task) {
    return Display.withoutFrames(Names.fact(task, "reason"))
        .replaceFirst("^\\S+\\.MachineException: ", "")
        .strip();
  }

  static String taskId(String name, int run) {
    return "vm.%s.%d".formatted(name, run);
  }

  /** The task's id if it was not submitted by {@code vm start}. */
  String name() {
    Matcher id = TASK.matcher(task);
    return id.matches() ? id.group(1) : task;
  }

  /** How many times a machine of this name has been started, this time included. */
  int run() {
    Matcher id = TASK.matcher(task);
    return id.matches() ? Integer.parseInt(id.group(2)) : 0;
  }

  boolean isUnderKubeVirt() {
    return detail.startsWith("KubeVirt");
  }

  /** Whether a QEMU on the task's node holds the guest. */
  boolean hasLocalGuest() {
    return !isUnderKubeVirt() && Set.of("running", "paused", "migrating").contains(state);
  }

  ObjectNode resource() {
    ObjectNode resource = Json.MAPPER.createObjectNode().put("name", name());
    ObjectNode facts =
        resource.putObject("facts").put("machine", name()).put("state", state).put("node", node);
    replicas.forEach(facts.putArray("replicas")::add);
    facts.put("detail", detail).put("task", task);
    return resource;
  }
}
