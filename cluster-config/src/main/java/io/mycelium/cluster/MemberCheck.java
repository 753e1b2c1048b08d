package io.mycelium.cluster;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.ClusterEvent;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.UniqueAddress;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Subscribe;

/**
 * Checks the node id in each member's roles against the certificate of the connections to it.
 *
 * <p>A mismatch ends the connection, which may be left from another node that had the address. If a
 * new connection shows it again, the member is removed.
 */
public final class MemberCheck {
  private static final Duration EVERY = Duration.ofSeconds(1);

  private final Cluster cluster;
  private final MutualTls tls;
  private final ActorRef<ProvenDeath.Command> removal;
  private final Set<UniqueAddress> suspects = new HashSet<>();

  private record Check() {}

  private MemberCheck(Cluster cluster, MutualTls tls, ActorRef<ProvenDeath.Command> removal) {
    this.cluster = cluster;
    this.tls = tls;
    this.removal = removal;
  }

  /** One for each actor system. */
  public static Behavior<Void> create(MutualTls tls, ActorRef<ProvenDeath.Command> removal) {
    return Behaviors.<Check>setup(
            context ->
                Behaviors.withTimers(
                    timers -> {
                      Cluster cluster = Cluster.get(context.getSystem());
                      MemberCheck check = new MemberCheck(cluster, tls, removal);
                      var changes =
                          context.messageAdapter(ClusterEvent.MemberEvent.class, _ -> new Check());
                      cluster
                          .subscriptions()
                          .tell(Subscribe.create(changes, ClusterEvent.MemberEvent.class));
                      timers.startTimerWithFixedDelay(new Check(), EVERY);
                      return Behaviors.receiveMessage(
                          _ -> {
                            check.run();
                            return Behaviors.same();
                          });
                    }))
        .unsafeCast();
  }

  private void run() {
    Map<String, UniqueAddress> members = new HashMap<>();
    Map<String, String> claims = new HashMap<>();
    for (Member member : cluster.state().getMembers()) {
      String address =
          member.address().getHost().orElse("") + ":" + member.address().getPort().orElse(0);
      members.put(address, member.uniqueAddress());
      claims.put(address, claimOf(member));
    }
    suspects.retainAll(Set.copyOf(members.values()));
    Set<String> wrong = tls.endMismatched(claims);
    members.forEach(
        (address, member) -> {
          if (wrong.contains(address) && !suspects.add(member)) {
            removal.tell(new ProvenDeath.Impostor(member));
          }
        });
  }

  /** The node id that a member claims. No certificate matches if it claims none, or several. */
  private static String claimOf(Member member) {
    return member.getRoles().stream()
        .filter(role -> role.startsWith(FleetShards.NODE_ROLE_PREFIX))
        .map(role -> role.substring(FleetShards.NODE_ROLE_PREFIX.length()))
        .collect(Collectors.joining(" "));
  }
}
