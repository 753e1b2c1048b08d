package io.mycelium.audit.replay;

import io.mycelium.actors.release.ReleaseEvent;
import io.mycelium.actors.release.ReleaseState;
import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.audit.replay.History.Kind;
import io.mycelium.audit.replay.History.Recorded;
import io.mycelium.distribution.bundle.Declaration;
import io.mycelium.distribution.bundle.Manifest;
import io.mycelium.distribution.release.Release;
import io.mycelium.distribution.trust.KeyId;
import io.mycelium.fleet.routes.AuditApi.CauseStepFacts;
import io.mycelium.runtime.lifecycle.InstanceId;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/** Adds the steps that published, withdrew and chose the versions in an explanation. */
final class ReleaseSteps {
  private final History history;
  private final PastReleases releases;
  private final StepList steps;
  private final Map<ComponentId, Set<Version>> versions = new HashMap<>();

  ReleaseSteps(History history, PastReleases releases, StepList steps) {
    this.history = history;
    this.releases = releases;
    this.steps = steps;
  }

  /** Notes a version that a step names. */
  void mention(ComponentId component, Version version) {
    versions.computeIfAbsent(component, _ -> new TreeSet<>()).add(version);
  }

  /** The last pin, rollout or move that chose a version before it was loaded. */
  void addVersionChoice(InstanceId id, Version version, Instant by) {
    Map<String, Recorded<ReleaseEvent, ReleaseState>> last = new HashMap<>();
    String release = id.component() + "@" + version;
    var _ =
        history.replay(
            Kind.RELEASE,
            id.component().value(),
            by,
            recorded -> {
              String who = Sentences.who(recorded.envelope().cause());
              String text =
                  switch (recorded.event()) {
                    case ReleaseEvent.Pinned e
                        when e.version().equals(version)
                            && (e.node() == null || id.node().equals(e.node())) ->
                        "%s was pinned by %s.".formatted(release, who);
                    case ReleaseEvent.RolloutStarted e when e.to().equals(version) ->
                        "A rollout from %s to %s was started by %s."
                            .formatted(e.from(), release, who);
                    case ReleaseEvent.CurrentMoved e when e.version().equals(version) ->
                        "%s became the fleet's version: %s.".formatted(release, e.reason());
                    default -> "";
                  };
              if (!text.isEmpty()) {
                last.clear();
                last.put(text, recorded);
              }
            });
    last.forEach((text, recorded) -> steps.add(recorded, text));
  }

  /** The statements that published and withdrew each version that a step names. */
  void addStatements() {
    versions.forEach(
        (component, used) ->
            used.stream()
                .flatMap(version -> releases.log().bundle(component, version).stream())
                .forEach(
                    release -> {
                      release.bundles().forEach(each -> addStatement(each.index(), each));
                      release.withdrawn().ifPresent(is -> addStatement(is.index(), release));
                    }));
  }

  private void addStatement(long index, Release release) {
    Manifest manifest = release.verified().manifest();
    String name = manifest.component() + "@" + manifest.version();
    String platform =
        manifest.platform().equals(Declaration.ANY_PLATFORM) ? "" : " for " + manifest.platform();
    PastReleases.Append append = Objects.requireNonNull(releases.appends().get(index));
    List<String> signers =
        releases.log().entriesFrom(index, 1).getFirst().signers().stream().map(KeyId::hex).toList();
    String did =
        release
            .withdrawn()
            .filter(withdrawn -> withdrawn.index() == index)
            .map(
                is ->
                    "%s %s (%s)".formatted(is.revoked() ? "revoked" : "yanked", name, is.reason()))
            .orElse("published " + name + platform);
    String text =
        "%s %s in statement %d, signed by key %s."
            .formatted(
                Sentences.who(append.cause()), did, index, String.join(" and key ", signers));
    Map<String, Object> facts = steps.add(append.feedIndex(), append.time(), append.cause(), text);
    facts.putAll(
        new CauseStepFacts.Source(PastReleases.ENTITY, index, "release-log.appended").fields());
    facts.putAll(new CauseStepFacts.Subject(null, name).fields());
    facts.putAll(
        new CauseStepFacts.Evidence(
                manifest.publisher().hex(), signers, manifest.root().hex(), null)
            .fields());
  }
}
