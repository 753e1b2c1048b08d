package io.mycelium.services.network;

import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The nftables rules of an overlay.
 *
 * <p>INVARIANT: no text of a user reaches a rule, only keywords and numbers that were parsed.
 */
final class Firewall {
  static final int MAX_RULES = 32;

  private static final Pattern RULE =
      Pattern.compile("(?:(all|icmp)|(tcp|udp)/(\\d{1,5})(?:-(\\d{1,5}))?)(?: +from +(\\S+))?");

  // Adding the table first lets the deletion succeed; nft applies the file as one transaction.
  private static final String TABLE =
      """
      table inet TABLE
      delete table inet TABLE
      table inet TABLE {
        chain input {
          type filter hook input priority 0; policy accept;
          iifname != "LINK" iifname != "lo" ip daddr ADDRESS drop
          iifname != "LINK" accept
          ct state established,related accept
          RULES
          drop
        }
        chain forward {
          type filter hook forward priority 0; policy accept;
          iifname "LINK" ct state established,related accept
          iifname "LINK" drop
        }
      }
      """;

  private Firewall() {}

  /** Reads rules that are separated by commas; {@code none} is the empty list. */
  static List<String> parse(String text) {
    List<String> rules =
        Stream.of(text.toLowerCase(Locale.ROOT).split(",", -1))
            .map(String::strip)
            .distinct()
            .toList();
    if (rules.equals(List.of("none"))) {
      return List.of();
    }
    if (rules.size() > MAX_RULES) {
      throw new IllegalArgumentException(
          "'allow' has %d rules, the limit is %d: use ranges of ports"
              .formatted(rules.size(), MAX_RULES));
    }
    rules.forEach(Firewall::statement);
    return rules;
  }

  /** The input of {@code nft -f} that replaces the table of an overlay. */
  static String script(String table, Overlay overlay, String address) {
    return TABLE
        .replace("TABLE", table)
        .replace("LINK", overlay.link())
        .replace("ADDRESS", Subnet.parse(address).toString())
        .replace(
            "RULES",
            overlay.allow().stream().map(Firewall::statement).collect(Collectors.joining("\n")));
  }

  private static String statement(String rule) {
    Matcher parts = RULE.matcher(rule);
    if (!parts.matches()) {
      throw new IllegalArgumentException(
          ("rule '%s' is not like icmp, all, tcp/443, udp/5000-5100 or"
                  + " 'tcp/5432 from 10.77.0.0/28'")
              .formatted(rule));
    }
    String source = parts.group(5) == null ? "" : "ip saddr " + Subnet.parse(parts.group(5)) + " ";
    if (parts.group(1) != null) {
      return source + (parts.group(1).equals("icmp") ? "meta l4proto icmp accept" : "accept");
    }
    int first = Integer.parseInt(parts.group(3));
    int last = parts.group(4) == null ? first : Integer.parseInt(parts.group(4));
    if (first < 1 || first > last || last > 65_535) {
      throw new IllegalArgumentException(
          "rule '%s' needs ports from 1 to 65535, the lower one first".formatted(rule));
    }
    return "%s%s dport %s accept"
        .formatted(source, parts.group(2), first == last ? first : first + "-" + last);
  }
}
