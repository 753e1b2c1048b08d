package io.mycelium.benchmarks.host;

import com.sun.net.httpserver.HttpServer;
import io.mycelium.benchmarks.baseline.FelixPlugins;
import io.mycelium.benchmarks.baseline.Pf4jPlugins;
import io.mycelium.benchmarks.fixture.DistantRegistry;
import io.mycelium.benchmarks.measure.Row;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;

/** The parts of the benchmark {@code host}, each with its rows and targets. */
final class HostRows {
  private static final String BENCH = "host";
  private static final String FELIX = "Felix";
  private static final String PF4J = "PF4J";
  private static final String ARCHIVED = "archived ";
  private static final String VERSION = "1.0.0";
  private static final double MAX_MB = 15;
  private static final double MAX_CALL_NS = 1_000;
  private static final double MAX_TIMES_LOOKUP = 0.5;
  private static final double MAX_TIMES_CURL = 1.3;

  private final ApplicationJvms jvms;
  private final Path folder;
  private final int rounds;
  private final Path component;
  private final Path plugin;
  private final EchoReleases releases;

  HostRows(ApplicationJvms jvms, Path folder, int rounds) throws IOException {
    this.jvms = jvms;
    this.folder = folder;
    this.rounds = rounds;
    this.component = jvms.componentJar();
    this.plugin = jvms.pluginJar();
    this.releases = new EchoReleases(component, folder.resolve("small"));
    var _ = releases.publish(VERSION, 0);
  }

  List<Row> start() throws IOException, InterruptedException {
    List<Object> ours =
        List.of(releases.rootKeyId(), releases.folder().toUri(), folder.resolve("start"));
    List<Object> felix = List.of(FelixPlugins.class.getName(), plugin, folder.resolve(FELIX));
    List<Object> pf4j = List.of(Pf4jPlugins.class.getName(), plugin, folder.resolve(PF4J));
    // The first round fills the host's cache, and makes the archives.
    for (int round = 0; round <= rounds; round++) {
      String first = round == 0 ? "first " : "";
      jvms.run(first + BENCH, jvms.hostJars(), FirstCall.class, ours);
      jvms.run(first + FELIX, jvms.felixJars(), FirstCall.OfPeer.class, felix);
      jvms.run(first + PF4J, jvms.pf4jJars(), FirstCall.OfPeer.class, pf4j);
      jvms.run(first + ARCHIVED + BENCH, archive(BENCH), jvms.hostJars(), FirstCall.class, ours);
      jvms.run(
          first + ARCHIVED + FELIX,
          archive(FELIX),
          jvms.felixJars(),
          FirstCall.OfPeer.class,
          felix);
    }
    double time = jvms.median(BENCH, FirstCall.TIME);
    double heap = jvms.median(BENCH, FirstCall.HEAP);
    double jars = megabytes(jvms.hostJars());
    return List.of(
        by(
            "new JVM to the first result, by Felix",
            "ms",
            time,
            jvms.median(FELIX, FirstCall.TIME),
            1),
        Row.beside(
            BENCH,
            "new JVM to the first result, by PF4J",
            "ms",
            time,
            jvms.median(PF4J, FirstCall.TIME)),
        Row.beside(
            BENCH,
            "the same with archives of classes, by Felix",
            "ms",
            jvms.median(ARCHIVED + BENCH, FirstCall.TIME),
            jvms.median(ARCHIVED + FELIX, FirstCall.TIME)),
        Row.limited(BENCH, "idle heap", "MB", heap, MAX_MB),
        Row.beside(BENCH, "idle heap, by Felix", "MB", heap, jvms.median(FELIX, FirstCall.HEAP)),
        Row.beside(BENCH, "idle heap, by PF4J", "MB", heap, jvms.median(PF4J, FirstCall.HEAP)),
        Row.limited(BENCH, "jars", "MB", jars, MAX_MB),
        Row.beside(BENCH, "jars, by Felix", "MB", jars, megabytes(jvms.felixJars())),
        Row.beside(BENCH, "jars, by PF4J", "MB", jars, megabytes(jvms.pf4jJars())));
  }

  /** The flags with which a JVM keeps its loaded classes for the next start. */
  private List<String> archive(String name) {
    return List.of(
        "-XX:+AutoCreateSharedArchive",
        "-XX:SharedArchiveFile=" + folder.resolve(name + ".jsa"),
        "-Xlog:cds*=off");
  }

  private static double megabytes(List<Path> jars) {
    return jars.stream().mapToLong(jar -> jar.toFile().length()).sum() / 1e6;
  }

