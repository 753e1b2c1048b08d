package io.mycelium.persistence.plugin;

import io.mycelium.persistence.JournalSettings;
import io.mycelium.persistence.JournalStore;
import java.util.concurrent.Executor;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;

/** The one store of an actor system, configured by {@code mycelium.journal}. */
public final class SystemStore implements Extension {
  private static final Id ID = new Id();

  private final JournalStore store;
  private volatile WriteObserver observer = (_, _) -> {};

  private volatile Executor fence = Runnable::run;

  /** Is notified when a write of an entity has ended; must not block. */
  @FunctionalInterface
  public interface WriteObserver {
    void written(long nanos, boolean succeeded);
  }

  private SystemStore(JournalStore store) {
    this.store = store;
  }

  /** The store, opened on first use and closed when the system terminates. */
  public static JournalStore of(ClassicActorSystemProvider system) {
    return ID.get(system).store;
  }

  /** Sets the one observer of writes. */
  public static void observe(ClassicActorSystemProvider system, WriteObserver observer) {
    ID.get(system).observer = observer;
  }

  /** Lets this executor decide when the write of an entity starts. */
  public static void fence(ClassicActorSystemProvider system, Executor fence) {
    ID.get(system).fence = fence;
  }

  static Executor fence(ClassicActorSystemProvider system) {
    return ID.get(system).fence;
  }

  static WriteObserver observer(ClassicActorSystemProvider system) {
    return ID.get(system).observer;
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
