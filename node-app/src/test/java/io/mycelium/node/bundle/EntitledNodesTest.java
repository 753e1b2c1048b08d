package io.mycelium.node.bundle;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.Version;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.bundle.Declaration;
import io.mycelium.distribution.trust.NamePattern;
import io.mycelium.machine.settings.DataPlaneSettings.Entitled;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class EntitledNodesTest {
  private static final Digest OPEN = Digest.of(new byte[] {1});
  private static final Digest SECRET = Digest.of(new byte[] {2});
  private static final NodeId NAMED = new NodeId("a".repeat(64));
  private static final NodeId IN_THE_CELLAR = new NodeId("b".repeat(64));
  private static final NodeId OTHER = new NodeId("c".repeat(64));

  private static EntitledNodes access(Map<NamePattern, Entitled> entitled) {
    return new EntitledNodes(
        entitled,
        root -> {
          Declaration open =
              Declaration.of(
                  new ComponentId("acme.x"), Version.parse("1.0.0"), "acme.Main", "acme.x");
          return root.equals(OPEN)
              ? Optional.of(open)
              : Optional.of(open.asRestricted()).filter(each -> root.equals(SECRET));
        },
        node -> Optional.of(node.equals(IN_THE_CELLAR) ? "cellar" : "attic"));
  }

  @Test
  void refusal_ofARestrictedBundle_isForAllWhoAreNotEntitled() {
    EntitledNodes access =
        access(
            Map.of(
                new NamePattern("acme.*"), new Entitled(List.of(NAMED), List.of("cellar")),
                new NamePattern("other"), new Entitled(List.of(OTHER), List.of("attic"))));

    assertThat(access.refusal(SECRET, NAMED)).isEmpty();
    assertThat(access.refusal(SECRET, IN_THE_CELLAR)).isEmpty();
    assertThat(access.refusal(SECRET, OTHER))
        .hasValue(
            ("acme.x is restricted, and node %s is not entitled to it: see"
                    + " mycelium.data-plane.entitled")
                .formatted(OTHER));
  }

  @Test
  void refusal_withoutSettings_isForRestrictedAndUnknownBundles() {
    EntitledNodes access = access(Map.of());

    assertThat(access.refusal(OPEN, OTHER)).isEmpty();
    assertThat(access.refusal(SECRET, NAMED)).isPresent();
    assertThat(access.refusal(Digest.of(new byte[] {3}), NAMED).orElseThrow())
        .contains("does not yet know the release");
  }
}
