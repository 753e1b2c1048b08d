package io.mycelium.cli.volume;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.operator.RefusedException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The verbs of volumes. */
@Command(
    name = "volume",
    description = "Manages block volumes, with snapshots and replicas on other nodes.",
    mixinStandardHelpOptions = true,
    subcommands = {VolumeCreateCommand.class, VolumeRecoverCommand.class})
public final class VolumeCommand implements Runnable {
  @Spec
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  @Override
  public void run() {
    throw new ParameterException(
        spec.commandLine(),
        "missing command: " + String.join(", ", new TreeSet<>(spec.subcommands().keySet())));
  }

  @Command(name = "list", description = "Lists the volumes.", mixinStandardHelpOptions = true)
  int list(
      @Mixin VolumeTasks tasks,
      @Option(names = "--snapshots", description = "Lists the snapshots instead.")
          boolean snapshots)
      throws InterruptedException {
    String kind = snapshots ? "snapshot" : "volume";
    ArrayNode items = Json.MAPPER.createArrayNode();
    for (boolean more = true; more; ) {
      String after = items.path(items.size() - 1).path("name").asText();
      JsonNode page = tasks.run("list", Map.of("snapshots", snapshots, "after", after));
      page.path("items").forEach(item -> items.add(VolumeTasks.resource(kind, item)));
      more = page.path("more").asBoolean();
    }
    return tasks.print(
        tasks.output.list(
            items,
            snapshots
                ? List.of("snapshot", "volume", "size", "node", "created")
                : List.of("volume", "size", "state", "replicas", "nodes", "user", "detail")));
  }

  @Command(
      name = "snapshot",
      description = "Copies a volume as it is now; its writes wait meanwhile.",
      mixinStandardHelpOptions = true)
  int snapshot(
      @Mixin VolumeTasks tasks,
      @Parameters(index = "0", paramLabel = "VOLUME") String volume,
      @Parameters(index = "1", paramLabel = "SNAPSHOT") String name)
      throws InterruptedException {
    return tasks.doneSnapshot(tasks.run("snapshot", Map.of("name", volume, "snapshot", name)));
  }

  @Command(name = "expand", description = "Makes a volume larger.", mixinStandardHelpOptions = true)
  int expand(
      @Mixin VolumeTasks tasks,
      @Parameters(paramLabel = "NAME") String name,
      @Option(
              names = "--size",
              required = true,
              paramLabel = "SIZE",
              description = "The new size, such as 20GiB.")
          String size)
      throws InterruptedException {
    JsonNode volume = tasks.run("expand", Map.of("name", name, "size", size));
    return tasks.done(
        "volume",
        volume,
        "volume %s has %s".formatted(volume.path("name").asText(), volume.path("size").asText()));
  }

  @Command(
      name = "delete",
      description = "Deletes a volume that is not in use; its snapshots stay.",
      mixinStandardHelpOptions = true)
  int delete(
      @Mixin VolumeTasks tasks,
      @Parameters(paramLabel = "NAME") String name,
      @Option(names = "--snapshot", description = "NAME is a snapshot.") boolean snapshot)
      throws InterruptedException {
    String kind = snapshot ? "snapshot" : "volume";
    JsonNode result = tasks.run(snapshot ? "delete-snapshot" : "delete", Map.of("name", name));
    if (!result.path("deleted").asBoolean()) {
      throw new RefusedException(
          "there is no %s '%s'; see 'mycelium volume list%s'"
              .formatted(kind, name, snapshot ? " --snapshots" : ""));
    }
    return tasks.done(
        kind,
        Json.MAPPER.valueToTree(Map.of("name", name, "state", "deleted")),
        "%s %s is deleted".formatted(kind, name));
  }

  @Command(
      name = "move",
      description = "Moves a copy of a volume to another node, also while it is in use.",
      mixinStandardHelpOptions = true)
  int move(
      @Mixin VolumeTasks tasks,
      @Parameters(paramLabel = "NAME") String name,
      @Option(names = "--to", required = true, paramLabel = "NODE", description = "The new node.")
          String to,
      @Option(
              names = "--from",
              paramLabel = "NODE",
              description =
                  "The node that gives up its copy. Without it, the new node takes the primary's place.")
          @Nullable String from,
      @Option(names = "--snapshot", description = "NAME is a snapshot.") boolean snapshot)
      throws InterruptedException {
    Map<String, Object> input =
        new HashMap<>(Map.of("name", name, "to", tasks.fleet.nodeId(to), "snapshot", snapshot));
    if (from != null) {
      input.put("from", tasks.fleet.nodeId(from));
    }
    JsonNode moved = tasks.run("move", input);
    return snapshot ? tasks.doneSnapshot(moved) : tasks.doneVolume(moved);
  }

