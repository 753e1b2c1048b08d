package io.mycelium.services.network;

import io.mycelium.api.Processes;
import io.mycelium.support.Executables;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.SocketException;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Reads and changes the machine's network with ip, wg and nft.
 *
 * @param owner marks what this node has created
 */
record HostNetwork(Commands commands, String owner) {
  /** Two of them and a command fit into the node's default limit for a component's programs. */
  private static final long DAEMON_BYTES = 448L << 20;

  private static final Map<String, String> DAEMON_ENVIRONMENT =
      Map.of("LOG_LEVEL", "silent", "GOMEMLIMIT", "192MiB");
  private static final int MAX_START_POLLS = 100;
  private static final Duration START_POLL = Duration.ofMillis(100);

  /** The kernel removes an address that is not confirmed by then, even if the node has died. */
  private static final String TRIAL_SECONDS = "30";

  /** Fails for a missing program or privilege, but not for what may pass, such as a full disk. */
  void requireTools() throws IOException, InterruptedException {
    for (String program : List.of("ip", "nft", "wg")) {
      Commands.find(program, Commands.PATH);
    }
    try {
      commands.run("nft", "list", "tables");
    } catch (IOException e) {
      if (String.valueOf(e.getMessage()).contains("CAP_NET_ADMIN")) {
        throw e;
      }
    }
  }

  HostState state() throws IOException, InterruptedException {
    return HostState.parse(
        owner,
        json("ip -json link show"),
        json("ip -json -4 address show"),
        json("ip -json -4 route show table all"),
        commands.run("nft", "list", "tables"));
  }

  private String json(String command) throws IOException, InterruptedException {
    String output = commands.run(command.split(" ", -1));
    if (!output.strip().endsWith("]")) {
      throw new IOException(
          "the output of '%s' is incomplete: is the disk of %s full?"
              .formatted(command, commands.folder()));
    }
    return output;
  }

  NodePlan.Actual actual(HostState host, Overlay overlay) throws IOException, InterruptedException {
    String table = host.table(overlay.name());
    return new NodePlan.Actual(
        host,
        host.own(overlay.name()).isPresent()
            ? Device.parse(commands.run("wg", "show", overlay.link(), "dump"))
            : Device.ABSENT,
        host.tables().contains(table) ? rules(table) : "");
  }

  String rules(String table) throws IOException, InterruptedException {
    return commands.run("nft", "list", "table", "inet", table);
  }

  static boolean isFree(long port) {
    try (DatagramSocket _ = new DatagramSocket((int) port)) {
      return true;
    } catch (SocketException e) {
      return false;
    }
  }

  /** Takes a step. A new address expires unless it is {@linkplain #confirm confirmed}. */
  void take(NodePlan.Step step, NodePlan.Wanted wanted, String table)
      throws IOException, InterruptedException {
    Overlay overlay = wanted.overlay();
    String link = overlay.link();
    switch (step) {
      case CREATE -> create(link);
      case RULES ->
          commands.runWith(Firewall.script(table, overlay, wanted.address()), "nft", "-f");
      case LINK -> commands.run("ip", "link", "set", "dev", link, "mtu", "" + overlay.mtu(), "up");
      case PEERS -> commands.runWith(wanted.configuration(), "wg", "syncconf", link);
      case ADDRESS -> {
        commands.run("ip", "-4", "address", "flush", "dev", link);
        address(wanted, TRIAL_SECONDS);
      }
    }
  }

  void confirm(NodePlan.Wanted wanted) throws IOException, InterruptedException {
    address(wanted, "forever");
  }

  private void address(NodePlan.Wanted wanted, String lifetime)
      throws IOException, InterruptedException {
    String command =
        "ip address replace %s dev %s valid_lft %s preferred_lft %s"
            .formatted(wanted.addressWithPrefix(), wanted.overlay().link(), lifetime, lifetime);
    commands.run(command.split(" ", -1));
  }

  private void create(String link) throws IOException, InterruptedException {
    // One program creates and marks the interface, so that no cancellation comes between the two.
    String mark = "link set dev %s alias %s\n".formatted(link, owner);
    try {
      commands.runWith("link add name " + link + " type wireguard\n" + mark, "ip", "-batch");
    } catch (IOException e) {
      String said = String.valueOf(e.getMessage());
      if (!said.contains("Unknown device type") && !said.contains("not supported")) {
        throw e;
      }
      Processes.Child daemon =
          commands.start(DAEMON_BYTES, DAEMON_ENVIRONMENT, "wireguard-go", "-f", link);
      boolean marked = false;
      try {
        awaitStart(daemon, link);
        commands.runWith(mark, "ip", "-batch");
        marked = true;
      } finally {
        if (!marked) {
          daemon.stop(Duration.ZERO);
        }
      }
    }
  }

  private void awaitStart(Processes.Child daemon, String link)
      throws IOException, InterruptedException {
    for (int i = 0; i < MAX_START_POLLS && Executables.exit(daemon, START_POLL).isEmpty(); i++) {
      if (List.of(commands.run("wg", "show", "interfaces").split("\\s+", -1)).contains(link)) {
        return;
      }
    }
    throw new IOException(
        "wireguard-go did not create %s: it needs /dev/net/tun, and write access to /run/wireguard"
            .formatted(link));
  }

  /** Removes what this node has created for an overlay; wireguard-go ends with its interface. */
  void remove(String overlay, HostState host) throws IOException, InterruptedException {
    if (host.own(overlay).isPresent()) {
      commands.run("ip", "link", "delete", "dev", Overlay.LINK_PREFIX + overlay);
    }
    if (host.tables().contains(host.table(overlay))) {
      commands.run("nft", "delete", "table", "inet", host.table(overlay));
    }
  }
}
