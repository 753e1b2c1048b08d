package io.mycelium.actors.spore;

import io.mycelium.actors.capability.CapabilityBoard;
import io.mycelium.actors.witness.WitnessSet;
import io.mycelium.api.NodeId;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The cards that the spore client has received, shared with all threads of this JVM. */
public final class SporeBoard {
  private static final Logger LOG = LoggerFactory.getLogger(SporeBoard.class);

  private final Predicate<NodeId> refused;
  private final CapabilityBoard capabilities = new CapabilityBoard();
  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
  private volatile SporeView current = SporeView.EMPTY;
  private volatile WitnessSet witnesses = WitnessSet.NONE;

  /** A board that shows the cards of all nodes of the fleet. */
  public SporeBoard() {
    this(node -> false);
  }

  /**
   * A board that leaves some cards out.
   *
   * @param refused the nodes whose cards are hidden; asked at each change
   */
  public SporeBoard(Predicate<NodeId> refused) {
    this.refused = refused;
  }

  /** The current view of the cards. */
  public SporeView current() {
    return current;
  }

  /** The capabilities of the nodes, for which their cards have no room. */
  public CapabilityBoard capabilities() {
    return capabilities;
  }

  /** Calls back on the thread that changed the view, until closed; must not block. */
  public Listening listen(Runnable changed) {
    listeners.add(changed);
    return () -> listeners.remove(changed);
  }

  /** The nodes whose cards vouch for the release log, as this node has verified them. */
  public WitnessSet witnesses() {
    return witnesses;
  }

  /** Changes whose cards vouch for the release log, and notifies the listeners. */
  public void witnessedBy(WitnessSet verified) {
    witnesses = verified;
    notifyListeners();
  }

  /** Replaces the cards. */
  public void show(SporeView now) {
    current = now.without(refused);
    notifyListeners();
  }

  private synchronized void notifyListeners() {
    for (Runnable listener : listeners) {
      try {
        listener.run();
      } catch (RuntimeException e) {
        LOG.warn("a spore listener failed; the other listeners are still notified", e);
      }
    }
  }

  /** The registration of a listener; closing it removes the listener. */
  @FunctionalInterface
  public interface Listening extends AutoCloseable {
    @Override
    void close();
  }
}
