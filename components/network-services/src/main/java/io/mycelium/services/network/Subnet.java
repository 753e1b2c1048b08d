package io.mycelium.services.network;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** An IPv4 network; {@code first} is its network address as an unsigned number. */
record Subnet(long first, int prefix) {
  private static final String OCTET = "(0|[1-9]\\d{0,2})";
  private static final Pattern SHAPE =
      Pattern.compile(String.join("\\.", OCTET, OCTET, OCTET, OCTET) + "(?:/(3[0-2]|[12]?\\d))?");

  /** Reads {@code 10.77.0.0/24}, or a single address. */
  static Subnet parse(String text) {
    Matcher parts = SHAPE.matcher(text.strip());
    if (!parts.matches()
        || IntStream.rangeClosed(1, 4).anyMatch(i -> Integer.parseInt(parts.group(i)) > 255)) {
      throw new IllegalArgumentException(
          "'%s' is not an IPv4 subnet like 10.77.0.0/24".formatted(text));
    }
    long address = 0;
    for (int i = 1; i <= 4; i++) {
      address = (address << 8) | Integer.parseInt(parts.group(i));
    }
    int prefix = parts.group(5) == null ? 32 : Integer.parseInt(parts.group(5));
    Subnet subnet = new Subnet(address & -(1L << (32 - prefix)), prefix);
    if (subnet.first != address) {
      throw new IllegalArgumentException(
          "subnet '%s' has host bits set: write %s".formatted(text, subnet));
    }
    return subnet;
  }

  long size() {
    return 1L << (32 - prefix);
  }

  boolean overlaps(Subnet other) {
    return first < other.first + other.size() && other.first < first + size();
  }

  /** The address at this offset. */
  String address(long offset) {
    long address = first + offset;
    return "%s.%s.%s.%s"
        .formatted(address >> 24, (address >> 16) & 255, (address >> 8) & 255, address & 255);
  }

  @Override
  public String toString() {
    return address(0) + "/" + prefix;
  }
}
