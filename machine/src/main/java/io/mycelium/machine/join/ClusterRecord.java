package io.mycelium.machine.join;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import io.mycelium.machine.warden.MemberAddress;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The one cluster of a fleet, as its members last recorded it.
 *
 * @param beat grows with each write, so that an unchanged record shows that no member writes
 * @param seeds some of its members
 * @param size how many members the writer knows; null from 0.3.0
 * @param writer null from 0.3.0
 * @param others the rest of its members; null if there are none, and from 0.4.0
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record ClusterRecord(
    long beat,
    List<Seed> seeds,
    @Nullable Integer size,
    @Nullable Seed writer,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable List<Seed> others) {
  /** All members that it names. */
  Stream<Seed> members() {
    return Stream.concat(seeds.stream(), Stream.ofNullable(others).flatMap(List::stream));
  }

  /** One start of a node. */
  @JsonIgnoreProperties(ignoreUnknown = true)
  public record Seed(String node, MemberAddress address) {}
}
