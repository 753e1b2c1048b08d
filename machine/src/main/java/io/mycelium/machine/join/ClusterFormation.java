package io.mycelium.machine.join;

import io.mycelium.machine.journal.RecordCopies;
import io.mycelium.machine.warden.MemberAddress;
import io.mycelium.persistence.SharedRecords;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the machines of a fleet in one cluster. Members keep rewriting a {@link ClusterRecord}. A
 * starting node joins the members in it, and forms a cluster only by replacing a record that it has
 * seen unchanged for {@link #SILENCE}. No wall clock is involved. Not thread-safe; calls block.
 */
public final class ClusterFormation {
  /** How often a member calls {@link #asMember}. */
  public static final Duration BEAT = Duration.ofSeconds(2);

  static final Duration SILENCE = Duration.ofSeconds(10);

  /** Longer than a member that resumes after a freeze needs to correct its view. */
  static final Duration OUTDATED_FOR = Duration.ofMinutes(1);

  private static final int MAX_SEEDS = 16;
  private static final int MAX_REMEMBERED = 4_096;
  private static final String NAME = "members";

  private final Records<ClusterRecord> records;
  private final ClusterRecord.Seed self;
  private final LongSupplier nanos;
  private final Set<ClusterRecord.Seed> seen = new LinkedHashSet<>();
  private @Nullable ClusterRecord last;
  private long unchangedSince;
  private @Nullable Long foreignSince;

  /** Creates the formation state of one node process, identified by {@code self}. */
  public ClusterFormation(SharedRecords store, ClusterRecord.Seed self, LongSupplier nanos) {
    this.records = new Records<>(store, RecordCopies.CLUSTER, ClusterRecord.class);
    this.self = self;
    this.nanos = nanos;
  }

  /**
   * Runs one step for a node that is not a member yet.
   *
   * @return the seeds to join, an empty list to form the cluster, or no value to keep waiting
   */
  public Optional<List<MemberAddress>> asCandidate() {
    ClusterRecord before = last;
    // A failed read restarts the wait: the members could not write either.
    last = null;
    long began = nanos.getAsLong();
    Records.Read<ClusterRecord> read = records.get(NAME).orElse(null);
    // Nor could they while a read hung, as it does until a standby takes over.
    unchangedSince += nanos.getAsLong() - began;
    if (read == null) {
      return form(null);
    }
    ClusterRecord record = read.value();
    last = record;
    if (!record.equals(before)) {
      unchangedSince = nanos.getAsLong();
    }
    // The lock of the node's directory proves that its earlier starts at this address have ended.
    // At another address, a copy of the directory may run.
    boolean onlySelf =
        record.seeds().stream()
            .allMatch(
                seed -> seed.node().equals(self.node()) && listening(seed).equals(listening(self)));
    if (onlySelf || nanos.getAsLong() - unchangedSince >= SILENCE.toNanos()) {
      return form(read);
    }
    return Optional.of(
            record
                .members()
                .map(ClusterFormation::listening)
                .filter(address -> !address.equals(listening(self)))
                .toList())
        .filter(seeds -> !seeds.isEmpty());
  }

  /**
   * Restarts the wait before this node forms a cluster, because a member has answered it. After an
   * outage of the store, the members may write the record later than this node reads it.
   */
  public void heardMember() {
    unchangedSince = nanos.getAsLong();
  }

  /** The ids of the nodes that the last step has found at these addresses. */
  public List<String> nodesAt(List<MemberAddress> addresses) {
    Stream<ClusterRecord.Seed> members = last == null ? Stream.empty() : last.members();
    return members
        .filter(seed -> addresses.contains(listening(seed)))
        .map(ClusterRecord.Seed::node)
        .toList();
  }

  private static MemberAddress listening(ClusterRecord.Seed seed) {
    return new MemberAddress(seed.address().host(), seed.address().port());
  }

  private Optional<List<MemberAddress>> form(Records.@Nullable Read<ClusterRecord> read) {
    return write(read, List.of(self)) ? Optional.of(List.of()) : Optional.empty();
  }

  /**
   * Runs one step for a member: rewrites the record if it is outdated or was not refreshed.
   *
   * @param members the members that are up, including this one
   * @return false if the record is missing or belongs to another cluster; this node must then exit
   */
  public boolean asMember(List<ClusterRecord.Seed> members) {
    seen.removeAll(Set.copyOf(members));
    seen.addAll(members);
    seen.removeAll(
        seen.stream().limit(Math.max(0, seen.size() - MAX_REMEMBERED)).collect(Collectors.toSet()));
    Records.Read<ClusterRecord> read = records.get(NAME).orElse(null);
    if (read == null) {
      return false;
    }
    if (isForeign(read.value(), members)) {
      // Must happen twice in a row: gossip may be about to announce the record's members, or a
      // former member may have written it just before its end.
      last = read.value();
      if (foreignSince == null) {
        foreignSince = nanos.getAsLong();
        return true;
      }
      // Beyond its list, the record's size may still count the members of this cluster.
      return last.seeds().size() < members.size()
          && !Collections.disjoint(seen, last.seeds())
          && nanos.getAsLong() - foreignSince < OUTDATED_FOR.toNanos();
    }
    foreignSince = null;
    List<ClusterRecord.Seed> sorted =
        members.stream().sorted(Comparator.comparing(ClusterRecord.Seed::address)).toList();
    if (read.value().equals(last) || !read.value().seeds().equals(seeds(sorted))) {
      var _ = write(read, sorted);
    } else {
      last = read.value();
    }
    return true;
  }

  /**
   * Whether it lists only unknown nodes, or only former members that still write it. Former members
   * count only if they are at least as many, so that the larger of two clusters stays.
   */
  private boolean isForeign(ClusterRecord record, List<ClusterRecord.Seed> members) {
    boolean mayWin =
        !record.equals(last)
            && members.stream().noneMatch(member -> member.equals(record.writer()))
            && Objects.requireNonNullElse(record.size(), record.seeds().size()) >= members.size();
    return Collections.disjoint(mayWin ? members : seen, record.seeds());
  }

  /** Members of all versions must agree on these, or each would rewrite the record at each beat. */
  private static List<ClusterRecord.Seed> seeds(List<ClusterRecord.Seed> members) {
    return members.stream().limit(MAX_SEEDS).toList();
  }

  private boolean write(
      Records.@Nullable Read<ClusterRecord> read, List<ClusterRecord.Seed> members) {
    List<ClusterRecord.Seed> others = members.stream().skip(MAX_SEEDS).toList();
    ClusterRecord next =
        new ClusterRecord(
            read == null ? 1 : read.value().beat() + 1,
            seeds(members),
            members.size(),
            self,
            others.isEmpty() ? null : others);
    boolean written = records.put(NAME, read, next);
    last = written ? next : null;
    return written;
  }
}
