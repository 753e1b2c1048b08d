package io.mycelium.actors.spore;

import java.util.concurrent.atomic.LongAdder;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;

/** Counts the dropped cards. */
public final class SporeDrops implements Extension {
  /** One count for each actor system. */
  public static final AbstractExtensionId<SporeDrops> ID = new Id();

  private final LongAdder refused = new LongAdder();

  SporeDrops() {}

  /** Cards that were too large, malformed, not signed by their node or more than a day ahead. */
  public long refusedCards() {
    return refused.sum();
  }

  void countRefused() {
    refused.increment();
  }

  private static final class Id extends AbstractExtensionId<SporeDrops> {
    @Override
    public SporeDrops createExtension(ExtendedActorSystem system) {
      return new SporeDrops();
    }
  }
}
