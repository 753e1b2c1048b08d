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
 * Limits the clients that are served, in total and per bundle. By chance alone, some nodes would
 * get three times as many clients as others, and the slowest would delay the whole swarm; a client
 * that finds no slot goes to another node. A node gets one slot per bundle, so it can't take the
 * slots of all others. A less urgent download yields its slot to a more urgent one.
 */
final class UploadSlots {
  /** A client node and the bundle that it downloads. */
  record Guest(NodeId asker, Digest root) {}

  private record Place(PeerConnection connection, RateClass rateClass) {}

  private final PeerLimits limits;

  /** The occupied slots, in order of arrival. */
  private final Map<Guest, Place> served = new LinkedHashMap<>();

  /** The connections that have yielded their slot and are being notified. */
  private final Set<PeerConnection> leaving = new HashSet<>();

  UploadSlots(PeerLimits limits) {
    this.limits = limits;
  }

  /**
   * Takes a slot; false if none is free. A client that reconnects for the same bundle keeps its
   * slot, and its previous connection, which may be dead, is closed.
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

  /** The least urgent client that must yield to the guest, and whose slot the guest could use. */
  private Optional<Guest> whoYields(Guest guest, RateClass rateClass, boolean whole) {
    return served.entrySet().stream()
        .filter(each -> each.getValue().rateClass().yieldsTo(rateClass))
        .filter(each -> hasPlace(guest, whole, each.getKey()))
        .sorted(
            Comparator.comparing(each -> each.getValue().rateClass(), Comparator.reverseOrder()))
        .map(Map.Entry::getKey)
        .findFirst();
  }

  /**
   * A notified client does not blame this node, but each notification holds a thread, so their
   * number is limited.
   */
  private void dismiss(PeerConnection connection) {
    if (leaving.size() < limits.maxConnections()) {
      leaving.add(connection);
      connection.giveWay();
    } else {
      connection.end();
    }
  }

  /** Whether the guest would get a slot if the client {@code without} were not served. */
  private boolean hasPlace(Guest guest, boolean whole, Guest without) {
    int places = whole ? limits.maxGuestsOfWhole() : limits.maxGuests();
    return count(without, each -> true) < limits.maxConnections()
        && count(without, each -> each.root().equals(guest.root())) < places
        && count(without, each -> each.asker().equals(guest.asker())) < limits.maxOfOneAsker();
  }

  private long count(Guest without, Predicate<Guest> which) {
    return served.keySet().stream().filter(each -> !each.equals(without)).filter(which).count();
  }

  /** Releases a slot, unless another connection holds it now. */
  synchronized void leave(Guest guest, PeerConnection connection) {
    leaving.remove(connection);
    served.computeIfPresent(
        guest, (same, place) -> place.connection() == connection ? null : place);
  }
}
