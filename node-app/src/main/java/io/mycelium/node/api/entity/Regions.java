package io.mycelium.node.api.entity;

import io.mycelium.actors.event.EntityType;
import io.mycelium.actors.placement.FleetView;
import java.util.function.BiFunction;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;

/** Starts the shard regions of the entities that belong to no node. */
public interface Regions {
  /** Starts the region of a type; {@code entity} creates one from its id and its shard. */
  <C> void spread(
      EntityTypeKey<C> key,
      C stop,
      BiFunction<String, ActorRef<ClusterSharding.ShardCommand>, Behavior<C>> entity);

  /** The fleet as these entities see it. */
  FleetView view();

  /** The same for a declared type. */
  default <C> void spread(
      EntityType<C, ?, ?> type,
      BiFunction<String, ActorRef<ClusterSharding.ShardCommand>, Behavior<C>> entity) {
    spread(type.key(), type.stop(), entity);
  }
}
