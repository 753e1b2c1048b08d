package io.mycelium.machine.identity;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.mycelium.fleet.operator.WardenException;
import io.mycelium.machine.egress.HostAddresses;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * This machine's address for other machines, stored in {@code machine.json}. A fleet directory
 * without it runs on loopback.
 *
 * @param advertise the DNS name or IP address that others use; empty to take, at each start, the
 *     local address of the route to {@code peer}
 * @param bind the IP address to listen on; empty for the advertised one
 * @param zone the zone of its nodes; empty for that of the settings
 * @param peer the IP address through which the machine joined; empty for the founder
 * @param embedded whether its last start was on the embedded journal, so that its fleet has no
 *     member on another machine
 */
public record Machine(
    String advertise,
    String bind,
    String zone,
    String peer,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean embedded) {
  static final String FILE = "machine.json";

  private static final String LABEL = "[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?";
  private static final Pattern NAME =
      Pattern.compile("(%s\\.)*(?=[a-z])%s".formatted(LABEL, LABEL));
  private static final Pattern IP = Pattern.compile("([0-9]{1,3}\\.){3}[0-9]{1,3}|.*:.*");
  private static final Pattern ZONE = Pattern.compile("[\\p{L}\\p{N}._-]{0,64}");

  /** The API's URL must fit into a node's card. */
  private static final int MAX_HOST_LENGTH = 112;

  private static final int DISCARD_PORT = 9;

  /** Normalizes the addresses, and refuses invalid ones. */
  public Machine {
    advertise = advertise.isEmpty() ? "" : host(advertise);
    bind = bind.isEmpty() ? "" : bindAddress(bind);
    requireZone(zone);
  }

  /** A machine that has not started on the embedded journal. */
  public Machine(String advertise, String bind, String zone, String peer) {
    this(advertise, bind, zone, peer, false);
  }

  /** A copy for a start on the embedded journal, or on another store. */
  public Machine withEmbedded(boolean now) {
    return new Machine(advertise, bind, zone, peer, now);
  }

  /** The machine of a fleet directory, if it has an advertised address. */
  public static Optional<Machine> of(Path root) {
    return PrivateFiles.read(root.resolve(FILE), Machine.class);
  }

  /** Stores the machine in a fleet directory. */
  public void write(Path root) {
    PrivateFiles.write(root.resolve(FILE), this);
  }

  /** A copy with the options that were given. A new address drops the old bind address. */
  public Machine with(
      @Nullable String newAdvertise, @Nullable String newBind, @Nullable String newZone) {
    String host = newAdvertise == null ? advertise : host(newAdvertise);
    boolean keepsBind =
        host.equals(advertise) || literal(bind).filter(InetAddress::isAnyLocalAddress).isPresent();
    return new Machine(
        host,
        Objects.requireNonNullElse(newBind, keepsBind ? bind : ""),
        Objects.requireNonNullElse(newZone, zone),
        peer,
        embedded);
  }

  /** Refuses a zone that is no plain name. */
  public static void requireZone(String zone) {
    if (!ZONE.matcher(zone).matches()) {
      throw new WardenException(
          "the zone '%s' is not up to 64 letters, digits, '.', '_' and '-'".formatted(zone));
    }
  }

  /** A DNS name in lower case, or an IP address as the JDK writes it. */
  public static String host(String text) {
    String host = text.strip().toLowerCase(Locale.ROOT).replaceFirst("\\.$", "");
    Optional<InetAddress> ip = literal(host);
    if (ip.isPresent()) {
      InetAddress address = ip.get();
      if (address.isAnyLocalAddress()
          || address.isMulticastAddress()
          || host.contains("%")
          || (address instanceof Inet6Address && address.isLinkLocalAddress())) {
        throw new WardenException(
            "other machines can't connect to %s; give --advertise this machine's own address, and use --bind to listen on all"
                .formatted(host));
      }
      return address.getHostAddress();
    }
    if (host.length() > MAX_HOST_LENGTH || !NAME.matcher(host).matches()) {
      throw new WardenException(
          "--advertise is '%s'; give an IP address or a DNS name of up to %d characters, without scheme and port"
              .formatted(text, MAX_HOST_LENGTH));
    }
    return host;
  }

  private static String bindAddress(String text) {
    return literal(text.strip())
        .orElseThrow(
            () ->
                new WardenException(
                    "--bind is '%s'; give an IP address of this machine, or 0.0.0.0 or :: for all"
                        .formatted(text)))
        .getHostAddress();
  }

  private static Optional<InetAddress> literal(String text) {
    try {
      // The JDK would also take "10.1" or "7" for an address.
      return IP.matcher(text).matches()
          ? Optional.of(InetAddress.ofLiteral(text))
          : Optional.empty();
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  /** Whether this machine advertises that IP address now. It may query DNS. */
  public boolean isAt(String ip) {
    try {
      return literal(ip.replaceAll("[\\[\\]]", "")).equals(Optional.of(resolve()));
    } catch (WardenException unknown) {
      return false;
    }
  }

  /** The IP address that is advertised now. It may query DNS. */
  public InetAddress resolve() {
    if (advertise.isEmpty()) {
      return routeToPeer();
    }
    try {
      return intended(
          advertise, HostAddresses.choose(List.of(InetAddress.getAllByName(advertise))));
    } catch (UnknownHostException e) {
      throw new WardenException(
          "the name %s can't be resolved; correct --advertise, or give an IP address"
              .formatted(advertise),
          e);
    }
  }

  /** Debian and Ubuntu map a machine's own name to 127.0.1.1, where no other machine reaches it. */
  static InetAddress intended(String host, InetAddress resolved) {
    if (resolved.isLoopbackAddress() && literal(host).isEmpty() && !host.endsWith("localhost")) {
      throw new WardenException(
          "the name %s is the loopback address %s on this machine; correct /etc/hosts, or give --advertise an IP address"
              .formatted(host, resolved.getHostAddress()));
    }
    return resolved;
  }

  private InetAddress routeToPeer() {
    // Connecting a datagram socket chooses the route and sends nothing.
    try (DatagramSocket socket = new DatagramSocket()) {
      socket.connect(new InetSocketAddress(InetAddress.ofLiteral(peer), DISCARD_PORT));
      return socket.getLocalAddress();
    } catch (IOException e) {
      throw new WardenException(
          "this machine has no route to %s (%s); connect it, or name its address with --advertise"
              .formatted(peer, e.getMessage()),
          e);
    }
  }
}
