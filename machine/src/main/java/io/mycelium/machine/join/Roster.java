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
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The nodes of all machines, by name. The name of a removed node is free again. */
public final class Roster {
  private static final Pattern NAME = Pattern.compile("[a-z]([a-z0-9-]{0,61}[a-z0-9])?");

  /** The names that the fleet gives workers. Their entries are used again, and never deleted. */
  private static final Pattern NUMBERED = Pattern.compile("worker-[1-9][0-9]{0,3}");

  /** How many departed workers with other names stay listed. */
  static final int MAX_DEPARTED = 256;

  private static final Duration RECENT = Duration.ofSeconds(2);

  private final Map<String, FleetMember> known = new ConcurrentSkipListMap<>();
  private volatile long readNanos = System.nanoTime() - RECENT.toNanos();
  private final SharedRecords store;
  private final RosterRecords records;
  private final Predicate<String> revoked;

  /** A roster in the store; {@code revoked} says which node ids the root has revoked. */
  public Roster(SharedRecords store, Predicate<String> revoked) {
    this.store = store;
    this.records = new RosterRecords(store);
    this.revoked = revoked;
  }

  /** Refuses a name that is invalid for a node and its directory. */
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
    for (Records.Read<FleetMember> read : records.all()) {
      FleetMember member = read.value();
      if (!member.removed() && revoked.test(member.id())) {
        member = member.asRemoved();
        var _ = records.put(read, member);
      }
      members.add(member);
      known.put(member.name(), member);
    }
    known.keySet().retainAll(members.stream().map(FleetMember::name).collect(Collectors.toSet()));
    readNanos = System.nanoTime();
    return members;
  }

  /**
   * All members, but changes by other nodes may be 2 s late. A thousand workers that join or
   * connect together must not each read the whole roster.
   */
  synchronized List<FleetMember> recent() {
    return System.nanoTime() - readNanos >= RECENT.toNanos()
        ? all()
        : known.values().stream()
            .map(each -> !each.removed() && revoked.test(each.id()) ? each.asRemoved() : each)
            .toList();
  }

  private boolean put(Records.@Nullable Read<FleetMember> before, FleetMember member) {
    boolean written = records.put(before, member);
    if (written) {
      known.put(member.name(), member);
    }
    return written;
  }

  /**
   * Whether the roster lacks a node that it had, which shows that the keyspace was emptied or
   * restored: a member's name is never deleted, and a restore brings back only those of workers.
   *
   * @param before the roster as the node read it last
   */
  public boolean hasForgotten(String name, List<FleetMember> before) {
    // A backup from before a promotion knows the member only as a worker.
    return before.stream()
        .filter(each -> each.name().equals(name))
        .anyMatch(
            own -> records.find(name).filter(stored -> own.worker() || !stored.worker()).isEmpty());
  }

  /** The names, by id, of the members that have not started since a migration or a restore. */
  public Map<String, String> absent(List<FleetMember> listed) {
    Map<String, String> absent = RecordCopies.earlierMembers(store);
    listed.forEach(each -> absent.remove(each.id()));
    absent.values().removeAll(listed.stream().map(FleetMember::name).toList());
    absent.keySet().removeIf(revoked);
    return absent;
  }

  /** Whether the node is marked as removed. */
  public boolean hasRemoved(String name, String id) {
    return records.find(name).filter(known -> known.id().equals(id) && known.removed()).isPresent();
  }

  /** The entry of a node; a change by another node may be 2 s late. */
  public Optional<FleetMember> withId(String id) {
    return recent().stream().filter(each -> each.id().equals(id)).findFirst();
  }

  /** Whether this worker was removed without the root, however long ago. */
  public boolean hasDeparted(String id) {
    return withId(id).map(FleetMember::departed).orElseGet(() -> records.hasId(id));
  }

  /** Whether the store still has this node under its name, and not as departed. */
  public boolean holdsItsName(FleetMember node) {
    return records
        .find(node.name())
        .filter(now -> now.id().equals(node.id()) && !now.departed())
        .isPresent();
  }

  /** A text that changes with each departure, and costs less to read than the roster. */
  public String latestDeparture() {
    return records.latestDeparture();
  }

  /**
   * Removes a worker without the root, and frees its name.
   *
   * @return false if it is removed already, is not listed, or has had the certificate of a member
   */
  public boolean depart(FleetMember worker) {
    if (!change(worker, FleetMember::hasOnlyAWorkersKey, FleetMember::asDeparted)) {
      return false;
    }
    records.announceDeparture(worker.id());
    List<String> unused =
        known.values().stream()
            .filter(each -> each.departed() && !NUMBERED.matcher(each.name()).matches())
            .map(FleetMember::name)
            .toList();
    for (String name : unused.subList(0, Math.max(0, unused.size() - MAX_DEPARTED))) {
      records.get(name).filter(read -> read.value().departed()).ifPresent(records::delete);
      known.remove(name);
    }
    return true;
  }

  /** Notes that a worker gets the certificate of a member; refuses one that was removed. */
  void enlist(FleetMember worker) {
    if (!change(worker, FleetMember::worker, FleetMember::asEnlisted)) {
      throw keyRemoved();
    }
  }

  private boolean change(
      FleetMember node, Predicate<FleetMember> allowed, UnaryOperator<FleetMember> change) {
    while (true) {
      Optional<Records.Read<FleetMember>> read =
          records
              .get(node.name())
              .filter(each -> each.value().id().equals(node.id()) && !each.value().removed())
              .filter(each -> allowed.test(each.value()));
      if (read.isEmpty() || put(read.get(), change.apply(read.get().value()))) {
        return read.isPresent();
      }
    }
  }

  /** The refusal of a removed key that asks to join. */
  static ApiException keyRemoved() {
    return new ApiException(
        ApiError.FORBIDDEN,
        "this machine's key was removed from the fleet; move its directory away, which may hold volumes, and join again");
  }

  private static WardenException removed(String name, String detail) {
    return new WardenException(
        "%s was removed from the fleet%s; to add this machine again, move its directory away, which may hold volumes, and join with a new token"
            .formatted(name, detail));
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
          throw removed(self.name(), same ? "" : ", and another node has its name");
        }
        // Only a join token makes a worker promotable or ephemeral.
        next = same && self.worker() ? listed.withWarden(self.warden()) : self.withTerms(false, 0);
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
    if (hasDeparted(worker.id())) {
      throw removed(worker.name(), "");
    }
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
      throw keyRemoved();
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
      Set<String> taken =
          members.stream()
              .filter(each -> !each.departed())
              .map(FleetMember::name)
              .collect(Collectors.toSet());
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
  public FleetMember reserve(String wanted, String id, boolean worker, boolean promotable) {
    return reserve(wanted, id, worker, entry -> entry.withPromotable(promotable));
  }

  private List<FleetMember> withAbsent(List<FleetMember> listed) {
    List<FleetMember> all = new ArrayList<>(listed);
    absent(listed).forEach((id, name) -> all.add(new FleetMember(name, id, "", "", false, false)));
    return all;
  }

  /** Reserves a name under the terms of a join token. */
  FleetMember reserve(String wanted, String id, boolean worker, UnaryOperator<FleetMember> terms) {
    for (List<FleetMember> members = recent(); ; members = all()) {
      // An absent member could never start again if a new one were given its name.
      String name =
          nameFor(worker && wanted.isEmpty() ? members : withAbsent(members), wanted, id, worker);
      Records.Read<FleetMember> read = records.get(name).orElse(null);
      FleetMember reserved =
          terms.apply(new FleetMember(name, id, "", "", false, false, worker, ""));
      if (read != null && read.value().id().equals(id) && read.value().worker() == worker) {
        return read.value();
      }
      if ((read == null || isRemoved(read.value())) && put(read, reserved)) {
        return reserved;
      }
    }
  }
}
