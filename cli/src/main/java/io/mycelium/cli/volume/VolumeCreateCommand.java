package io.mycelium.cli.volume;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Creates a volume. */
@Command(
    name = "create",
    description = "Creates a volume: empty, or as a copy of a snapshot or another volume.",
    mixinStandardHelpOptions = true)
final class VolumeCreateCommand implements Callable<Integer> {
  @Mixin private final VolumeTasks tasks = new VolumeTasks();

  @Parameters(paramLabel = "NAME", description = "Up to 63 letters, digits and hyphens.")
  private String name = "";

  @Option(names = "--size", description = "Such as 10GiB; a copy has its source's by default.")
  private @Nullable String size;

  @Option(
      names = "--replicas",
      paramLabel = "N",
      description = "The number of copies, each on its own node (default: ${DEFAULT-VALUE}).")
  private int replicas = 1;

  @Option(names = "--on", paramLabel = "NODE", description = "The node of the first copy.")
  private @Nullable String on;

  @Option(names = "--from-snapshot", paramLabel = "NAME", description = "The snapshot to copy.")
  private @Nullable String snapshot;

  @Option(names = "--from-volume", paramLabel = "NAME", description = "The volume to copy.")
  private @Nullable String volume;

  @Override
  public Integer call() throws InterruptedException {
    Map<String, @Nullable Object> input = new HashMap<>();
    input.put("name", name);
    input.put("size", size);
    input.put("replicas", replicas);
    input.put("on", on == null ? null : tasks.fleet.nodeId(on));
    input.put("from-snapshot", snapshot);
    input.put("from-volume", volume);
    input.values().removeIf(value -> value == null);
    tasks.ensureResident();
    return tasks.doneVolume(tasks.run("create", input));
  }
}
