package io.mycelium.simulation;

import io.mycelium.actors.release.ObservationSigner;
import io.mycelium.actors.release.ReleaseActor;
import io.mycelium.actors.release.ReleaseCommand;
import io.mycelium.actors.release.ReleaseReply;
import io.mycelium.actors.version.FleetKeys;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import io.mycelium.runtime.version.ComponentVersionRegistry;
import io.mycelium.runtime.version.PublishedVersion;
import io.mycelium.runtime.version.RolloutPlan;
import io.mycelium.runtime.version.UpdatePolicy;
import io.mycelium.runtime.version.Waves;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.spec.X509EncodedKeySpec;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * Starts rollouts, and has their canary, the first node, report on them. A node's certificate is
 * its bare public key.
 */
record Rollouts(World world) implements FleetKeys, ComponentVersionRegistry {
  static final String FLEET = "simulation";

  private static final Duration STAGE = Duration.ofSeconds(20);

  /** Publishes a version and rolls it out; at the step's end it works, fails or is aborted. */
  void start(Step step) {
    Version from = versions(new ComponentId(step.subject())).getFirst().version();
    Version to = world.releases.publish(step.subject());
    start(step, from, to, () -> {});
    world.time.afterMs(step.forMs(), () -> judge(step, to));
  }

  /**
   * Rolls out one of the {@link SignedReleases}, whose evidence the instances give. {@code use}
   * runs once the component has a policy. A step of size 3 aborts at its end.
   */
  void startSigned(Step step, Runnable use) {
    List<Version> all = SignedReleases.VERSIONS;
    Step ofWeb =
        new Step(
            step.atMs(), step.action(), SignedReleases.WEB.value(), step.forMs(), step.number());
    start(ofWeb, all.get(1), all.get((int) (step.forMs() % all.size())), use);
    if (step.number() % 4 == 3) {
      world.time.afterMs(step.forMs(), () -> abort(ofWeb));
    }
  }

  private void start(Step step, Version from, Version to, Runnable ordered) {
    List<NodeId> nodes = world.cluster.machines.stream().map(machine -> machine.id).toList();
    RolloutPlan plan =
        new RolloutPlan(List.of(nodes.getFirst()), 0, STAGE, STAGE.multipliedBy(3), STAGE, STAGE);
    Waves waves = new Waves(List.of(List.of(nodes.getLast())), 0);
    ask(
        step,
        at ->
            new ReleaseCommand.SetPolicy(UpdatePolicy.MANUAL, List.of(), from, Workload.CAUSE, at),
        _ ->
            ask(
                step,
                at -> new ReleaseCommand.StartRollout(to, plan, waves, Workload.CAUSE, at),
                reply -> {
                  if (reply instanceof ReleaseReply.Description) {
                    world.stores.acknowledged("release.rollout-started", to.toString(), 0);
                  }
                  ordered.run();
                }));
  }

  private void abort(Step step) {
    ask(step, at -> new ReleaseCommand.AbortRollout(Workload.CAUSE, at), _ -> {});
  }

  private void judge(Step step, Version version) {
    if (step.number() % 4 == 3) {
      abort(step);
      return;
    }
    ObservationSigner.Seen seen =
        new ObservationSigner.Seen(
            new ComponentId(step.subject()), version, null, step.number() % 4 != 2, null, 0, "");
    world.cluster.machines.getFirst().running().ifPresent(canary -> canary.witness.tell(seen));
  }

  private void ask(
      Step step,
      Function<ActorRef<ReleaseReply>, ReleaseCommand> request,
      Consumer<ReleaseReply> then) {
    world.clients.ask(ReleaseActor.KEY, step.subject(), request, then);
  }

  @Override
  public long logIndex() {
    return world.releases.lastIndex();
  }

  @Override
  public List<ComponentId> components() {
    return SimulatedReleases.COMPONENTS.stream().map(ComponentId::new).toList();
  }

  @Override
  public List<PublishedVersion> versions(ComponentId component) {
    if (SignedReleases.has(component)) {
      return ComponentVersionRegistry.of(SignedReleases.REGISTRY.log()).versions(component);
    }
    return world.releases.published.stream()
        .filter(each -> each.component().equals(component))
        .map(
            each ->
                new PublishedVersion(
                    component,
                    each.version(),
                    each.logIndex(),
                    true,
                    VersionRange.ANY,
                    List.of(),
                    List.of(),
                    List.of()))
        .toList();
  }

  @Override
  public List<PublishedVersion> providers(String contract) {
    return List.of();
  }

  @Override
  public String fleet() {
    return FLEET;
  }

  @Override
  public FleetKeys.Certified certified(byte[] certificate, Instant at) {
    try {
      return new FleetKeys.Certified.By(
          KeyFactory.getInstance("Ed25519").generatePublic(new X509EncodedKeySpec(certificate)));
    } catch (GeneralSecurityException e) {
      throw new IllegalArgumentException(e);
    }
  }

  @Override
  public boolean isMember(NodeId node) {
    return world.cluster.members.stream().anyMatch(member -> member.machine.id.equals(node));
  }
}
