package io.mycelium.machine.warden;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.Comparator;

/**
 * Where a node listens for other members of its fleet.
 *
 * @param host an IP literal, in brackets for IPv6
 * @param port its Artery port, never 0
 * @param uid the member UID, where starts of a node share the port; otherwise 0
 */
public record MemberAddress(
    String host, int port, @JsonInclude(JsonInclude.Include.NON_DEFAULT) long uid)
    implements Comparable<MemberAddress> {
  /** An address that only one start of a node has. */
  public MemberAddress(String host, int port) {
    this(host, port, 0);
  }

  @Override
  public int compareTo(MemberAddress other) {
    return Comparator.comparing(MemberAddress::host)
        .thenComparingInt(MemberAddress::port)
        .thenComparingLong(MemberAddress::uid)
        .compare(this, other);
  }

  @Override
  public String toString() {
    return host + ":" + port + (uid == 0 ? "" : "#" + uid);
  }
}
