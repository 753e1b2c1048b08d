package io.mycelium.benchmarks.swarm;

import io.mycelium.machine.warden.OwnProgram;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Starts and ends the processes of races. Our JVMs stay from one race to the next, without caches
 * or connections: a node runs for months, while a JVM that has just started mostly compiles.
 */
final class BenchProcesses implements AutoCloseable {
  private final Hosts hosts;
  private final Path logs;
  private final Map<Integer, BenchProcess> staying = new HashMap<>();

  /**
   * Creates the set without starting a process.
   *
   * @param logs a folder that outlasts the races
   */
  BenchProcesses(Hosts hosts, Path logs) {
    this.hosts = hosts;
    this.logs = logs;
  }

  /** Starts a host's part for an entrant; the process is not ready yet. */
  BenchProcess start(String entrant, int host, Part part) throws IOException {
    return switch (part) {
      case Part.Program(List<String> command) -> process(entrant, host, command);
      case Part.ColdPeer(List<String> role) -> peer(entrant, host).enter(role);
      case Part.Peer(List<String> role) -> staying(host).enter(role);
    };
  }

  private BenchProcess staying(int host) throws IOException {
    BenchProcess racer = staying.get(host);
    if (racer == null) {
      racer = peer("our node", host);
      staying.put(host, racer);
    }
    return racer;
  }

  private BenchProcess peer(String name, int host) throws IOException {
    return process(name, host, OwnProgram.command(List.of(BenchPeerCommand.NAME)));
  }

  private BenchProcess process(String name, int host, List<String> command) throws IOException {
    String title = "%s on host %d".formatted(name, host);
    return new BenchProcess(title, hosts.command(host, command), logs.resolve(title + ".log"));
  }

  /** Ends a finished race. The JVMs that stay take no processor time from the next one. */
  void dismiss(List<BenchProcess> racers) {
    for (BenchProcess racer : racers) {
      if (staying.containsValue(racer)) {
        racer.leave();
      } else {
        racer.close();
      }
    }
    BenchProcess.rest(List.copyOf(staying.values()));
  }

  @Override
  public void close() {
    staying.values().forEach(BenchProcess::close);
  }
}
