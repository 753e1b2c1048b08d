package io.mycelium.actors.resident;

import io.mycelium.actors.placement.FleetView;
import io.mycelium.actors.task.body.Work;
import io.mycelium.api.NodeId;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The nodes that a resident runs on.
 *
 * @param values the zone, or the sorted ids of the nodes; empty for the other kinds
 */
public record Selector(Kind kind, List<String> values) {
  /** The most nodes that a selector may name. */
  static final int MAX_NODES = 100;

  /** The ways to select nodes. */
  public enum Kind {
    /** Every node. */
    ALL,
    /** The dedicated and the promoted sclerotia. */
    SCLEROTIA,
    /** The nodes of one zone. */
    ZONE,
    /** Named nodes. */
    NODE
  }

  /** Copies the list. */
  public Selector {
    values = List.copyOf(values);
  }

  /** Reads {@code all}, {@code sclerotia}, {@code zone=Z} or {@code node=N,...}. */
  public static Selector parse(String text, Function<String, NodeId> nodeOfName) {
    String[] parts = text.split("=", 2);
    String key = parts[0].strip().toLowerCase(Locale.ROOT);
    String value = parts.length == 1 ? "" : parts[1].strip();
    if (parts.length == 1 && (key.equals("all") || key.equals("sclerotia"))) {
      return new Selector(key.equals("all") ? Kind.ALL : Kind.SCLEROTIA, List.of());
    }
    if (key.equals("zone") && !value.isEmpty() && value.length() <= Work.MAX_ZONE_LENGTH) {
      return new Selector(Kind.ZONE, List.of(value));
    }
    List<String> names = Stream.of(value.split(",", -1)).map(String::strip).toList();
    if (key.equals("node") && !names.contains("") && names.size() <= MAX_NODES) {
      return new Selector(
          Kind.NODE,
          names.stream().map(nodeOfName).map(NodeId::value).distinct().sorted().toList());
    }
    throw new IllegalArgumentException(
        ("selector '%s' is none of all, sclerotia, zone=ZONE (up to %d characters) and"
                + " node=NODE,... (up to %d nodes)")
            .formatted(text, Work.MAX_ZONE_LENGTH, MAX_NODES));
  }

  boolean matches(FleetView.NodeFacts node) {
    return switch (kind) {
      case ALL -> true;
      case SCLEROTIA -> node.kind().isSclerotium();
      case ZONE -> values.contains(node.zone());
      case NODE -> values.contains(node.node().value());
    };
  }

  @Override
  public String toString() {
    String key = kind.name().toLowerCase(Locale.ROOT);
    return values.isEmpty() ? key : key + "=" + String.join(",", values);
  }
}
