package io.mycelium.node.link;

import java.util.function.Consumer;
import org.apache.pekko.actor.ActorPath;
import org.apache.pekko.actor.ActorPaths;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * A reference whose messages go to a function, on the sender's thread. It can be told, but neither
 * asked, watched nor sent to another member.
 */
public final class CallbackRef<T> implements ActorRef<T> {
  private static final long serialVersionUID = 1L;
  private static final ActorPath PATH = ActorPaths.fromString("pekko://link/callback");

  private final transient Consumer<? super T> receiver;

  /** A reference to this function, which must not block. */
  public CallbackRef(Consumer<? super T> receiver) {
    this.receiver = receiver;
  }

  /** A reference that drops its messages. */
  public static <T> ActorRef<T> nobody() {
    return new CallbackRef<>(_ -> {});
  }

  @Override
  public void tell(T message) {
    receiver.accept(message);
  }

  @Override
  public <U extends T> ActorRef<U> narrow() {
    return unsafeUpcast();
  }

  @Override
  @SuppressWarnings("unchecked") // The caller vouches for the type.
  public <U> ActorRef<U> unsafeUpcast() {
    return (ActorRef<U>) this;
  }

  @Override
  public ActorPath path() {
    return PATH;
  }

  @Override
  public int compareTo(ActorRef<?> other) {
    return PATH.compareTo(other.path());
  }
}
