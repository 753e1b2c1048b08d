package io.mycelium.machine.identity;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.fleet.api.ApiToken;
import io.mycelium.fleet.api.Role;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FleetTokensTest {
  @TempDir private Path temp;

  @Test
  void revocation_isKeptForTheMerge_andAnOlderMergeDoesNotUndoIt() {
    FleetTokens tokens = new FleetTokens(temp);
    tokens.create("operator", Role.ADMIN, new SecureRandom());
    String text = tokens.create("ci", Role.VIEWER, new SecureRandom());
    FleetTokens.Copy before = tokens.copy();

    tokens.revoke("ci");
    tokens.replace(before, before.valid().reversed());

    assertThat(tokens.copy().revoked()).containsExactly(ApiToken.hash(text));
    assertThat(tokens.all()).containsExactly(before.valid().getFirst());
    tokens.replace(tokens.copy(), tokens.all());
    assertThat(tokens.copy().revoked()).isEmpty();
  }

  @Test
  void cachedTokens_areReadOncePerChange_andARevocationCountsAtOnce() {
    FleetTokens tokens = new FleetTokens(temp);
    Supplier<List<ApiToken>> cached =
        tokens.cached(InstantSource.offset(InstantSource.system(), Duration.ofHours(1)));
    assertThat(cached.get()).isEmpty();
    tokens.create("operator", Role.ADMIN, new SecureRandom());
    tokens.create("ci", Role.VIEWER, new SecureRandom());

    assertThat(cached.get()).hasSize(2).isSameAs(cached.get());
    tokens.revoke("ci");
    assertThat(cached.get()).hasSize(1);
  }

  @Test
  void cachedTokens_ofAFileThatHasJustChanged_areReadAgain() {
    FleetTokens tokens = new FleetTokens(temp);
    Supplier<List<ApiToken>> cached =
        tokens.cached(InstantSource.fixed(InstantSource.system().instant()));
    tokens.create("operator", Role.ADMIN, new SecureRandom());

    assertThat(cached.get()).isNotSameAs(cached.get());
  }
}
