package io.mycelium.persistence.plugin;

import io.mycelium.persistence.JournalSettings;
import io.mycelium.persistence.JournalStore;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;

/** The one store of an actor system, configured by {@code mycelium.journal}. */
public final class SystemStore implements Extension {
  private static final Id ID = new Id();

  private final JournalStore store;

  private SystemStore(JournalStore store) {
    this.store = store;
  }

  /** The store, opened on first use and closed when the system terminates. */
  public static JournalStore of(ClassicActorSystemProvider system) {
    return ID.get(system).store;
  }

  private static final class Id extends AbstractExtensionId<SystemStore> {
    @Override
    public SystemStore createExtension(ExtendedActorSystem system) {
      JournalStore store = JournalStores.open(JournalSettings.of(system));
      system.registerOnTermination((Runnable) store::close);
      return new SystemStore(store);
    }
  }
}
