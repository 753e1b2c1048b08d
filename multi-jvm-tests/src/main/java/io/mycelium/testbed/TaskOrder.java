package io.mycelium.testbed;

import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.UUID;

/**
 * A task to be submitted.
 *
 * @param id its id
 * @param kind its kind
 * @param component the component to run; empty if the kind implies it
 * @param versions the acceptable version range
 * @param operation the operation to run
 * @param input the fields of the JSON input
 * @param options further options of the kind
 */
public record TaskOrder(
    String id,
    String kind,
    String component,
    String versions,
    String operation,
    Map<String, Object> input,
    Map<String, String> options) {
  /** Copies the maps. */
  public TaskOrder {
    input = Map.copyOf(input);
    options = Map.copyOf(options);
  }

  private static TaskOrder of(String kind, String component, String operation) {
    String id = "test-" + UUID.randomUUID();
    return new TaskOrder(id, kind, component, "*", operation, Map.of(), Map.of());
  }

  /** A task of the kind {@code network-coordination}. */
  public static TaskOrder coordination(String operation) {
    return of("network-coordination", "", operation);
  }

  /** A task that runs an operation of this component. */
  public static TaskOrder running(String component, String operation) {
    return of("run-component", component, operation);
  }

  /** A task of this kind, which implies the component. */
  public static TaskOrder ofKind(String kind, String operation) {
    return of(kind, "", operation);
  }

  /** A copy with this id. */
  public TaskOrder withId(String name) {
    return new TaskOrder(name, kind, component, versions, operation, input, options);
  }

  /** A copy with this version range. */
  public TaskOrder withVersions(String range) {
    return new TaskOrder(id, kind, component, range, operation, input, options);
  }

  /** A copy with this input. */
  public TaskOrder with(Map<String, Object> fields) {
    return new TaskOrder(id, kind, component, versions, operation, fields, options);
  }

  /** A copy that runs only on the node of this host. */
  public TaskOrder on(HostNode node) {
    return withOption("node", node.id());
  }

  /** A copy that runs only on this node. */
  public TaskOrder on(FleetNode node) {
    return withOption("node", node.id());
  }

  /** A copy with one more option, for example {@code on-cut-off}. */
  public TaskOrder withOption(String key, String value) {
    Map<String, String> more = new LinkedHashMap<>(options);
    more.put(key, value);
    return new TaskOrder(id, kind, component, versions, operation, input, more);
  }

  Map<String, Object> body() {
    byte[] bytes = Json.write(input).getBytes(java.nio.charset.StandardCharsets.UTF_8);
    return Map.of(
        "id", id,
        "kind", kind,
        "component", component,
        "versions", versions,
        "operation", operation,
        "input", Base64.getEncoder().encodeToString(bytes),
        "options", options);
  }
}
