package io.mycelium.machine.join;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.mycelium.machine.warden.MemberAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The one cluster of a fleet, as its members last recorded it.
 *
 * @param beat grows with each write, so that an unchanged record shows that no member writes
 * @param seeds some of its members
 * @param size how many members the writer knows; null from 0.3.0
 * @param writer null from 0.3.0
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record ClusterRecord(
    long beat, List<Seed> seeds, @Nullable Integer size, @Nullable Seed writer) {
  /** One start of a node. */
  @JsonIgnoreProperties(ignoreUnknown = true)
  public record Seed(String node, MemberAddress address) {}
}
