package io.mycelium.actors.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.event.Audited;
import io.mycelium.actors.event.AuditedKit;
import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.version.FakeFleetKeys;
import io.mycelium.actors.version.FakeVersions;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.Version;
import io.mycelium.runtime.version.MaintenanceWindow;
import io.mycelium.runtime.version.Rollout;
import io.mycelium.runtime.version.RolloutPlan;
import io.mycelium.runtime.version.UpdatePolicy;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.persistence.testkit.javadsl.EventSourcedBehaviorTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What becomes of a fleet that is at a version which is yanked, revoked or barred. */
class TakenBackVersionsTest {
  private static final ActorTestKit ACTORS = AuditedKit.system();
  private static final Cause CAUSE = Cause.of("ada", "release");
  private static final ComponentId HELLO = new ComponentId("acme.hello");
  private static final NodeId CANARY = new NodeId("a".repeat(NodeId.LENGTH));
  private static final NodeId OTHER = new NodeId("b".repeat(NodeId.LENGTH));
  private static final String TOO_HIGH = "1.999999999.0";

  private final FakeVersions versions =
      new FakeVersions().publish("acme.hello", "1.3.0").publish("acme.hello", "1.4.0");
  private Instant now = Instant.parse("2026-11-28T12:00:00Z");

  private final EventSourcedBehaviorTestKit<ReleaseCommand, Envelope, Audited<ReleaseState>>
      release =
          AuditedKit.run(
              ACTORS, ReleaseActor.create(HELLO, () -> versions, new FakeFleetKeys(), () -> now));

  @AfterAll
  static void stop() {
    ACTORS.shutdownTestKit();
  }

  @BeforeEach
  void clear() {
    release.clear();
  }

  private void set(UpdatePolicy policy, String... windows) {
    List<MaintenanceWindow> open = List.of(windows).stream().map(MaintenanceWindow::parse).toList();
    release.<ReleaseReply>runCommand(
        reply -> new ReleaseCommand.SetPolicy(policy, open, null, CAUSE, reply));
  }

  private ReleaseReply roll(String to) {
    RolloutPlan plan =
        new RolloutPlan(
            List.of(CANARY),
            0,
            Duration.ofHours(1),
            Duration.ofMinutes(15),
            Duration.ofMinutes(10),
            Duration.ofMinutes(5));
    return release
        .<ReleaseReply>runCommand(
            reply -> new ReleaseCommand.StartRollout(Version.parse(to), plan, CAUSE, reply))
        .reply();
  }

  private ReleaseState described() {
    return ((ReleaseReply.Description)
            release.<ReleaseReply>runCommand(ReleaseCommand.Describe::new).reply())
        .state();
  }

  private String ceiling(NodeId node) {
    return described().rules().ceiling(node).orElseThrow().toString();
  }

  private void isAt(String version) {
    assertThat(ceiling(OTHER)).isEqualTo(version);
  }

  /** The policy has taken it, and nobody can use it any more. */
  private void tooHighIsTakenBack() {
    versions.publish("acme.hello", TOO_HIGH);
    isAt(TOO_HIGH);
    versions.yank("acme.hello", TOO_HIGH);
  }

  @Test
  void fleet_whoseVersionIsTakenBack_goesBackAtOnce_andItsWindowsHoldAgain() {
    set(UpdatePolicy.MINOR, "Sat 11:00-13:00 UTC");
    tooHighIsTakenBack();
    now = Instant.parse("2026-11-28T14:00:00Z");

    List<Envelope> stored = release.runCommand(new ReleaseCommand.Tick()).events();
    assertThat(stored).hasSize(1);
    assertThat(ReleaseActor.EVENTS.decode(stored.getFirst().payload()))
        .isEqualTo(
            new ReleaseEvent.CurrentMoved(Version.parse("1.4.0"), TOO_HIGH + " was withdrawn"));
    assertThat(release.runCommand(new ReleaseCommand.Tick()).hasNoEvents()).isTrue();
    versions.publish("acme.hello", "1.5.0");
    isAt("1.4.0");
    now = Instant.parse("2026-12-05T12:00:00Z");
    isAt("1.5.0");
    release.restart();
    isAt("1.5.0");
  }

  @Test
  void fleet_withNothingBelowWhatWasTakenBack_goesToTheFirstThatIsPublishedThere() {
    set(UpdatePolicy.MANUAL);
    versions.yank("acme.hello", "1.3.0").yank("acme.hello", "1.4.0");
    isAt("1.4.0");

    versions.publish("acme.hello", "1.2.0-rc.1");
    isAt("1.4.0");
    versions.publish("acme.hello", "1.2.0");
    isAt("1.2.0");
  }

  @Test
  void fleet_whoseVersionIsNotInTheLogAsItIsKnownHere_staysThere() {
    ReleaseState ahead =
        ReleaseState.EMPTY
            .after(new ReleaseEvent.PolicySet(UpdatePolicy.MINOR))
            .after(new ReleaseEvent.CurrentMoved(Version.parse("1.5.0"), "policy"));

    assertThat(new ReleaseDecisions(HELLO, versions).retreat(ahead)).isEmpty();
  }

  @Test
  void rollout_fromWhatWasTakenBack_startsFromWhereTheFleetCanBe_andGoesBackThere() {
    set(UpdatePolicy.MINOR);
    tooHighIsTakenBack();
    assertThat(roll("1.4.0"))
        .isInstanceOfSatisfying(
            ReleaseReply.Refused.class,
            refused -> assertThat(refused.reason()).contains("already uses version 1.4.0"));

    versions.publish("acme.hello", "2.0.0");
    assertThat(roll("2.0.0")).isInstanceOf(ReleaseReply.Description.class);
    assertThat(Objects.requireNonNull(described().rollout()).from()).hasToString("1.4.0");
    assertThat(ceiling(CANARY)).isEqualTo("2.0.0");
    isAt("1.4.0");
  }

  @Test
  void rollout_duringWhichTheFleetsVersionIsTakenBack_isTriedByItsCanariesAlone() {
    set(UpdatePolicy.MINOR);
    versions.publish("acme.hello", TOO_HIGH);
    isAt(TOO_HIGH);
    versions.publish("acme.hello", "1.5.0");
    assertThat(roll("1.5.0")).isInstanceOf(ReleaseReply.Description.class);

    versions.yank("acme.hello", TOO_HIGH);
    isAt("1.4.0");
    assertThat(ceiling(CANARY)).isEqualTo("1.5.0");
    release.<ReleaseReply>runCommand(reply -> new ReleaseCommand.AbortRollout(CAUSE, reply));
    isAt("1.4.0");
    now = now.plus(Rollout.ROLLBACK);
    isAt("1.4.0");
    assertThat(described().isRollingOut()).isFalse();
  }
}
