package io.mycelium.services.network;

import io.mycelium.api.Component;
import io.mycelium.api.ComponentContext;
import io.mycelium.api.TaskContext;
import io.mycelium.api.json.Json;
import io.mycelium.support.Fields;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The component: hands each operation to the service that knows it. JSON in, JSON out. */
public final class NetworkServices implements Component {
  private final InstantSource clock;
  private @Nullable ComponentContext context;
  private @Nullable MonitoringManagerService monitoring;
  private @Nullable ConfigurationManagerService configuration;

  /** For the node. */
  public NetworkServices() {
    this(InstantSource.system());
  }

  NetworkServices(InstantSource clock) {
    this.clock = clock;
  }

  @Override
  public void start(ComponentContext context) {
    this.context = context;
    NodeSample sample = new NodeSample(Path.of("/proc"), context.data().path());
    monitoring = new MonitoringManagerService(context, sample, clock);
    configuration = new ConfigurationManagerService(context, clock);
  }

  @Override
  public byte[] run(TaskContext task) throws Exception {
    MonitoringManagerService monitor = started(monitoring);
    ConfigurationManagerService config = started(configuration);
    Fields input = Fields.of(task.input());
    return switch (task.operation()) {
      case "monitor.sample" -> Json.bytes(monitor.sample());
      case "monitor.fleet" -> Json.bytes(Map.of("nodes", monitor.fleet()));
      case "monitor.history" ->
          Json.bytes(
              Map.of(
                  "samples",
                  monitor.history(
                      input.number("limit", 20, MonitoringManagerService.MAX_HISTORY))));
      case "monitor.alerts" -> Json.bytes(Map.of("alerts", monitor.alerts()));
      case "monitor.thresholds" -> {
        if (input.values().containsKey("thresholds")) {
          monitor.thresholds(input.object("thresholds").values());
        }
        yield Json.bytes(Map.of("thresholds", monitor.thresholds()));
      }
      case "monitor.watch" ->
          monitor.watch(
              task,
              MonitoringManagerService.interval(input),
              MonitoringManagerService.samples(input));
      case "config.set" ->
          Json.bytes(
              config.set(
                  input.object("settings").values(), revision(input, "expected"), author(task)));
      case "config.get" -> Json.bytes(config.get(revision(input, "revision")));
      case "config.history" -> Json.bytes(Map.of("revisions", config.history()));
      case "config.rollback" ->
          Json.bytes(config.rollback(input.number("revision", 0, Long.MAX_VALUE), author(task)));
      case "config.effective" -> Json.bytes(config.effective());
      default -> Json.indented(manage(task, input, started(context)));
    };
  }

  /** These services are made for each task, so that loading the component costs nothing more. */
  private Map<String, Object> manage(TaskContext task, Fields input, ComponentContext node)
      throws IOException, InterruptedException {
    return switch (task.operation()) {
      case "network.plan" -> new NetworkManagerService(node, task).plan(input);
      case "network.apply" -> new NetworkManagerService(node, task).apply(input);
      case "network.list" -> new NetworkManagerService(node, task).list();
      case "network.status" -> new NetworkManagerService(node, task).status(input.nonBlank("name"));
      case "network.rotate" -> new NetworkManagerService(node, task).rotate(input.nonBlank("name"));
      case "network.remove" -> new NetworkManagerService(node, task).remove(input.nonBlank("name"));
      case "network.serve" -> {
        new OverlayAgent(node, task, clock).serve(interval(input, 10_000));
        yield Map.of();
      }
      case "update.report" -> updates(node, task).report();
      case "update.plan" -> updates(node, task).plan(UpdateSchedule.of(input));
      case "update.run" -> updates(node, task).run(UpdateSchedule.of(input));
      case "update.serve" -> {
        updates(node, task).serve(UpdateSchedule.of(input), interval(input, 30_000));
        yield Map.of();
      }
      case "monitor.serve" -> {
        new MonitoringAgent(node, started(monitoring), task, clock).serve(interval(input, 15_000));
        yield Map.of();
      }
      default ->
          throw new IllegalArgumentException(
              "operation '%s' is unknown; 'mycelium describe component network-services' lists all"
                  .formatted(task.operation()));
    };
  }

  private static UpdateManagerService updates(ComponentContext node, TaskContext task) {
    return new UpdateManagerService(node.updates(), node.members(), task);
  }

  private static Duration interval(Fields input, long defaultMs) {
    return Duration.ofMillis(
        input.number("intervalMs", defaultMs, MonitoringManagerService.MAX_INTERVAL_MS));
  }

  @Override
  public void stop() {
    if (configuration != null) {
      configuration.close();
    }
  }

  private static ConfigurationManagerService.Author author(TaskContext task) {
    return new ConfigurationManagerService.Author(task.task(), task.attempt());
  }

  private static @Nullable Long revision(Fields input, String name) {
    return switch (input.values().get(name)) {
      case null -> null;
      case Long number when number >= 0 -> number;
      case Object other ->
          throw new IllegalArgumentException(
              "field '%s' must be a whole number from 0, it is %s".formatted(name, other));
    };
  }

  private static <S> S started(@Nullable S service) {
    if (service == null) {
      throw new IllegalStateException("the component is not started");
    }
    return service;
  }
}
