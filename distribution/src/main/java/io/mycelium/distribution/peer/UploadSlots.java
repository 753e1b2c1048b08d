package io.mycelium.distribution.peer;

import io.mycelium.api.NodeId;
import io.mycelium.distribution.Digest;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Who is served, in all and of each bundle. Chance alone would give some nodes three times as many
 * askers as others, and the slowest decide when all are done: who finds no place goes to another
 * node. A node has one place for each bundle, so that none can take those of all others. Who is
 * less urgent gives his place to who is more.
 */
final class UploadSlots {
  /** A node and what it gets. */
  record Guest(NodeId asker, Digest root) {}

  private record Place(PeerConnection connection, RateClass rateClass) {}

  private final PeerLimits limits;

  /** In the order in which they came. */
  private final Map<Guest, Place> served = new LinkedHashMap<>();

  /** Who has given his place away and is being told. */
  private final Set<PeerConnection> leaving = new HashSet<>();

  UploadSlots(PeerLimits limits) {
    this.limits = limits;
  }

  /**
   * Takes a place; false if there is none. Who comes again for the same bundle has the place that
   * he had: the connection before, which may be dead, ends.
   *
   * @param whole whether all of the bundle is here
   */
  synchronized boolean enter(
      Guest guest, RateClass rateClass, boolean whole, PeerConnection connection) {
    Place before = served.remove(guest);
    if (before != null) {
      before.connection().end();
    } else if (!hasPlace(guest, whole, guest)) {
      Optional<Place> yielded = whoYields(guest, rateClass, whole).map(served::remove);
      if (yielded.isEmpty()) {
        return false;
      }
      dismiss(yielded.get().connection());
    }
    served.put(guest, new Place(connection, rateClass));
    return true;
  }

  /** Of those who are less urgent than the guest, and whose place is of use to him, the least. */
  private Optional<Guest> whoYields(Guest guest, RateClass rateClass, boolean whole) {
    return served.entrySet().stream()
        .filter(each -> each.getValue().rateClass().yieldsTo(rateClass))
        .filter(each -> hasPlace(guest, whole, each.getKey()))
        .sorted(
            Comparator.comparing(each -> each.getValue().rateClass(), Comparator.reverseOrder()))
        .map(Map.Entry::getKey)
        .findFirst();
  }

  /** Who is told does not blame this node; but those who are being told take threads, too. */
  private void dismiss(PeerConnection connection) {
    if (leaving.size() < limits.maxConnections()) {
      leaving.add(connection);
      connection.giveWay();
    } else {
      connection.end();
    }
  }

  /** Whether there is one without somebody who is served now. */
  private boolean hasPlace(Guest guest, boolean whole, Guest without) {
    int places = whole ? limits.maxGuestsOfWhole() : limits.maxGuests();
    return count(without, each -> true) < limits.maxConnections()
        && count(without, each -> each.root().equals(guest.root())) < places
        && count(without, each -> each.asker().equals(guest.asker())) < limits.maxOfOneAsker();
  }

  private long count(Guest without, Predicate<Guest> which) {
    return served.keySet().stream().filter(each -> !each.equals(without)).filter(which).count();
  }

  /** Gives a place back, unless another connection has it now. */
  synchronized void leave(Guest guest, PeerConnection connection) {
    leaving.remove(connection);
    served.computeIfPresent(
        guest, (same, place) -> place.connection() == connection ? null : place);
  }
}
