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

/** Writes of a component to the Raft group of three nodes, against bare Ratis and etcd. */
final class RaftRows {

  private static final double MAX_TIME_RATIO = 1.2;

  private static final int WARM_UP_ROUNDS = 3;
  private static final String COMPONENT = "advanced-consensus";
  private static final String LOAD = "load";
  private static final String OURS = "Raft through the component";
  private static final String RATIS = "bare Ratis";
  private static final String UNIT = "commits/s";

  private RaftRows() {}

  static List<Row> measure(ConsensusBench.Run run) throws IOException, InterruptedException {
    run.progress().printf("raft: starting three nodes%n").flush();
    Path bundle = run.home().resolve("components/" + COMPONENT + "/target/bundle");
    Contest contest = new Contest();
    try (TemporaryFleet fleet = new TemporaryFleet(run.program(), 3, "");
        RaftBaselines baselines = new RaftBaselines(fleet.file("baselines"))) {
      fleet.run("keys", "generate", fleet.file("publisher").toString());
      publish(fleet, COMPONENT, bundle);
      publish(fleet, LOAD, prepareLoad(fleet.file(LOAD), run.home(), bundle));
      fleet.run(
          "resident",
          "add",
          "consensus",
          "--component",
          COMPONENT,
          "--operation",
          "serve",
          "--on",
          "sclerotia");
      BftRows.awaitMembers(fleet, "raft.status", 3);
      contest.add(
          OURS,
          () -> Double.parseDouble(fleet.output("run", LOAD, "put", "--on", "node-1").strip()));
      contest.add(RATIS, baselines.ratis(bundle.resolve("content/lib")));
      if (RaftBaselines.hasEtcd()) {
        contest.add("etcd", baselines.etcd());
      } else {
        run.progress().printf("raft: etcd is not on the PATH, so it has no row%n").flush();
      }
      run.progress().printf("raft: warming up%n").flush();
      for (int round = 0; round < WARM_UP_ROUNDS; round++) {
        contest.warmUp();
      }
      for (int round = 1; round <= run.rounds(); round++) {
        run.progress().printf("raft: round %d of %d%n", round, run.rounds()).flush();
        contest.round();
      }
    }
    List<Row> rows = new ArrayList<>();
    Row.Compared time =
        new Row.Compared(
            "us/commit", 1e6 / contest.of(OURS).median(), 1e6 / contest.of(RATIS).median());
    rows.add(Row.limitedRatio(BENCH, OURS + ", against " + RATIS, time, MAX_TIME_RATIO));
    for (String name : contest.names()) {
      rows.add(Row.information(BENCH, name, UNIT, contest.of(name).median()));
      rows.addAll(Row.spread(BENCH, name, UNIT, contest.of(name)));
    }
    return rows;
  }

  private static Path prepareLoad(Path prepared, Path home, Path provider) throws IOException {
    Path lib = Files.createDirectories(prepared.resolve("content/lib"));
    Files.copy(
        provider.resolve("content/lib/consensus-api-0.1.0.jar"), lib.resolve("contract.jar"));
    Class<?> main = RaftLoadComponent.class;
    String entry = main.getName().replace('.', '/') + ".class";
    try (InputStream in = Objects.requireNonNull(main.getResourceAsStream("/" + entry));
        JarOutputStream out = new JarOutputStream(Files.newOutputStream(lib.resolve("load.jar")))) {
      out.putNextEntry(new JarEntry(entry));
      in.transferTo(out);
    }
    Path model = EmptyBundle.in(home).folder().resolve("declaration.json");
    ObjectNode declared = (ObjectNode) Json.MAPPER.readTree(model.toFile());
    declared.put("component", LOAD).put("mainClass", main.getName()).put("moduleName", LOAD);
    declared.putObject("operations");
    declared
        .putArray("requires")
        .addObject()
        .put("contract", RaftLoadComponent.CONTRACT)
        .put("range", "^1.0.0");
    Json.MAPPER.writeValue(prepared.resolve("declaration.json").toFile(), declared);
    return prepared;
  }

  private static void publish(TemporaryFleet fleet, String component, Path prepared) {
    String key = fleet.file("publisher.key").toString();
    String bundle = fleet.file(component + ".bundle").toString();
    fleet.run("bundle", "create", prepared.toString(), "--key", key, "-o", bundle);
    fleet.run("release", "delegate", component, fleet.file("publisher.pub").toString());
    fleet.run("release", "publish", bundle, "--key", key);
  }
}
