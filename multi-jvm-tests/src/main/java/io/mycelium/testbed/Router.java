package io.mycelium.testbed;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The namespace through which all packets between hosts pass, and where network faults act. It has
 * no link to the machine, and never answers for a host that is absent.
 */
final class Router implements AutoCloseable {
  private static final String SUBNET = "10.0.0.";
  private static final String ADDRESS = SUBNET + 254;

  private final Namespaces namespaces = Namespaces.create();
  private @Nullable DelayLine delayLine;

  /** Names nftables tables and orders routing rules; rule 1 is taken. */
  private int lastRule = 1;

  Router() {
    namespaces.runInNetwork(
        """
        cd /proc/sys/net/ipv4
        echo 1 >ip_forward
        echo 0 >conf/all/rp_filter
        echo 0 >conf/default/rp_filter
        ip link set lo up
        ip route add blackhole default
        """);
  }

  static String address(int number) {
    return SUBNET + number;
  }

  static boolean isOfAHost(InetAddress address) {
    return address.getHostAddress().startsWith(SUBNET);
  }

  /** Gives a host the interface {@code eth0} with this address. */
  void connect(Namespaces host, int number) {
    namespaces.runInNetwork(
        """
        ip link add "$1" type veth peer name eth0 netns "$2"
        ip address add "$3/32" dev "$1"
        ip link set "$1" up
        ip route add "$4/32" dev "$1"
        """,
        link(number),
        host.pid(),
        ADDRESS,
        address(number));
    host.runInNetwork(
        """
        ip link set lo up
        ip address add "$1/32" dev eth0
        ip link set eth0 up
        ip route add "$2/24" via "$3" dev eth0 onlink
        """,
        address(number),
        address(0),
        ADDRESS);
  }

  void disconnect(int number) {
    namespaces.runInNetwork("ip link delete \"$1\"", link(number));
  }

  private static String link(int number) {
    return "host" + number;
  }

  /** Drops the packets that match any of these nftables expressions; returns the undo action. */
  synchronized Runnable drop(String... matches) {
    String table = "ip fault" + ++lastRule;
    StringBuilder rules = new StringBuilder("add table %s\n".formatted(table));
    rules.append("add chain %s drops { type filter hook forward priority 0; }\n".formatted(table));
    for (String match : matches) {
      // A delayed packet passes twice, and must have only one chance to be lost.
      rules.append(
          "add rule %s drops iifname != \"%s\" %s drop\n"
              .formatted(table, DelayLine.DEVICE, match));
    }
    nft(rules.toString());
    return () -> nft("delete table " + table);
  }

  private void nft(String commands) {
    namespaces.runInNetwork("nft \"$1\"", commands);
  }

  /** Delays the packets from and to an address; returns the undo action. */
  synchronized Runnable delay(String address, Duration time) {
    Runnable remove = delayLine().add(address, time);
    int rule = ++lastRule;
    String rules =
        """
        ip rule "$1" priority "$2" from "$3" table 1
        ip rule "$1" priority "$2" to "$3" table 1
        """;
    namespaces.runInNetwork(rules, "add", rule, address);
    return () -> {
      namespaces.runInNetwork(rules, "delete", rule, address);
      remove.run();
    };
  }

  private DelayLine delayLine() {
    if (delayLine == null) {
      try {
        delayLine = new DelayLine(namespaces);
      } catch (IOException e) {
        throw new UncheckedIOException("delays need the device /dev/net/tun", e);
      }
      namespaces.runInNetwork(
          """
          ip link set "$1" txqueuelen 10000 up
          ip route add default dev "$1" table 1
          ip rule add priority 1 iif "$1" table main
          """,
          DelayLine.DEVICE);
    }
    return delayLine;
  }

  @Override
  public synchronized void close() {
    if (delayLine != null) {
      delayLine.close();
      delayLine = null;
    }
    namespaces.close();
  }
}
