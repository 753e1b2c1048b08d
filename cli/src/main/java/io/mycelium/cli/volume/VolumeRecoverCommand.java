package io.mycelium.cli.volume;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.fleet.operator.RefusedException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Chooses the content of a volume whose copies are lost, out of date or different. */
@Command(
    name = "recover",
    description =
        "Makes one copy, a snapshot or a file the content of a volume that is not in use. Writes"
            + " that the source lacks are no longer served; the other copies are set aside.",
    mixinStandardHelpOptions = true)
final class VolumeRecoverCommand implements Callable<Integer> {
  @Mixin private final VolumeTasks tasks = new VolumeTasks();

  @Parameters(paramLabel = "NAME")
  private String name = "";

  @Option(
      names = "--from",
      paramLabel = "NODE",
      description = "The copy on this node, even if it is out of date. A short file gets zeroes.")
  private @Nullable String node;

  @Option(names = "--from-snapshot", paramLabel = "NAME", description = "A snapshot.")
  private @Nullable String snapshot;

  @Option(
      names = "--from-file",
      paramLabel = "FILE",
      description = "A raw image or a copy that was set aside, on this machine.")
  private @Nullable Path file;

  @Option(
      names = "--put-back",
      paramLabel = "N",
      description = "With --from: adds the blocks that a rebuild has kept there as ID.N.replaced.")
  private @Nullable Integer putBack;

  @Option(names = "--on", paramLabel = "NODE", description = "The node to which the file is sent.")
  private @Nullable String on;

  @Override
  public Integer call() throws InterruptedException {
    if (Stream.of(node, snapshot, file).filter(Objects::nonNull).count() != 1
        || (on != null && file == null)
        || (putBack != null && node == null)) {
      throw new RefusedException(
          "give one of --from NODE [--put-back N], --from-snapshot NAME and --from-file FILE [--on NODE]");
    }
    tasks.ensureResident();
    return tasks.doneVolume(
        file != null
            ? fromFile(file)
            : node != null
                ? recover("from", tasks.fleet.nodeId(node))
                : recover("from-snapshot", Objects.requireNonNull(snapshot)));
  }

  private JsonNode recover(String key, String source) throws InterruptedException {
    return tasks.run(
        "recover",
        putBack == null
            ? Map.of("name", name, key, source)
            : Map.of("name", name, key, source, "put-back", putBack));
  }

  private JsonNode fromFile(Path image) throws InterruptedException {
    String imported = "recover-" + UUID.randomUUID().toString().substring(0, 8);
    var _ = new SnapshotImport(tasks).load(imported, image, on);
    JsonNode recovered;
    try {
      recovered = recover("from-snapshot", imported);
    } catch (RefusedException e) {
      throw new RefusedException(
          "%s; the file is now the snapshot %s, for --from-snapshot"
              .formatted(e.getMessage(), imported),
          e);
    }
    var _ = tasks.run("delete-snapshot", Map.of("name", imported));
    return recovered;
  }
}
