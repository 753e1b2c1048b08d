package io.mycelium.benchmarks.consensus;

import static io.mycelium.benchmarks.consensus.ConsensusBench.BENCH;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.mycelium.benchmarks.measure.Contest;
import io.mycelium.benchmarks.measure.Row;
import io.mycelium.cli.startup.EmptyBundle;
import io.mycelium.cli.startup.TemporaryFleet;
import io.mycelium.fleet.api.Json;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;

/** A component's stream between two nodes, against a TLS socket between the same two JVMs. */
final class StreamRows {
  /** A rate of at least 0.8 of the socket's is a time of at most this many times its time. */
  private static final double MAX_TIME_RATIO = 1.25;

  private static final String LAYER = "layer";
  private static final String PROCESS = "process";
  private static final String SOCKET = "bare TLS socket";
  private static final String UNIT = "ms/GB";
  private static final double BYTES = (double) StreamComponent.BLOCKS * StreamComponent.BLOCK_BYTES;

  private StreamRows() {}

  static List<Row> measure(ConsensusBench.Run run) throws IOException {
    run.progress().printf("stream: starting two nodes%n").flush();
    Contest contest = new Contest();
    try (TemporaryFleet fleet =
        new TemporaryFleet(run.program(), 2, "mycelium.instance.idle-grace = 10m\n")) {
      fleet.run("keys", "generate", fleet.file("publisher").toString());
      publish(fleet, run.home(), LAYER);
      publish(fleet, run.home(), PROCESS);
      contest.add(SOCKET, transfer(fleet, LAYER, StreamComponent.SOCKET));
      contest.add(LAYER, transfer(fleet, LAYER, StreamComponent.STREAM));
      contest.add(PROCESS, transfer(fleet, PROCESS, StreamComponent.STREAM));
      contest.warmUp();
      for (int round = 1; round <= run.rounds(); round++) {
        run.progress().printf("stream: round %d of %d%n", round, run.rounds()).flush();
        contest.round();
      }
    }
    double socket = contest.of(SOCKET).median();
    String metric = "stream in the tier " + LAYER;
    Row.Compared layer = new Row.Compared(UNIT, contest.of(LAYER).median(), socket);
    List<Row> rows = new ArrayList<>();
    rows.add(Row.limitedRatio(BENCH, metric, layer, MAX_TIME_RATIO));
    rows.addAll(Row.spread(BENCH, metric, UNIT, contest.of(LAYER)));
    rows.addAll(Row.spread(BENCH, SOCKET, UNIT, contest.of(SOCKET)));
    rows.add(
        Row.beside(
            BENCH, "stream in the tier " + PROCESS, UNIT, contest.of(PROCESS).median(), socket));
    return rows;
  }

  /** Loads the receiver. The contestant's figure is in milliseconds for a gigabyte. */
  private static Contest.Contestant transfer(TemporaryFleet fleet, String tier, String operation) {
    String receiver = fleet.output("run", tier, StreamComponent.NODE, "--on", "node-2").strip();
    String input = "%s:=\"%s\"".formatted(StreamComponent.NODE, receiver);
    return () ->
        Long.parseLong(fleet.output("run", tier, operation, input, "--on", "node-1").strip())
            * 1e3
            / BYTES;
  }

  /** Publishes the component under the name of the tier that it asks for. */
  private static void publish(TemporaryFleet fleet, Path home, String tier) throws IOException {
    Path prepared = fleet.file(tier);
    Path jar = Files.createDirectories(prepared.resolve("content/lib")).resolve("stream.jar");
    Class<?> main = StreamComponent.class;
    String entry = main.getName().replace('.', '/') + ".class";
    try (InputStream in = Objects.requireNonNull(main.getResourceAsStream("/" + entry));
        JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar))) {
      out.putNextEntry(new JarEntry(entry));
      in.transferTo(out);
    }
    Path model = EmptyBundle.in(home).folder().resolve("declaration.json");
    ObjectNode declared = (ObjectNode) Json.MAPPER.readTree(model.toFile());
    declared
        .put("component", tier)
        .put("isolation", tier)
        .put("mainClass", main.getName())
        .put("moduleName", "stream")
        .put("memoryBytes", 128 << 20)
        .putObject("operations");
    Json.MAPPER.writeValue(prepared.resolve("declaration.json").toFile(), declared);
    String key = fleet.file("publisher.key").toString();
    String bundle = fleet.file(tier + ".bundle").toString();
    fleet.run("bundle", "create", prepared.toString(), "--key", key, "-o", bundle);
    fleet.run("release", "delegate", tier, fleet.file("publisher.pub").toString());
    fleet.run("release", "publish", bundle, "--key", key);
  }
}
