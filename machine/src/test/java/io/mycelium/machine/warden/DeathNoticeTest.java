package io.mycelium.machine.warden;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.distribution.trust.PublicKeySet;
import io.mycelium.fleet.api.Json;
import io.mycelium.machine.identity.FleetMember;
import io.mycelium.machine.identity.WardenKey;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DeathNoticeTest {
  private static final MemberAddress ADDRESS = new MemberAddress("10.0.0.2", 7481, 77);

  @Test
  void notice_isValid_onlyForTheWardensOwnNodeAndThatStart(@TempDir Path machine) {
    WardenKey.createIn(machine, new SecureRandom());
    PublicKeySet key = WardenKey.publicKey(machine);
    List<ControlLine.Dead> relayed = new ArrayList<>();
    Deaths deaths =
        new Deaths("home", WardenKey.open(machine), InstantSource.system(), relayed::add);
    List<FleetMember> roster =
        List.of(
            new FleetMember("node-1", "own", "", DeathNotice.keyId(key), false, false),
            new FleetMember("node-2", "other", "", "another warden", false, false));
    Predicate<ControlLine.Dead> valid =
        dead -> new DeathNotice(dead, key.encoded()).isValid("home", roster);

    var own = deaths.attest(new ControlLine.Ready("own", ADDRESS, 1, 2), 3).orElseThrow();
    var other = deaths.attest(new ControlLine.Ready("other", ADDRESS, 1, 2), 3).orElseThrow();
    var ofLaterStart =
        new ControlLine.Dead(
            "own", new MemberAddress("10.0.0.2", 7481, 78), 3, own.at(), own.signature());

    assertThat(relayed).containsExactly(own, other);
    assertThat(valid).accepts(own).rejects(other, ofLaterStart);
  }

  @Test
  void address_withoutUid_hasTheReleasedForm() {
    assertThat(Json.write(new MemberAddress("127.0.0.11", 4001)))
        .isEqualTo("{\"host\":\"127.0.0.11\",\"port\":4001}");
  }
}
