package io.mycelium.services.network;

import io.mycelium.api.json.Json;
import io.mycelium.support.Fields;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The addresses and public keys of the nodes of one overlay, by node id. */
record Allocation(Map<String, Member> members) {
  /** With their keys they fit into one value of the store. */
  static final int MAX_MEMBERS = 128;

  private static final Pattern KEY = Pattern.compile("[A-Za-z0-9+/]{43}=");

  /** A node's address in the overlay and its public key. */
  record Member(String address, String key) {
    Member {
      address = Subnet.parse(address).address(0);
      if (!KEY.matcher(key).matches()) {
        throw new IllegalArgumentException("'%s' is no public key of WireGuard".formatted(key));
      }
    }
  }

  static Allocation of(Fields stored) {
    Map<String, Member> members = new TreeMap<>();
    for (String node : stored.values().keySet()) {
      Fields member = stored.object(node);
      members.put(node, new Member(member.nonBlank("address"), member.nonBlank("key")));
    }
    return new Allocation(members);
  }

  Map<String, @Nullable Object> fields() {
    Map<String, @Nullable Object> fields = new TreeMap<>();
    members.forEach(
        (node, member) ->
            fields.put(
                node, new TreeMap<>(Map.of("address", member.address(), "key", member.key()))));
    return fields;
  }

  /** A short text by which nodes compare the members that they know. */
  String digest() {
    return UUID.nameUUIDFromBytes(Json.bytes(fields())).toString().substring(0, 8);
  }

  /**
   * The same with this node and its key. It keeps its address or gets the lowest free one. Only
   * when none is free does it get that of a node that is no longer in the fleet.
   */
  Allocation with(String node, String key, Subnet subnet, Set<String> fleet) {
    Map<String, Member> next = new TreeMap<>(members);
    next.values().removeIf(member -> !subnet.overlaps(Subnet.parse(member.address())));
    Member known = next.get(node);
    long room = Math.min(MAX_MEMBERS, subnet.size() - 2);
    if (known == null && next.size() >= room) {
      next.remove(
          next.keySet().stream()
              .filter(other -> !fleet.contains(other))
              .findFirst()
              .orElseThrow(
                  () ->
                      new IllegalStateException(
                          "all %d addresses of %s are taken; an overlay has at most %d nodes"
                              .formatted(room, subnet, MAX_MEMBERS))));
    }
    Set<String> taken = next.values().stream().map(Member::address).collect(Collectors.toSet());
    long offset = 1;
    while (taken.contains(subnet.address(offset))) {
      offset++;
    }
    next.put(node, new Member(known == null ? subnet.address(offset) : known.address(), key));
    return new Allocation(next);
  }
}
