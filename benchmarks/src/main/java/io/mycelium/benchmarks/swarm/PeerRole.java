package io.mycelium.benchmarks.swarm;

import io.mycelium.benchmarks.fixture.LargeBundle;
import io.mycelium.distribution.download.DownloadReport;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The role of one of our nodes in one race. The node begins with only the content of its folder.
 */
final class PeerRole {
  private static final int PORT = 7077;
  private static final int STEPS = 1_000;

  @Parameters(index = "0", paramLabel = "DIR", description = "Where its cache is.")
  private Path folder = Path.of("");

  @Parameters(index = "1", paramLabel = "BUNDLE", description = "The folder of the bundle.")
  private Path bundle = Path.of("");

  @Parameters(index = "2", paramLabel = "ADDRESS", description = "Where it listens.")
  private String address = "";

  @Parameters(index = "3", paramLabel = "HOST", description = "Its number.")
  private int host;

  @Parameters(index = "4", paramLabel = "N", description = "How many hosts there are.")
  private int hosts;

  @Option(names = "--has", description = "It has the bundle.")
  private boolean has;

  @Option(names = "--lies", description = "Bits of it are flipped, and it serves it all the same.")
  private boolean lies;

  @Option(names = "--asks", description = "Which hosts it asks (default: all).", split = ",")
  private @Nullable List<Integer> asks;

  @Option(names = "--old", description = "Another version that it has; it asks no host then.")
  private @Nullable Path old;

  @Option(names = "--trusts", description = "The address of a trusted source.")
  private @Nullable String trusted;

  @Option(names = "--tells", description = "It says how far it is.")
  private boolean tells;

  /** Gets ready, fetches if it is told to, and serves until it is told to leave. */
  void play(BufferedReader in, PrintStream out) throws IOException {
    LargeBundle wanted = LargeBundle.open(bundle);
    try (SwarmPeer peer =
        new SwarmPeer(folder, wanted, new InetSocketAddress(address, PORT), host)) {
      if (old != null) {
        peer.take(LargeBundle.open(old));
        asks = List.of();
      }
      if (has) {
        peer.take(wanted);
      }
      if (lies) {
        peer.rot();
      }
      out.println("ready " + peer.card(hosts));
      long idleSince = System.nanoTime();
      for (String line = in.readLine();
          line != null && !line.equals("leave");
          line = in.readLine()) {
        long idle = System.nanoTime() - idleSince;
        String[] cards = line.split(" ", -1);
        out.println("done " + download(peer, List.of(cards).subList(1, cards.length), idle, out));
      }
    }
  }

  private String download(SwarmPeer peer, List<String> cards, long idleNanos, PrintStream out) {
    List<Integer> others = asks;
    if (others == null) {
      others = new ArrayList<>();
      for (int i = 1; i < hosts; i++) {
        others.add((host + i) % hosts);
      }
    }
    long[] told = {0};
    DownloadReport report =
        peer.download(
            cards,
            others,
            trusted,
            (verified, all) -> {
              if (tells && verified - told[0] >= all / STEPS) {
                told[0] = verified;
                out.println("at " + verified);
              }
            });
    return figures(report, peer.readyMs(idleNanos));
  }

  private static String figures(DownloadReport report, double readyMs) {
    long badOfOne =
        report.sources().keySet().stream()
            .mapToLong(
                id -> report.blamed().stream().filter(each -> each.source().equals(id)).count())
            .max()
            .orElse(0);
    return "resumed=%d readyMs=%d badOfOne=%d"
        .formatted(report.resumedBytes(), Math.round(readyMs), badOfOne);
  }
}
