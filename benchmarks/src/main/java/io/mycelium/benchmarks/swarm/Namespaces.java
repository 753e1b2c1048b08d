package io.mycelium.benchmarks.swarm;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.cli.startup.RunFailedException;
import io.mycelium.fleet.api.Json;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Hosts that are network namespaces, joined by a bridge in a namespace of its own. Each link
 * carries so many bytes of payload a second, each way. The names have the process id of the bench,
 * so that a later one removes those of a bench that was killed.
 */
final class Namespaces implements Hosts {
  static final int MAX_HOSTS = 200;

  private static final String PREFIX = "mycelium-bench-";
  private static final String OWN = PREFIX + ProcessHandle.current().pid() + "-";
  private static final Path NAMES = Path.of("/run/netns");

  /** An Ethernet frame and the TCP payload in it: the rate is that of the payload. */
  private static final double FRAME_BY_PAYLOAD = 1514.0 / 1448;

  private Namespaces() {}

  /** Why this system or user can't create namespaces; empty if it can. */
  static Optional<String> refusal() {
    String name = OWN + "try";
    try {
      run("tc -V >/dev/null; ip netns add %s; ip netns delete %s".formatted(name, name));
      return Optional.empty();
    } catch (RunFailedException e) {
      return Optional.of(
          "network namespaces take root and the commands ip and tc (install iproute2): "
              + e.getMessage());
    }
  }

  /** Creates the hosts. */
  static Namespaces create(int hosts, int megabytesPerSecond) {
    if (hosts > MAX_HOSTS) {
      throw new RunFailedException("%d hosts, the limit is %d".formatted(hosts, MAX_HOSTS));
    }
    Namespaces made = new Namespaces();
    long bits = Math.round(megabytesPerSecond * 8e6 * FRAME_BY_PAYLOAD);
    StringBuilder script =
        new StringBuilder(
            """
            ip netns add %1$sbridge
            ip -n %1$sbridge link add br0 type bridge
            ip -n %1$sbridge link set br0 up
            """
                .formatted(OWN));
    IntStream.range(0, hosts).forEach(host -> script.append(link(host, made.address(host), bits)));
    try {
      removeLeft();
      run(script.toString());
      return made;
    } catch (RunFailedException e) {
      made.close();
      throw e;
    }
  }

  private static String link(int host, String address, long bitsPerSecond) {
    return """
    ip netns add %1$s%2$d
    ip link add name eth0 netns %1$s%2$d type veth peer name p%2$d netns %1$sbridge
    ip -n %1$s%2$d address add %3$s/24 dev eth0
    ip -n %1$s%2$d link set eth0 up
    ip -n %1$s%2$d link set lo up
    ip -n %1$sbridge link set p%2$d master br0
    ip -n %1$sbridge link set p%2$d up
    tc -n %1$s%2$d qdisc add dev eth0 root tbf rate %4$dbit burst 128kb limit 1mb
    tc -n %1$sbridge qdisc add dev p%2$d root tbf rate %4$dbit burst 128kb limit 1mb
    """
        .formatted(OWN, host, address, bitsPerSecond);
  }

  /** Removes the namespaces of benches that no longer run. */
  private static void removeLeft() {
    names()
        .filter(
            name ->
                ProcessHandle.of(Long.parseLong(name.substring(PREFIX.length()).split("-", 2)[0]))
                    .isEmpty())
        .forEach(Namespaces::delete);
  }

  private static Stream<String> names() {
    if (!Files.isDirectory(NAMES)) {
      return Stream.of();
    }
    try (Stream<Path> all = Files.list(NAMES)) {
      return all
          .map(path -> path.getFileName().toString())
          .filter(name -> name.matches(PREFIX + "\\d+-\\w+"))
          .toList()
          .stream();
    } catch (IOException e) {
      throw new RunFailedException("cannot list " + NAMES, e);
    }
  }

  /** A missing namespace is fine: after an interrupt, two threads delete the same ones. */
  private static void delete(String name) {
    run("ip netns delete %1$s || test ! -e %2$s/%1$s".formatted(name, NAMES));
  }

  @Override
  public String address(int host) {
    return "10.77.0." + (host + 1);
  }

  @Override
  public List<String> command(int host, List<String> command) {
    List<String> inside = new ArrayList<>(List.of("ip", "netns", "exec", OWN + host));
    inside.addAll(command);
    return inside;
  }

  @Override
  public long sentBytes(int host) {
    // The bridge's port counts the bytes that crossed the link: those sent, without the drops.
    String links = run("ip -n %sbridge -s -j link show dev p%d".formatted(OWN, host));
    try {
      JsonNode link = Json.MAPPER.readTree(links).path(0);
      return link.path("stats64").path("rx").path("bytes").asLong();
    } catch (IOException e) {
      throw new RunFailedException("expected link counters, got '%s'".formatted(links), e);
    }
  }

  private static String run(String script) {
    try {
      Process shell =
          new ProcessBuilder("sh", "-e", "-c", script).redirectErrorStream(true).start();
      shell.getOutputStream().close();
      String output = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      if (shell.waitFor() != 0) {
        throw new RunFailedException(output.strip());
      }
      return output;
    } catch (IOException e) {
      throw new RunFailedException(String.valueOf(e.getMessage()), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new RunFailedException("interrupted", e);
    }
  }

  /** Removes all namespaces of these hosts; the links go with them. */
  @Override
  public void close() {
    closeAll();
  }

  /** Removes all namespaces that this process has created. */
  static void closeAll() {
    names().filter(name -> name.startsWith(OWN)).forEach(Namespaces::delete);
  }
}