  @Command(
      name = "replicate",
      description = "Changes the number of a volume's copies.",
      mixinStandardHelpOptions = true)
  int replicate(
      @Mixin VolumeTasks tasks,
      @Parameters(paramLabel = "NAME") String name,
      @Option(names = "--replicas", required = true, paramLabel = "N", description = "From 1 to 5.")
          int replicas)
      throws InterruptedException {
    return tasks.doneVolume(tasks.run("replicate", Map.of("name", name, "replicas", replicas)));
  }

  @Command(
      name = "verify",
      description =
          "Compares the copies of a volume; fails if they differ, or one can't be compared.",
      mixinStandardHelpOptions = true)
  int verify(@Mixin VolumeTasks tasks, @Parameters(paramLabel = "NAME") String name)
      throws InterruptedException {
    JsonNode volume = tasks.run("verify", Map.of("name", name));
    int compared = volume.path("compared").size();
    int replicas = volume.path("replicas").asInt();
    String problem =
        compared < replicas
            ? "only %d of %d copies could be compared: %s"
                .formatted(compared, replicas, volume.path("detail").asText())
            : volume.path("difference").asText();
    if (!problem.isEmpty()) {
      throw new RefusedException(tasks.output.display().named(problem));
    }
    return tasks.done(
        "volume",
        volume,
        compared == 1
            ? "volume %s has one copy, whose id, size and generation are right".formatted(name)
            : "the %d copies of volume %s are equal".formatted(compared, name));
  }

  @Command(
      name = "export",
      description = "Saves a snapshot as a raw image in a new file.",
      mixinStandardHelpOptions = true)
  int export(
      @Mixin VolumeTasks tasks,
      @Parameters(index = "0", paramLabel = "SNAPSHOT") String name,
      @Parameters(index = "1", paramLabel = "FILE") Path file)
      throws InterruptedException {
    JsonNode snapshot = new SnapshotExport(tasks).save(name, file);
    return tasks.done("snapshot", snapshot, "snapshot %s is saved in %s".formatted(name, file));
  }

  @Command(
      name = "import",
      description = "Loads a raw image as a snapshot, for 'create --from-snapshot'.",
      mixinStandardHelpOptions = true)
  int load(
      @Mixin VolumeTasks tasks,
      @Parameters(index = "0", paramLabel = "SNAPSHOT") String name,
      @Parameters(index = "1", paramLabel = "FILE") Path file,
      @Option(names = "--on", paramLabel = "NODE", description = "The node that keeps it.")
          @Nullable String on)
      throws InterruptedException {
    return tasks.doneSnapshot(new SnapshotImport(tasks).load(name, file, on));
  }

  @Command(
      name = "release",
      description = "Ends the claim of a user that is gone. Never release a volume that is in use.",
      mixinStandardHelpOptions = true)
  int release(@Mixin VolumeTasks tasks, @Parameters(paramLabel = "NAME") String name)
      throws InterruptedException {
    JsonNode volume = tasks.run("release", Map.of("name", name));
    return tasks.done(
        "volume", volume, "volume %s is free".formatted(volume.path("name").asText()));
  }

  @Command(
      name = "address",
      description = "Prints the NBD address of a volume for programs on a node's machine.",
      mixinStandardHelpOptions = true)
  int address(
      @Mixin VolumeTasks tasks,
      @Parameters(paramLabel = "NAME") String name,
      @Option(
              names = "--on",
              required = true,
              paramLabel = "NODE",
              description = "Any node; it needs no copy of the volume.")
          String on)
      throws InterruptedException {
    JsonNode address =
        tasks.run("address", Map.of("name", name), Map.of("node", tasks.fleet.nodeId(on)));
    return tasks.print(
        tasks.output.done(VolumeTasks.resource("volume", address), address.path("uri").asText()));
  }
}
