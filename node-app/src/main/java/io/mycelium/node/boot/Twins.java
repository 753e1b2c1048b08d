package io.mycelium.node.boot;

import io.mycelium.cluster.FleetShards;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.StreamSupport;
import org.apache.pekko.actor.ActorIdentity;
import org.apache.pekko.actor.Identify;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.pattern.Patterns;

/**
 * Finds out whether this node runs already at another address, as after its directory was copied.
 * Of two such members the older one stays.
 */
final class Twins {
  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(1);

  private Twins() {}

  /**
   * Why this member must not start. Blocks until each older member with its id has answered or has
   * been removed, as the last start of a machine that has moved soon is.
   */
  static Optional<String> refusal(ActorSystem<?> system, String name) {
    Cluster cluster = Cluster.get(system);
    for (Optional<Member> older = older(cluster); older.isPresent(); older = older(cluster)) {
      if (answers(system, older.get())) {
        return Optional.of(
            "%s runs already at %s, so one of the two directories is a copy; on the machine with the copy, run 'mycelium down', move the directory away, and join with a new token"
                .formatted(name, BasicNetworking.addressOf(older.get()).host()));
      }
    }
    return Optional.empty();
  }

  private static Optional<Member> older(Cluster cluster) {
    Member self = cluster.selfMember();
    return StreamSupport.stream(cluster.state().getMembers().spliterator(), false)
        .filter(each -> FleetShards.nodeOf(each).equals(FleetShards.nodeOf(self)))
        .filter(each -> each.status().equals(MemberStatus.up()))
        .filter(each -> !each.address().equals(self.address()) && each.isOlderThan(self))
        .findFirst();
  }

  private static boolean answers(ActorSystem<?> system, Member member) {
    var target = system.classicSystem().actorSelection(member.address() + "/system/cluster");
    return Patterns.ask(target, new Identify(0), ANSWER_LIMIT)
        .handle(
            (answer, _) -> answer instanceof ActorIdentity found && found.getActorRef().isPresent())
        .toCompletableFuture()
        .join();
  }
}
