package io.mycelium.testbed;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Lets the tests of other packages use the testbed's package-private members. Those stay
 * package-private, because a public member would become part of the released API.
 */
public final class Internals {
  public static final Set<String> OUTCOMES = LogChecks.OUTCOMES;

  private Internals() {}

  public static EventLog openLog(Path connectionFile) {
    return EventLog.open(connectionFile);
  }

  public static Fleet startFleet(FleetPlan plan, Path work, Path data, String address) {
    return Fleet.start(plan, work, data, address);
  }

  public static Path home() {
    return Fleet.home();
  }

  public static String token(Fleet fleet) {
    return fleet.token();
  }

  public static String wholeLog(Path folder) throws IOException {
    return FleetLogs.whole(folder);
  }

  public static Path newFolder(String prefix) {
    return FleetPlan.newFolder(prefix);
  }

  public static void writeSettings(FleetPlan plan, Path data) {
    plan.writeSettings(data);
  }

  public static NodeApi newNodeApi(URI base, String token) {
    return new NodeApi(base, token);
  }

  public static URI base(NodeApi api) {
    return api.base();
  }

  public static Observation observe(
      HostFleet fleet, Map<String, String> acknowledged, Predicate<String> asked) {
    return Observation.of(fleet, acknowledged, asked);
  }

  public static boolean isOpen(JsonNode task) {
    return Observation.isOpen(task);
  }

  public static Publisher newPublisher(Verbs verbs, Path home, Path work) {
    return new Publisher(verbs, home, work);
  }

  public static Map<String, Object> body(TaskOrder order) {
    return order.body();
  }

  public static Tasks newTasks(Supplier<NodeApi> anyReady) {
    return new Tasks(anyReady);
  }

  public static Path launcher(Verbs verbs) {
    return verbs.launcher();
  }

  public static ProcessBuilder builder(Verbs verbs, Map<String, String> variables, String... verb) {
    return verbs.builder(variables, verb);
  }

  public static Verbs newVerbs(Path home, Path work, Path data) {
    return new Verbs(home, work, data);
  }
}
