package io.mycelium.benchmarks.scale;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.benchmarks.fixture.DelayedLink;
import io.mycelium.cli.startup.RunFailedException;
import io.mycelium.distribution.SparePorts;
import io.mycelium.fleet.api.Json;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.warden.ControlLine;
import io.mycelium.machine.warden.MemberAddress;
import io.mycelium.machine.warden.OwnProgram;
import io.mycelium.persistence.h2.server.JournalServer;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;

/**
 * The members of a fleet, all in one child process. They reach each other through delayed links.
 */
final class HostedMembers implements AutoCloseable {
  /** The short periods let the readers of the feed do in seconds what they do in minutes. */
  private static final String SETTINGS =
      """
      mycelium.profile = lan
      mycelium.audit.checkpoint-every = 3s
      mycelium.views { save-every = 1s, save-after-events = 100 }
      mycelium.start-limit = 3m
      pekko.cluster { leader-actions-interval = 200ms, periodic-tasks-initial-delay = 100ms }
      pekko.cluster.sharding.retry-interval = 200ms
      pekko.cluster.failure-detector.acceptable-heartbeat-pause = 2m
      """;

  private static final List<String> FLAGS =
      List.of(
          "-Xms1g",
          "-Xmx3g",
          "-XX:TieredStopAtLevel=1",
          "-XX:ReservedCodeCacheSize=128m",
          "-D%s=%s".formatted(CqlCounter.PROPERTY, CqlCounter.class.getName()));

  private static final int LOG_LINES = 30;

  private final FleetDirectory fleet;
  private final Duration roundTrip;

  /** Each member has its own address, with its link on this port and Pekko on the next. */
  private final int linkPort = SparePorts.next();

  private final Path log;
  private final Process process;
  private final BufferedReader answers;
  private final Writer orders;
  private final Thread ending;
  private final List<DelayedLink> links = new ArrayList<>();
  private final List<URI> apis = new ArrayList<>();

  /** Starts the process, and admits the most members that it will have. */
  HostedMembers(FleetDirectory fleet, int most, Duration roundTrip) throws IOException {
    this.fleet = fleet;
    this.roundTrip = roundTrip;
    this.log = fleet.root().resolveSibling("members.log");
    Files.writeString(
        fleet.root().resolve(FleetDirectory.OPERATOR_FILE),
        SETTINGS
            + "pekko.remote.artery { canonical.port = %d, bind.port = %d, advanced.instruments = [%s] }"
                .formatted(linkPort, linkPort + 1, MessageCounter.class.getName()));
    for (int index = 0; index < most; index++) {
      fleet.admit(name(index), InstantSource.system(), new SecureRandom());
    }
    List<String> command = new ArrayList<>(OwnProgram.command(List.of(BenchMembersCommand.NAME)));
    command.addAll(command.indexOf("-cp"), FLAGS);
    this.process = OwnProgram.process(command).redirectError(log.toFile()).start();
    this.answers = process.inputReader(UTF_8);
    this.orders = process.outputWriter(UTF_8);
    this.ending = Thread.ofPlatform().unstarted(process::destroyForcibly);
    Runtime.getRuntime().addShutdownHook(ending);
  }

  /** The name of a member, counted from 0. */
  static String name(int index) {
    return "node-" + (index + 1);
  }

  /** The APIs of the members that run. */
  List<URI> apis() {
    return List.copyOf(apis);
  }

  /** Starts members side by side until there are so many; returns when all are ready. */
  void growTo(int size) throws IOException {
    String root = fleet.root().toString();
    String journal = fleet.journal().resolve(JournalServer.CONNECTION_FILE).toString();
    for (int index = apis.size(); index < size; index++) {
      List<MemberAddress> seeds =
          index == 0 ? List.of() : List.of(new MemberAddress(host(0), linkPort));
      links.add(
          new DelayedLink(
              new InetSocketAddress(host(index), linkPort),
              address(host(index), linkPort + 1),
              roundTrip));
      apis.add(address(FleetDirectory.HOST, SparePorts.next()));
      orders.write(
          new ControlLine.Run(root, name(index), seeds, journal, apis.getLast().getPort()).line()
              + "\n");
    }
    var _ = sent();
  }

  private String host(int index) {
    return fleet.identity(name(index)).host();
  }

  private static URI address(String host, int port) {
    return URI.create("http://%s:%d".formatted(host, port));
  }

  /** The counts of the messages that the members have sent so far. */
  BenchMembersCommand.Sent sent() throws IOException {
    String answer = null;
    if (process.isAlive()) {
      orders.append('\n').flush();
      answer = answers.readLine();
    }
    if (answer == null) {
      List<String> lines = Files.readAllLines(log);
      throw new RunFailedException(
          "the members have ended:\n"
              + String.join(
                  "\n", lines.subList(Math.max(0, lines.size() - LOG_LINES), lines.size())));
    }
    return Json.MAPPER.readValue(answer, BenchMembersCommand.Sent.class);
  }

  @Override
  public void close() throws IOException {
    process.destroyForcibly().onExit().join();
    Runtime.getRuntime().removeShutdownHook(ending);
    for (DelayedLink link : links) {
      link.close();
    }
  }
}
