package io.mycelium.vm;

import static io.mycelium.vm.MachineRecord.text;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.api.Component;
import io.mycelium.api.ComponentContext;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskContext;
import io.mycelium.api.json.Json;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The component {@code vm-manager}: its operations, and the timers of its slot. */
public final class VirtualMachineManager implements Component {
  private static final Duration ADOPTION_INTERVAL = Duration.ofMillis(250);
  private static final Duration SWEEP_INTERVAL = Duration.ofSeconds(5);
  private static final int DEFAULT_SECONDS = 60;
  private static final int MAX_SECONDS = 86_400;

  private @Nullable Facilities facilities;
  private @Nullable LocalMachines machines;

  @Override
  public void start(ComponentContext context) throws IOException {
    Facilities opened = Facilities.open(context);
    LocalMachines local = new LocalMachines(opened);
    facilities = opened;
    machines = local;
    ConsoleRoutes.register(opened);
    var _ =
        context
            .keyValue()
            .watch(
                "",
                entry -> {
                  opened.store().learn(entry);
                  local.endReplaced();
                });
    var _ = context.timers().every(ADOPTION_INTERVAL, local::adopt);
    var _ = context.timers().every(SWEEP_INTERVAL, opened.folders()::sweep);
  }

  @Override
  public byte[] run(TaskContext task) throws IOException, InterruptedException {
    Facilities opened = Objects.requireNonNull(facilities);
    LocalMachines local = Objects.requireNonNull(machines);
    return Json.bytes(
        switch (task.operation()) {
          case "check" -> check(opened, MachineSpec.parse(text(withSpec(task), "spec")));
          case "host" -> Map.of("state", "stopped", "reason", host(opened, local, task));
          case "replica" -> {
            SpecMapping input = new SpecMapping("input", Json.object(task.input()), "name", "id");
            String id = input.matching("id", Pattern.compile("[0-9a-f]{12}"), "a replica's id");
            new ReplicaTask(opened, local, task, input.text("name"), id).run();
            yield Map.of();
          }
          case "pause", "resume", "stop", "migrate" -> command(opened, task);
          default ->
              throw new MachineException(
                  "operation '%s' is none of check, host, replica, pause, resume, stop, migrate"
                      .formatted(task.operation()));
        });
  }

  /** The input is an object with the field {@code spec}, or the specification itself. */
  private static Map<?, ?> withSpec(TaskContext task) {
    try {
      Map<?, ?> input = Json.object(task.input());
      if (input.get("spec") instanceof String) {
        return input;
      }
    } catch (IllegalArgumentException e) {
      // It is YAML, or the specification's parser reports the mistake.
    }
    return Map.of("spec", new String(task.input(), UTF_8));
  }

  private static Map<String, Object> check(Facilities facilities, MachineSpec spec) {
    return Map.of(
        "name", spec.name(),
        "requires",
            spec.namespace().isPresent()
                ? KubeVirtController.requires(facilities)
                : spec.volumes().isEmpty()
                    ? List.of("qemu")
                    : List.of("qemu", "qemu-storage-daemon"),
        "replicas", spec.replication().replicas());
  }

  private static String host(Facilities facilities, LocalMachines machines, TaskContext task)
      throws IOException, InterruptedException {
    Map<?, ?> input = withSpec(task);
    String text = text(input, "spec");
    MachineSpec spec = MachineSpec.parse(text);
    String on = text(input, "on");
    if (spec.namespace().isEmpty()) {
      return new VmLifecycleManager(facilities, machines, task, text).run(on);
    }
    if (task.attempt() == 1) {
      VmLifecycleManager.requireOn(on, facilities.context(), task);
    }
    return new KubeVirtController(facilities, task, text).run();
  }

  private static Map<?, ?> command(Facilities facilities, TaskContext task)
      throws IOException, InterruptedException {
    SpecMapping input =
        new SpecMapping("input", Json.object(task.input()), "name", "to", "seconds");
    String name = input.matching("name", MachineSpec.NAME, "a machine's name");
    Duration limit = Duration.ofSeconds(input.number("seconds", DEFAULT_SECONDS, 1, MAX_SECONDS));
    MachineRecord machine =
        facilities
            .store()
            .load(name)
            .filter(it -> facilities.context().tasks().isWanted(it.task()))
            .orElseThrow(
                () ->
                    new MachineException(
                        "no machine named %s runs; see 'mycelium vm list'".formatted(name)));
    String to = input.text("to");
    NodeId self = facilities.context().node();
    if (to.isEmpty()
        && task.operation().equals("migrate")
        && machine.spec().namespace().isEmpty()) {
      try {
        facilities
            .folders()
            .requireRoom(machine.replicaOn(self).isPresent() ? 0 : machine.spec().memoryBytes());
        facilities.qemu().requireRoom(machine.spec(), task.task());
      } catch (MachineException.NoRoom full) {
        throw RoomSearch.passOn(facilities, task, machine.spec(), full);
      }
      to = self.value();
    }
    var request = new Requests.Request(task.task(), machine.task(), task.operation(), to, limit);
    return facilities
        .requests()
        .ask(name, request)
        .orElseThrow(
            () ->
                new MachineException(
                    "the host of machine %s did not answer; see 'mycelium describe task %s'"
                        .formatted(name, machine.task())));
  }

  @Override
  public void stop() throws InterruptedException {
    if (machines != null && facilities != null) {
      machines.leave();
      facilities.folders().sweep();
    }
  }
}
