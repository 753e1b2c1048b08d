package io.mycelium.simulation;

import io.mycelium.actors.registry.ComponentRegistry;
import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.bundle.ComponentSignatureVerifier;
import io.mycelium.distribution.bundle.Declaration;
import io.mycelium.distribution.bundle.Entry;
import io.mycelium.distribution.bundle.Layout;
import io.mycelium.distribution.bundle.Manifest;
import io.mycelium.distribution.bundle.ManifestCodec;
import io.mycelium.distribution.cose.CoseSign;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.distribution.release.ReleaseStatement;
import io.mycelium.distribution.release.SignedStatement;
import io.mycelium.distribution.trust.NamePattern;
import io.mycelium.distribution.trust.SigningKey;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;

/**
 * A real release log, for the code that reads one. It has the versions of {@link #WEB} for
 * rollouts, and one of {@link #STEP} for work that is reused.
 */
final class SignedReleases {
  static final ComponentId WEB = new ComponentId("web");
  static final ComponentId STEP = new ComponentId("step");
  static final List<Version> VERSIONS =
      Stream.of("1.0.0", "1.1.0", "1.2.0", "1.3.0").map(Version::parse).toList();
  private static final SigningKey PUBLISHER = SigningKey.generate(SimulatedReleases.fixedRandom(5));
  static final ComponentRegistry REGISTRY = new ComponentRegistry(log());

  private SignedReleases() {}

  static boolean has(ComponentId component) {
    return component.equals(WEB) || component.equals(STEP);
  }

  private static ReleaseLog log() {
    ReleaseLog log =
        ReleaseLog.rootedIn(SimulatedReleases.ROOT.publicKeys())
            .replayed(delegation(WEB))
            .replayed(delegation(STEP))
            .replayed(publication(STEP, VERSIONS.getFirst()));
    for (Version version : VERSIONS) {
      log = log.replayed(publication(WEB, version));
    }
    return log;
  }

  private static SignedStatement delegation(ComponentId component) {
    return SignedStatement.sign(
        new ReleaseStatement.Delegate(new NamePattern(component.value()), PUBLISHER.publicKeys()),
        SimulatedReleases.ROOT.id(),
        SimulatedReleases.ROOT);
  }

  private static SignedStatement publication(ComponentId component, Version version) {
    Manifest manifest =
        new Manifest(
            Declaration.of(component, version, "simulated.Main", "simulated"),
            PUBLISHER.id(),
            Layout.of(
                List.of(new Entry("code.jar", SimulatedReleases.BYTES)),
                List.of(Digest.of((component + " " + version).getBytes(StandardCharsets.UTF_8)))));
    byte[] envelope =
        CoseSign.sign(ManifestCodec.CONTENT_TYPE, ManifestCodec.encode(manifest), PUBLISHER);
    return SignedStatement.sign(
        ReleaseStatement.Publish.of(
            ComponentSignatureVerifier.verify(envelope, PUBLISHER.publicKeys())),
        SimulatedReleases.ROOT.id(),
        PUBLISHER);
  }
}
