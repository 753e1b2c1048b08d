package io.mycelium.cli.audit;

import io.mycelium.cli.base.FleetCommand;
import io.mycelium.cli.client.TimeConverter;
import io.mycelium.distribution.AtomicFile;
import io.mycelium.distribution.DurableFile;
import io.mycelium.fleet.api.ExportOrder;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.operator.RefusedException;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Writes the event log of a fleet, running or stopped, to a file. */
@Command(
    name = "export",
    description =
        "Writes the event log to a file that can be verified and queried without a fleet.",
    footer = TimeConverter.HELP)
final class AuditExportCommand extends FleetCommand {

  @Parameters(
      paramLabel = "FILE",
      description = "The file to create; an existing file is never overwritten.")
  private Path file = Path.of("");

  @Option(
      names = "--from",
      paramLabel = "TIME",
      converter = TimeConverter.class,
      description = "Leaves out tasks that ended earlier; with jsonl and csv, all earlier events.")
  private @Nullable Instant from;

  @Option(
      names = "--to",
      paramLabel = "TIME",
      converter = TimeConverter.class,
      description = "Leaves out later events.")
  private @Nullable Instant to;

  @Option(
      names = "--format",
      paramLabel = "FORMAT",
      description =
          "native (the default) or, for other tools, jsonl or csv, which can't be verified.")
  private String format = "native";

  @Option(
      names = "--skip-archives",
      description =
          "Leaves out archived tasks and sealed events, so that their files are not needed.")
  private boolean skipArchives;

  @Override
  public Integer call() {
    ExportOrder order = order();
    Path target = newFile(file);
    long bytes = withProgress("", status -> write(order, target, status));
    Resource written =
        new Resource(
            target.toString(), Map.of("bytes", bytes, "format", order.format().toString()));
    return done(
        written,
        "exported the event log to %s, %d KiB".formatted(target, Math.ceilDiv(bytes, 1024)));
  }

  /** The whole path of a file to create; refuses one that exists, or has no folder. */
  static Path newFile(Path file) {
    Path target = file.toAbsolutePath().normalize();
    if (Files.exists(target, LinkOption.NOFOLLOW_LINKS)) {
      throw new RefusedException(
          "%s already exists and is not overwritten; choose another name".formatted(target));
    }
    if (!Files.isDirectory(target.resolveSibling(""))) {
      throw new RefusedException(
          "the folder of %s does not exist; create it or choose another".formatted(target));
    }
    return target;
  }

  private ExportOrder order() {
    return checked(() -> new ExportOrder(ExportOrder.Format.named(format), from, to, skipArchives));
  }

  private long write(ExportOrder order, Path target, Consumer<String> status) {
    status.accept("0 KiB written");
    try {
      AtomicFile.replaceShared(
          target,
          draft -> {
            Files.createFile(draft, DurableFile.OWNER_ONLY);
            try (OutputStream out = new Counting(Files.newOutputStream(draft), status)) {
              FleetExports.write(fleet, order, out);
            }
            DurableFile.force(draft);
          });
      return Files.size(target);
    } catch (IOException e) {
      throw new RefusedException(
          "%s was not written: %s".formatted(target, RefusedException.reason(e)), e);
    }
  }

  private static final class Counting extends FilterOutputStream {
    private final Consumer<String> status;
    private long written;

    Counting(OutputStream out, Consumer<String> status) {
      super(out);
      this.status = status;
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      out.write(bytes, offset, length);
      written += length;
      status.accept((written >> 10) + " KiB written");
    }
  }
}
