package io.mycelium.machine.identity;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.fleet.api.ApiToken;
import io.mycelium.fleet.api.Role;
import java.nio.file.Path;
import java.security.SecureRandom;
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
}
