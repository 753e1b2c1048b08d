package io.mycelium.cluster;

import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.apache.pekko.cluster.ClusterEvent;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.UniqueAddress;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Down;
import org.apache.pekko.cluster.typed.Subscribe;

/**
 * Downs a member at once if its process is proven dead, or if the fleet has expelled its node.
 * Callers must have proof: the warden saw the whole process tree end, or the fleet's root has
 * signed the expulsion. Unresponsive members are left to the split-brain resolver.
 *
 * <p>The failure detector is told first and the member is downed when it has become unreachable: a
 * member that is downed while it still counts as reachable is no longer watched, and its removal
 * would wait for the split-brain resolver after all.
 */
public final class ProvenDeath {
  public sealed interface Command
      permits Command.Dead, Command.Expelled, Impostor, Unreachable, Removed, Again {
    /**
     * The process that listened here is gone.
     *
     * @param host the address that it listened on
     * @param port its Artery port
     * @param uid its member UID, which tells starts on one port apart; 0 if each start has another
     *     port
     * @param node the id of its node; a member of another node is not affected
     */
    record Dead(String host, int port, long uid, String node) implements Command {
      boolean concerns(Member member) {
        return member.address().getHost().equals(Optional.of(host))
            && member.address().getPort().equals(Optional.of(port))
            && (uid == 0 || member.uniqueAddress().longUid() == uid)
            && member.hasRole(FleetShards.NODE_ROLE_PREFIX + node);
      }
    }

    /**
     * The node is expelled from the fleet, though its process may still run.
     *
     * @param node its id
     */
    record Expelled(String node) implements Command {}
  }

  /** The member does not have the key of the node that it claims to be. */
  record Impostor(UniqueAddress member) implements Command {}

  private record Unreachable(Member member) implements Command {}

  private record Removed(Member member) implements Command {}

  private record Again() implements Command {}

  /** A member that came up just now is not watched yet, so its detector is told again. */
  private static final Duration AGAIN = Duration.ofMillis(200);

  private final ActorContext<Command> context;
  private final TimerScheduler<Command> timers;
  private final Cluster cluster;
  private final Set<UniqueAddress> proven = new HashSet<>();

  private ProvenDeath(ActorContext<Command> context, TimerScheduler<Command> timers) {
    this.context = context;
    this.timers = timers;
    this.cluster = Cluster.get(context.getSystem());
  }

  /** One for each actor system. */
  public static Behavior<Command> create() {
    return Behaviors.setup(context -> Behaviors.withTimers(timers -> start(context, timers)));
  }

  private static Behavior<Command> start(
      ActorContext<Command> context, TimerScheduler<Command> timers) {

    var unreachable =
        context.messageAdapter(
            ClusterEvent.UnreachableMember.class, event -> new Unreachable(event.member()));
    var removed =
        context.messageAdapter(
            ClusterEvent.MemberRemoved.class, event -> new Removed(event.member()));
    ProvenDeath self = new ProvenDeath(context, timers);
    self.cluster
        .subscriptions()
        .tell(Subscribe.create(unreachable, ClusterEvent.UnreachableMember.class));
    self.cluster.subscriptions().tell(Subscribe.create(removed, ClusterEvent.MemberRemoved.class));
    return self.listening();
  }

  private Behavior<Command> listening() {
    return Behaviors.receiveMessage(
        command -> {
          switch (command) {
            case Command.Dead dead -> remove(dead::concerns, "is proven dead");
            case Command.Expelled(String node) ->
                remove(
                    member -> member.hasRole(FleetShards.NODE_ROLE_PREFIX + node), "is expelled");
            case Impostor(UniqueAddress impostor) ->
                remove(
                    member -> member.uniqueAddress().equals(impostor),
                    "shows the certificate of another node than it claims");
            case Unreachable(Member member) -> downIfProven(member);
            case Removed(Member member) -> forget(member.uniqueAddress());
            case Again() -> proven.forEach(each -> tellDetector(each.address()));
          }
          return Behaviors.same();
        });
  }

  private void remove(Predicate<Member> which, String why) {
    for (Member member : cluster.state().getMembers()) {
      Address address = member.address();
      if (which.test(member) && !address.equals(cluster.selfMember().address())) {
        context.getLog().info("the process of {} {}", address, why);
        proven.add(member.uniqueAddress());
        tellDetector(address);
        timers.startTimerWithFixedDelay(new Again(), AGAIN);
      }
    }
    cluster.state().getUnreachable().forEach(this::downIfProven);
  }

  private void tellDetector(Address address) {
    TellableFailureDetector.tellDead(context.getSystem(), address);
  }

  private void forget(UniqueAddress address) {
    proven.remove(address);
    if (proven.isEmpty()) {
      timers.cancel(new Again());
    }
  }

  private void downIfProven(Member member) {
    if (proven.contains(member.uniqueAddress())) {
      cluster.manager().tell(new Down(member.address()));
    }
  }
}
