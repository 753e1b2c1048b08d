package io.mycelium.actors.event;

import io.mycelium.runtime.event.Folding;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;

/**
 * The declaration of a type of {@link ReconcilingEntity}, for sharding, waking and replays.
 *
 * @param states the codec of its snapshots
 * @param empty the state before the first event
 * @param wake the command that starts an entity which was lost with its node
 * @param stop the command that stops an entity when its shard moves
 */
public record EntityType<C, E, S extends Folding<E, S>>(
    EntityTypeKey<C> key, EventCodec<E> events, EventCodec<S> states, S empty, C wake, C stop) {}