  List<Row> calls(int roundMs) throws IOException, InterruptedException {
    String group = "calls";
    runBesidePeers(group, CallCosts.class, roundMs);
    List<Row> rows = new ArrayList<>();
    for (String threads : List.of("", CallCosts.ON_TWO)) {
      double lease = jvms.median(group, CallCosts.LEASE + threads);
      for (String peer :
          List.of(CallCosts.FELIX_LOOKUP, CallCosts.FELIX_KEPT, CallCosts.PF4J_LOOKUP)) {
        Row row =
            by(
                "acquire and close%s, by %s".formatted(threads, peer),
                "ns",
                lease,
                jvms.median(group, peer + threads),
                MAX_TIMES_LOOKUP);
        rows.add(peer.equals(CallCosts.FELIX_LOOKUP) ? row : row.forInformation());
      }
    }
    for (String call : List.of(CallCosts.CALL, CallCosts.VIRTUAL_CALL, CallCosts.DIRECT_CALL)) {
      rows.add(Row.limited(BENCH, call, "ns", jvms.median(group, call), MAX_CALL_NS));
    }
    rows.add(
        Row.information(
            BENCH, "call of a plug-in of PF4J", "ns", jvms.median(group, CallCosts.PLAIN_CALL)));
    return rows;
  }

  List<Row> cycle(int roundMs) throws IOException, InterruptedException {
    String group = "cycle";
    runBesidePeers(group, CycleCosts.class, roundMs);
    double time = jvms.median(group, CycleCosts.HOST);
    return List.of(
        by("load and unload, by PF4J", "ms", time, jvms.median(group, CycleCosts.PF4J), 1),
        Row.beside(
            BENCH, "load and unload, by Felix", "ms", time, jvms.median(group, CycleCosts.FELIX)));
  }

  private void runBesidePeers(String group, Class<?> main, int roundMs)
      throws IOException, InterruptedException {
    jvms.run(
        group,
        Stream.of(jvms.hostJars(), jvms.felixJars(), jvms.pf4jJars())
            .flatMap(List::stream)
            .toList(),
        main,
        List.of(
            releases.rootKeyId(),
            releases.folder().toUri(),
            folder.resolve(group),
            plugin,
            rounds,
            roundMs));
  }

  List<Row> download(int megabytes) throws IOException, InterruptedException {
    String group = "download";
    EchoReleases large = new EchoReleases(component, folder.resolve("large"));
    Path bundle = large.publish(VERSION, megabytes * 1_000_000);
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    try (ExecutorService threads = Executors.newCachedThreadPool();
        Stream<Path> files = Files.list(large.folder())) {
      files.forEach(
          file ->
              server.createContext(
                  "/" + file.getFileName(), exchange -> DistantRegistry.serveFile(file, exchange)));
      server.setExecutor(threads);
      server.start();
      URI source = URI.create("http://127.0.0.1:%d/".formatted(server.getAddress().getPort()));
      jvms.run(
          group,
          jvms.hostJars(),
          DownloadCosts.class,
          List.of(
              large.rootKeyId(),
              source,
              folder.resolve(group),
              source + String.valueOf(bundle.getFileName()),
              rounds));
    } finally {
      server.stop(0);
    }
    double curl = jvms.median(group, DownloadCosts.CURL);
    return List.of(
        by(
            "web server to the first call, by curl and sha256sum",
            "ms",
            jvms.median(group, DownloadCosts.HOST),
            curl,
            MAX_TIMES_CURL),
        Row.beside(
            BENCH,
            "the same as a JVM's first download",
            "ms",
            jvms.median(group, DownloadCosts.FIRST),
            curl));
  }

  List<Row> updates(int cycles) throws IOException, InterruptedException {
    String group = "updates";
    jvms.run(
        group,
        jvms.hostJars(),
        UpdateCycles.class,
        List.of(component, folder.resolve(group), cycles));
    List<Row> rows = new ArrayList<>();
    for (String count : List.of(UpdateCycles.LOADS, UpdateCycles.UPDATES, UpdateCycles.CALLS)) {
      rows.add(
          Row.information(BENCH, count + " under eight threads", count, jvms.median(group, count)));
    }
    rows.add(
        Row.limited(
            BENCH, UpdateCycles.FAILED, "calls", jvms.median(group, UpdateCycles.FAILED), 0));
    rows.add(
        Row.limited(
            BENCH, UpdateCycles.LEAKED, "loaders", jvms.median(group, UpdateCycles.LEAKED), 0));
    return rows;
  }

  private static Row by(String metric, String unit, double value, double baseline, double limit) {
    return Row.limitedRatio(BENCH, metric, new Row.Compared(unit, value, baseline), limit);
  }
}
