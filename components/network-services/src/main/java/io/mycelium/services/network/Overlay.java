package io.mycelium.services.network;

import io.mycelium.support.Fields;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The declaration of an overlay network.
 *
 * @param port the UDP port of WireGuard on each node
 * @param allow the connections that a node accepts from the others, as {@link Firewall} reads them
 * @param rotateDays the age at which a node replaces its key
 * @param rotation the task that last asked for new keys; empty if none has
 * @param revision from 1, up by one with each change
 */
record Overlay(
    String name,
    Subnet subnet,
    long port,
    long mtu,
    List<String> allow,
    long rotateDays,
    String rotation,
    long revision) {
  static final int MAX_OVERLAYS = 8;
  static final String LINK_PREFIX = "my-";

  private static final Pattern NAME = Pattern.compile("[a-z][a-z0-9-]{0,11}");
  private static final long FIRST_PORT = 51_820;
  private static final long MIN_MTU = 576;
  private static final List<String> FIELDS =
      List.of("name", "subnet", "port", "mtu", "allow", "rotateDays", "expected");

  /** "This network", loopback, link-local, and multicast with all above it. */
  private static final List<String> RESERVED =
      List.of("0.0.0.0/8", "127.0.0.0/8", "169.254.0.0/16", "224.0.0.0/3");

  Overlay {
    checkName(name);
    if (subnet.prefix() < 8
        || subnet.prefix() > 30
        || RESERVED.stream().map(Subnet::parse).anyMatch(subnet::overlaps)) {
      throw new IllegalArgumentException(
          "subnet %s needs a prefix from /8 to /30, outside of %s".formatted(subnet, RESERVED));
    }
    if (mtu < MIN_MTU) {
      throw new IllegalArgumentException("mtu is %d, the least is %d".formatted(mtu, MIN_MTU));
    }
  }

  static boolean isName(String name) {
    return NAME.matcher(name).matches();
  }

  private static void checkName(String name) {
    if (!isName(name)) {
      throw new IllegalArgumentException(
          "name '%s' must be 1 to 12 characters of a-z, 0-9 and '-', starting with a letter"
              .formatted(name));
    }
  }

  /** The name of its network interface. */
  String link() {
    return LINK_PREFIX + name;
  }

  /** The declaration that an operator's input asks for; omitted fields keep their values. */
  static Overlay requested(Fields input, Map<String, Overlay> declared) {
    var _ = input.only(FIELDS.toArray(String[]::new));
    String name = input.nonBlank("name");
    checkName(name);
    Overlay before = declared.get(name);
    Map<String, @Nullable Object> fields = new LinkedHashMap<>();
    if (before == null) {
      long port = FIRST_PORT;
      while (declared.values().stream().map(Overlay::port).toList().contains(port)) {
        port++;
      }
      fields.put("port", port);
    } else {
      fields.putAll(before.fields());
    }
    fields.putAll(input.values());
    Overlay wanted = of(Fields.of(fields));
    declared.values().forEach(wanted::checkBeside);
    if (before == null && declared.size() >= MAX_OVERLAYS) {
      throw new IllegalArgumentException(
          "the fleet has %d overlays, which is the limit: remove one".formatted(MAX_OVERLAYS));
    }
    return before == null || wanted.equals(before) ? wanted : wanted.revised(wanted.rotation);
  }

  private void checkBeside(Overlay other) {
    if (other.name.equals(name)) {
      if (!other.subnet.equals(subnet)) {
        throw new IllegalArgumentException(
            "overlay '%s' has the subnet %s, which can't become %s: remove the overlay first"
                .formatted(name, other.subnet, subnet));
      }
    } else if (other.subnet.overlaps(subnet)) {
      throw new IllegalArgumentException(
          "subnet %s overlaps %s of overlay '%s': choose another"
              .formatted(subnet, other.subnet, other.name));
    } else if (other.port == port) {
      throw new IllegalArgumentException(
          "port %d belongs to overlay '%s': choose another".formatted(port, other.name));
    }
  }

  /** The next revision, with this request for new keys. */
  Overlay revised(String nextRotation) {
    return new Overlay(name, subnet, port, mtu, allow, rotateDays, nextRotation, revision + 1);
  }

  /** Reads what {@link #fields} wrote. */
  static Overlay of(Fields input) {
    return new Overlay(
        input.nonBlank("name"),
        Subnet.parse(input.nonBlank("subnet")),
        input.number("port", FIRST_PORT, 65_535),
        input.number("mtu", 1420, 9000),
        Firewall.parse(input.nonBlank("allow", "icmp")),
        input.number("rotateDays", 30, 3650),
        input.nonBlank("rotation", ""),
        input.number("revision", 1, Long.MAX_VALUE));
  }

  Map<String, @Nullable Object> fields() {
    Map<String, @Nullable Object> fields = new LinkedHashMap<>();
    fields.put("name", name);
    fields.put("subnet", subnet.toString());
    fields.put("port", port);
    fields.put("mtu", mtu);
    fields.put("allow", allow.isEmpty() ? "none" : String.join(", ", allow));
    fields.put("rotateDays", rotateDays);
    if (!rotation.isEmpty()) {
      fields.put("rotation", rotation);
    }
    fields.put("revision", revision);
    return fields;
  }

  /** A line for each field that differs from an earlier declaration. */
  List<String> changesFrom(@Nullable Overlay before) {
    if (before == null) {
      return List.of("new overlay");
    }
    Map<String, @Nullable Object> old = before.fields();
    return fields().entrySet().stream()
        .filter(field -> !Objects.equals(field.getValue(), old.get(field.getKey())))
        .filter(field -> !field.getKey().equals("revision"))
        .map(
            field ->
                "%s: %s -> %s".formatted(field.getKey(), old.get(field.getKey()), field.getValue()))
        .toList();
  }
}
