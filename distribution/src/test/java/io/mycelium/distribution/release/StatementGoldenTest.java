package io.mycelium.distribution.release;

import static io.mycelium.distribution.trust.TestKeys.PUBLISHER;
import static io.mycelium.distribution.trust.TestKeys.ROOT;
import static io.mycelium.distribution.trust.TestKeys.STRANGER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import io.mycelium.distribution.Golden;
import io.mycelium.distribution.bundle.BundleReader;
import io.mycelium.distribution.bundle.ComponentSignatureVerifier;
import io.mycelium.distribution.trust.KeyGroup;
import io.mycelium.distribution.trust.NamePattern;
import io.mycelium.distribution.trust.PublicKeySet;
import io.mycelium.distribution.trust.RootOfTrust;
import io.mycelium.distribution.trust.SigningKey;
import io.mycelium.distribution.trust.TrustView;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** One stored statement of each kind, and the head of the log that they make. */
class StatementGoldenTest {
  private static final ComponentId HELLO = new ComponentId("acme.hello");
  private static final NodeId NODE = new NodeId("ab".repeat(32));

  @Test
  void statements_signedAgain_areTheStoredOnes() {
    // All that differ are named, and left below target/golden, at once.
    assertAll(
        () -> Golden.check("root.key", ROOT.publicKeys().encoded()),
        () ->
            Golden.check(
                "delegate.statement",
                signed(
                    new ReleaseStatement.Delegate(
                        new NamePattern("acme.*"), PUBLISHER.publicKeys()),
                    ROOT)),
        () -> Golden.check("publish.statement", signed(publish(), PUBLISHER)),
        () ->
            Golden.check(
                "yank.statement",
                signed(
                    new ReleaseStatement.Yank(
                        HELLO, Version.parse("1.2.3"), "It greets the wrong one."),
                    PUBLISHER)),
        () ->
            Golden.check(
                "revoke.statement",
                signed(
                    new ReleaseStatement.Revoke(HELLO, Version.parse("1.2.3"), "It leaks."),
                    PUBLISHER)),
        () ->
            Golden.check(
                "revoke-key.statement",
                signed(new ReleaseStatement.RevokeKey(PUBLISHER.id(), "It was stolen."), ROOT)),
        () ->
            Golden.check(
                "revoke-node.statement",
                signed(new ReleaseStatement.RevokeNode(NODE, "It was stolen."), ROOT)),
        () ->
            Golden.check(
                "bound.statement",
                signed(
                    new ReleaseStatement.Bound(
                        new NamePattern("acme.*"), VersionRange.parse("[1.0.0,2.0.0)"), 5),
                    ROOT)),
        () ->
            Golden.check(
                "rotate.statement",
                SignedStatement.sign(
                        new ReleaseStatement.Rotate(
                            new RootOfTrust(
                                2,
                                KeyGroup.of(2, List.of(ROOT.publicKeys(), STRANGER.publicKeys())),
                                KeyGroup.of(STRANGER.publicKeys()))),
                        ROOT.id(),
                        ROOT,
                        STRANGER)
                    .cose()));
  }

  @Test
  void storedStatements_replayed_haveTheStoredHead() throws IOException {
    PublicKeySet root = PublicKeySet.decode(Golden.read("root.key"));
    List<SignedStatement> statements =
        List.of(
            new SignedStatement(Golden.read("delegate.statement")),
            new SignedStatement(Golden.read("publish.statement")),
            new SignedStatement(Golden.read("yank.statement")),
            new SignedStatement(Golden.read("revoke.statement")),
            new SignedStatement(Golden.read("revoke-key.statement")),
            new SignedStatement(Golden.read("bound.statement")),
            new SignedStatement(Golden.read("revoke-node.statement")),
            new SignedStatement(Golden.read("rotate.statement")));

    ReleaseLog log = ReleaseLog.replay(ROOT.id(), root, statements);

    assertThat(log.releases(HELLO))
        .singleElement()
        .satisfies(
            release ->
                assertThat(release.withdrawn())
                    .contains(new Release.Withdrawn(4, true, "It leaks.")));
    assertThat(log.revokedNodes()).containsExactly(new RevokedNode(NODE, 7, "It was stolen."));
    Golden.check("head.txt", log.head().root().hex().getBytes(StandardCharsets.US_ASCII));
  }

  private static ReleaseStatement.Publish publish() throws IOException {
    Path bundle = Path.of("src/test/resources/golden/example-1.bundle");
    try (BundleReader reader = BundleReader.open(bundle)) {
      return ReleaseStatement.Publish.of(
          ComponentSignatureVerifier.verify(
              reader.envelope(), TrustView.of(NamePattern.ALL, PUBLISHER.publicKeys())));
    }
  }

  private static byte[] signed(ReleaseStatement statement, SigningKey key) {
    return SignedStatement.sign(statement, ROOT.id(), key).cose();
  }
}
