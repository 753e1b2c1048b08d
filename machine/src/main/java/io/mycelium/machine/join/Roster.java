package io.mycelium.machine.join;

import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.fleet.operator.WardenException;
import io.mycelium.machine.identity.FleetMember;
import io.mycelium.machine.journal.RecordCopies;
import io.mycelium.persistence.SharedRecords;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The nodes of all machines, by name. The name of a removed node is free again. */
public final class Roster {
  private static final Pattern NAME = Pattern.compile("[a-z]([a-z0-9-]{0,61}[a-z0-9])?");

  private static final Duration RECENT = Duration.ofSeconds(2);

  private final Map<String, FleetMember> known = new ConcurrentSkipListMap<>();
  private volatile long readNanos = System.nanoTime() - RECENT.toNanos();
  private final Records<FleetMember> records;
  private final Predicate<String> revoked;

  /** A roster in the store; {@code revoked} says which node ids the root has revoked. */
  public Roster(SharedRecords store, Predicate<String> revoked) {
    this.records = new Records<>(store, RecordCopies.ROSTER, FleetMember.class);
    this.revoked = revoked;
  }

  /** Refuses what can't name a node and its directory. */
  public static void requireName(String name) {
    if (!NAME.matcher(name).matches()) {
      throw new WardenException(
          "the name '%s' is not 1 to 63 characters of a-z, 0-9 and '-', from a letter to a letter or digit; choose another with --name"
              .formatted(name));
    }
  }

  /** All members. Marks those that were revoked, so that one that was switched off learns it. */
  public List<FleetMember> all() {
    List<FleetMember> members = new ArrayList<>();
    records
        .all()
        .forEach(
            (name, read) -> {
              FleetMember member = read.value();
              if (!member.removed() && revoked.test(member.id())) {
                member = member.asRemoved();
                var _ = records.put(name, read, member);
              }
              members.add(member);
              known.put(name, member);
            });
    known.keySet().retainAll(members.stream().map(FleetMember::name).collect(Collectors.toSet()));
    readNanos = System.nanoTime();
    return members;
  }

  /**
   * The same, but changes by other nodes may be 2 s late. A thousand workers that join or connect
   * together must not each read the whole roster.
   */
  synchronized List<FleetMember> recent() {
    return System.nanoTime() - readNanos >= RECENT.toNanos()
        ? all()
        : known.values().stream().map(each -> isRemoved(each) ? each.asRemoved() : each).toList();
  }

  private boolean put(Records.@Nullable Read<FleetMember> before, FleetMember member) {
    boolean written = records.put(member.name(), before, member);
    if (written) {
      known.put(member.name(), member);
    }
    return written;
  }

  /**
   * Whether the roster lacks a node that it had, which shows that the keyspace was emptied or
   * restored: names are never deleted, and a restore brings back only those of workers.
   *
   * @param before the roster as the node read it last
   */
  public boolean hasForgotten(String name, List<FleetMember> before) {
    // A backup from before a promotion knows the member only as a worker.
    return before.stream()
        .filter(each -> each.name().equals(name))
        .anyMatch(
            own ->
                records
                    .get(name)
                    .filter(stored -> own.worker() || !stored.value().worker())
                    .isEmpty());
  }

  /** Whether the node is marked as removed. */
  public boolean hasRemoved(String name, String id) {
    return records
        .get(name)
        .map(Records.Read::value)
        .filter(known -> known.id().equals(id) && known.removed())
        .isPresent();
  }

  private boolean isRemoved(FleetMember member) {
    return member.removed() || revoked.test(member.id());
  }

  /** Records a node as it is now; refuses a removed one, and a name that another has. */
  public void register(FleetMember self) {
    while (true) {
      Records.Read<FleetMember> read = records.get(self.name()).orElse(null);
      if (self.worker() && (read == null || !read.value().id().equals(self.id()))) {
        requireUnlisted(self);
      }
      FleetMember next = self;
      if (read != null) {
        FleetMember listed = read.value();
        boolean same = listed.id().equals(self.id());
        // The same warden means that 'keys renew' has replaced the node on its machine.
        // A worker can't do that, and could name any warden.
        boolean free =
            isRemoved(listed) || (!self.worker() && listed.warden().equals(self.warden()));
        if (same ? listed.removed() : !free) {
          throw new WardenException(
              "%s was removed from the fleet%s; to add this machine again, move its directory away, which may hold volumes, and join with a new token"
                  .formatted(self.name(), same ? "" : ", and another node has its name"));
        }
        // Only a join token makes a worker promotable.
        next = self.withPromotable(same && self.worker() && listed.promotable());
        if (listed.equals(next)) {
          return;
        }
      }
      if (put(read, next)) {
        return;
      }
    }
  }

  /** A worker states its own name, and must not take a second one. */
  private void requireUnlisted(FleetMember worker) {
    requireName(worker.name());
    for (FleetMember each : recent()) {
      if (each.id().equals(worker.id()) && !each.name().equals(worker.name())) {
        throw new WardenException(
            "%s has joined as %s and can't be renamed; give its folder in nodes/ that name again"
                .formatted(worker.name(), each.name()));
      }
    }
  }

  /** The name that a joining node gets: the one it has, the wanted one, or the next free number. */
  static String nameFor(List<FleetMember> members, String wanted, String id, boolean worker) {
    Optional<FleetMember> own = members.stream().filter(each -> each.id().equals(id)).findFirst();
    if (own.filter(FleetMember::removed).isPresent()) {
      throw new ApiException(
          ApiError.FORBIDDEN,
          "this machine's key was removed from the fleet; move its directory away, which may hold volumes, and join again");
    }
    if (own.filter(each -> each.worker() != worker).isPresent()) {
      throw new ApiException(
          ApiError.CONFLICT,
          "this machine's key was admitted as a %s, %s; finish that join %s --worker, or delete joining.json in its directory and join with an unused token"
              .formatted(
                  worker ? "member" : "worker", own.get().name(), worker ? "without" : "with"));
    }
    if (own.isPresent()) {
      return own.get().name();
    }
    if (wanted.isEmpty()) {
      Set<String> taken = members.stream().map(FleetMember::name).collect(Collectors.toSet());
      return Stream.iterate(1, i -> i + 1)
          .map(i -> (worker ? "worker-" : "node-") + i)
          .filter(name -> !taken.contains(name))
          .findFirst()
          .orElseThrow();
    }
    requireName(wanted);
    for (FleetMember each : members) {
      if (each.name().equals(wanted) && !each.removed()) {
        // By id, because the API does not know the name of a node that has never started.
        throw new ApiException(
            ApiError.CONFLICT,
            "the name %s is taken; choose another with --name, or free it with 'mycelium node remove %s'"
                .formatted(wanted, each.id()));
      }
    }
    return wanted;
  }

  /** Reserves a name for a joining node, once; {@code wanted} may be empty. */
  FleetMember reserve(String wanted, String id, boolean worker, boolean promotable) {
    for (List<FleetMember> members = recent(); ; members = all()) {
      String name = nameFor(members, wanted, id, worker);
      Records.Read<FleetMember> read = records.get(name).orElse(null);
      FleetMember reserved =
          new FleetMember(name, id, "", "", false, false, worker, "", promotable);
      if (read != null && read.value().id().equals(id) && read.value().worker() == worker) {
        return read.value();
      }
      if ((read == null || isRemoved(read.value())) && put(read, reserved)) {
        return reserved;
      }
    }
  }
}
