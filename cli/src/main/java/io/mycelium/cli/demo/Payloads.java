package io.mycelium.cli.demo;

import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.Records;
import io.mycelium.fleet.routes.AuditApi.EventFacts.Sealed;
import java.util.List;

/** The fields of events that the demo looks at. */
final class Payloads {
  private Payloads() {}

  /** The fields of {@code task.placed}. */
  public record Placed(String node) {}

  /** The fields of {@code component.slot-unloaded} and {@code component.bundle-removed}. */
  public record Freed(long freedBytes, long durationMs, int collections) {}

  /** The fields of {@code component.bundle-cached}. */
  public record Cached(String version, Evidence evidence) {}

  /** The record of a download. */
  public record Evidence(String root, String verdict, long durationMs, List<Share> sources) {}

  /** The bytes that one source has sent. */
  public record Share(String source, long transferredBytes) {
    boolean isPeer() {
      return source.startsWith("peer:");
    }

    /** The source's name among the figures of a step. */
    String label() {
      return isPeer() ? source.substring(0, 17) : "source";
    }
  }

  /** Reads the fields of an event. */
  static <T> T of(Sealed event, Class<T> type) {
    return Records.read(Json.MAPPER.valueToTree(event.event()), type);
  }
}
