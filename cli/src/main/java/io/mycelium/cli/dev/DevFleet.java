package io.mycelium.cli.dev;

import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.cli.Verbs;
import io.mycelium.cli.bundle.ProgramFolder;
import io.mycelium.cli.client.Answers;
import io.mycelium.cli.client.FleetOptions;
import io.mycelium.cli.image.ImageReleases;
import io.mycelium.cli.keys.Statements;
import io.mycelium.cli.publish.LocalKey;
import io.mycelium.cli.publish.NextVersion;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.bundle.PreparedBundle;
import io.mycelium.distribution.release.LogExcerpt;
import io.mycelium.distribution.release.Release;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.distribution.trust.KeyId;
import io.mycelium.distribution.trust.SigningKey;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.client.Polling;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.routes.ComponentFacts;
import io.mycelium.fleet.routes.ResourcesApi;
import io.mycelium.fleet.routes.ResourcesApi.UpdateFacts;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.source.FleetSource;
import io.mycelium.machine.warden.WardenClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** The local fleet that development builds are published to. */
final class DevFleet {
  private static final long POLL_MS = 100;
  private static final int MAX_POLLS = 300;

  private final FleetOptions fleet;
  private final Verbs verbs;
  private final Consumer<String> lines;
  private final LocalKey own;
  private volatile boolean started;

  DevFleet(FleetOptions fleet, Verbs verbs, Consumer<String> lines) {
    this.fleet = fleet;
    this.verbs = verbs;
    this.lines = lines;
    this.own = LocalKey.development(fleet.data());
  }

  /**
   * Makes a build the version that new tasks get.
   *
   * @param replace whether a component of other publishers may be taken over
   */
  Version publish(PreparedBundle build, boolean replace) throws IOException {
    startUnlessRunning();
    ComponentId component = build.declaration().component();
    ReleaseLog log = Statements.about(fleet, LogExcerpt.newest(component));
    List<Release> earlier = log.releases(component);
    SigningKey key = own.key();
    if (!log.trust().allows(key.id(), component)) {
      delegate(log, component, key.id(), replace);
    }
    Version version =
        NextVersion.next(
            build.declaration().version(), earlier.stream().map(Release::version).toList());
    List<Release> builds =
        earlier.stream()
            .filter(is -> is.isUsable() && is.publication().signers().contains(key.id()))
            .toList();
    Path file = Files.createTempFile("mycelium-dev", ".bundle");
    try {
      build.withVersion(version).sign(key, file);
      List<String> verb =
          new ArrayList<>(
              List.of("release", "publish", file.toString(), "--key", own.file().toString()));
      if (!builds.isEmpty()) {
        verb.addAll(List.of("--replaces", builds.getLast().version().toString()));
      }
      run(verb.toArray(String[]::new));
    } finally {
      Files.deleteIfExists(file);
    }
    for (var node : fleet.nodes().each().entrySet()) {
      awaitKnown(node.getKey(), node.getValue(), component, version);
    }
    for (Release old : builds) {
      withdraw(old);
    }
    lines.accept("published %s %s".formatted(component, version));
    reportHold(component, version);
    return version;
  }

  /** Publishes the images of a program unless the fleet has them, and returns its bundle. */
  PreparedBundle withImages(ProgramFolder program, boolean replace, Consumer<String> status)
      throws IOException {
    if (program.images().isEmpty()) {
      return program.bundle();
    }
    startUnlessRunning();
    return new ImageReleases(fleet, own.key().id(), own::signed, status, lines)
        .attach(program.bundle(), program.images(), image -> publish(image, replace));
  }

  /** Stops the fleet if this command started it. */
  void stopIfStarted() {
    if (started) {
      lines.accept("stopping the fleet in " + fleet.data());
      var _ = verbs.execute(List.of("down"));
    }
  }

  private void startUnlessRunning() {
    if (WardenClient.find(fleet.data()).isPresent()) {
      return;
    }
    lines.accept("starting the fleet in " + fleet.data());
    started = true;
    if (FleetDirectory.open(fleet.data()).isPresent()) {
      run("up", "--detach");
    } else {
      run("up", "--detach", "--nodes", "1");
    }
  }

  private void delegate(ReleaseLog log, ComponentId component, KeyId key, boolean replace) {
    own.requireNotRevoked(log, key);
    if (log.trust().thresholdFor(component) > 1) {
      throw new RefusedException(
          "releases of '%s' need %d signers in this fleet: develop in another with --data DIR"
              .formatted(component, log.trust().thresholdFor(component)));
    }
    if (!replace && log.releases(component).stream().anyMatch(Release::isUsable)) {
      throw new RefusedException(
          ("'%s' has releases of another publisher in %s, and development builds would replace"
                  + " them: use a separate fleet with --data DIR, or pass --replace")
              .formatted(component, fleet.data()));
    }
    run("release", "delegate", component.value(), own.publicFile().toString());
    own.reportDelegation(component, lines);
  }

  private static void awaitKnown(
      String name, ApiClient node, ComponentId component, Version version) {
    for (int poll = 0; poll < MAX_POLLS; poll++) {
      for (Resource item : node.send(ResourcesApi.all(ResourceKind.COMPONENTS)).items()) {
        ComponentFacts.Summary facts = item.as(ComponentFacts.Summary.class);
        if (facts.component().equals(component.value())
            && facts.latest().equals(version.toString())) {
          return;
        }
      }
      Polling.pause(Duration.ofMillis(POLL_MS));
    }
    throw new RefusedException(
        "%s %s is published, but %s does not use it after %d s: see 'mycelium describe component %s'"
            .formatted(component, version, name, MAX_POLLS * POLL_MS / 1000, component));
  }

  /** Yanks an earlier build unless the publication has, and deletes its bundle from the source. */
  private void withdraw(Release build) throws IOException {
    ReleaseLog log =
        Statements.about(fleet, LogExcerpt.version(build.component(), build.version()));
    if (log.release(build.component(), build.version()).filter(Release::isUsable).isPresent()) {
      run(
          "release",
          "yank",
          build.component().value(),
          build.version().toString(),
          "--reason",
          "replaced by a newer development build",
          "--key",
          own.file().toString());
    }
    // Releases with equal content share one file.
    Digest root = build.publication().root();
    if (log.bundles()
        .filter(other -> other.isUsable() && other.index() != build.index())
        .noneMatch(other -> other.publication().root().equals(root))) {
      new FleetSource(FleetDirectory.open(fleet.data()).orElseThrow().source()).delete(root);
    }
  }

  /** A pin or an update policy may keep new tasks on another version. */
  private void reportHold(ComponentId component, Version version) {
    Answers.each(
            Answers.items(fleet.client().json(ResourcesApi.all(ResourceKind.UPDATES))),
            UpdateFacts.class)
        .filter(update -> update.component().equals(component.value()))
        .filter(
            update ->
                !(update.decision().equals("automatic") && update.to().equals(version.toString())))
        .findFirst()
        .ifPresent(update -> lines.accept("new tasks may not get it: " + update.reason()));
  }

  private void run(String... verb) {
    Verbs.Ended ended = verbs.execute(List.of(verb));
    if (ended.code() != 0) {
      throw new RefusedException(ended.toString());
    }
  }
}
