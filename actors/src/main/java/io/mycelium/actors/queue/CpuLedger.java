package io.mycelium.actors.queue;

import io.mycelium.distribution.FairLine;
import io.mycelium.distribution.Lane;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.ToLongFunction;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;

/**
 * The processors that the attempts on this node have reserved, in thousandths. Several sclerotia
 * place tasks without asking each other, so only the node can keep the sum within its offer.
 * Thread-safe; callbacks run under the lock and must not block.
 */
public final class CpuLedger implements Extension {
  private static final ExtensionId<CpuLedger> ID =
      new ExtensionId<>() {
        @Override
        public CpuLedger createExtension(ActorSystem<?> system) {
          return new CpuLedger();
        }
      };

  private record Claim(int milliCpus, Runnable granted) {}

  private final Map<Object, Claim> claims = new HashMap<>();
  private final FairLine<Object> line = new FairLine<>();
  private final Reservations<Object> reserved = new Reservations<>();
  private Runnable changed = () -> {};
  private int offered;

  private CpuLedger() {}

  /** The ledger of the node that the system belongs to. */
  public static CpuLedger of(ActorSystem<?> system) {
    return ID.apply(system);
  }

  /** Sets the node's offer, and the callback for each change of {@link #claimed}. */
  public synchronized void offer(int milliCpus, Runnable onChange) {
    offered = milliCpus;
    changed = onChange;
    grant();
  }

  /** The sum of all claims, granted or not. */
  public synchronized long claimed() {
    return claims.values().stream().mapToLong(Claim::milliCpus).sum();
  }

  /** Claims processors for a new holder; {@code granted} runs once they are reserved. */
  public synchronized void claim(
      Object holder, int milliCpus, int priority, Lane lane, Runnable granted) {
    claims.put(holder, new Claim(milliCpus, granted));
    line.add(holder, priority, lane, 0);
    reserved.waits(holder);
    grant();
    changed.run();
  }

  /** Ends the holder's claim, if it has one. */
  public synchronized void release(Object holder) {
    if (claims.remove(holder) != null) {
      line.remove(holder);
      reserved.stopsWaiting(holder);
      reserved.release(holder);
      grant();
      changed.run();
    }
  }

  private void grant() {
    // A claim that was placed by the larger offer of an earlier start runs alone.
    ToLongFunction<Object> weight =
        each -> Math.min(Math.max(1, offered), claimOf(each).milliCpus());
    for (Object holder :
        line.next(
            line.size(),
            offered - reserved.total(),
            weight,
            each -> reserved.before(each) + weight.applyAsLong(each) > offered)) {
      line.take(holder);
      reserved.hold(holder, claimOf(holder).milliCpus());
      claimOf(holder).granted().run();
    }
  }

  private Claim claimOf(Object holder) {
    return Objects.requireNonNull(claims.get(holder));
  }
}
