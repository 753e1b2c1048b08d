package io.mycelium.benchmarks.swarm;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/**
 * The process of one of our hosts, for one race after the other; the package describes its
 * protocol.
 */
@Command(name = BenchPeerCommand.NAME, hidden = true)
public final class BenchPeerCommand implements Callable<Integer> {
  static final String NAME = "bench-peer";

  /** For the command line. */
  public BenchPeerCommand() {}

  @Override
  public Integer call() throws IOException {
    PrintStream out = new PrintStream(System.out, true, StandardCharsets.UTF_8);
    try (BufferedReader in =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
      for (String line = in.readLine(); line != null; line = in.readLine()) {
        String[] arguments = line.substring("enter ".length()).split("\t", -1);
        CommandLine.populateCommand(new PeerRole(), arguments).play(in, out);
        out.println("left");
      }
    }
    return 0;
  }
}
