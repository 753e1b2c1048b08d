package io.mycelium.machine.join;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.mycelium.machine.warden.MemberAddress;
import java.util.List;

/**
 * The one cluster of a fleet, as its members last recorded it.
 *
 * @param beat grows with each write, so that an unchanged record shows that no member writes
 * @param seeds some of its members
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record ClusterRecord(long beat, List<Seed> seeds) {
  /** One start of a node. */
  @JsonIgnoreProperties(ignoreUnknown = true)
  public record Seed(String node, MemberAddress address) {}
}
