package io.mycelium.actors.version;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.runtime.version.Dependents;
import org.junit.jupiter.api.Test;

class DependentsTest {
  @Test
  void dependents_ofANewVersion_areNamedWithTheNeedsThatItDoesNotMeet() {
    FakeVersions versions =
        new FakeVersions()
            .publish("clock", "1.0.0", "+demo.Clock 1.0.0")
            .publish("clock", "2.0.0", "+demo.Clock 2.0.0")
            .publish("alarm", "1.0.0", "-demo.Clock ^1.0.0")
            .publish("calendar", "1.0.0", "clock ^1.0.0")
            .publish("calendar", "2.0.0", "clock ^2.0.0")
            .publish("diary", "1.0.0", "clock *")
            .publish("diary", "1.1.0")
            .publish("echo", "1.0.0", "-demo.Voice *");

    assertThat(Dependents.of(versions, new ComponentId("clock"), Version.parse("2.0.0")))
        .containsExactly(
            "alarm 1.0.0 needs a provider of demo.Clock [1.0.0,2.0.0), which 2.0.0 is not",
            "calendar 2.0.0 needs clock [2.0.0,3.0.0)");
  }
}
