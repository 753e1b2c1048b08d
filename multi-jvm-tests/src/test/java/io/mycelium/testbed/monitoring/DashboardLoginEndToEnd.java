package io.mycelium.testbed.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.testbed.Browser;
import io.mycelium.testbed.FleetExtension;
import io.mycelium.testbed.FleetNode;
import io.mycelium.testbed.FleetPlan;
import io.mycelium.testbed.Internals;
import io.mycelium.testbed.support.LoginProvider;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A login by a provider in Chromium, across a restart of the fleet's only node. */
@Tag("dashboard")
final class DashboardLoginEndToEnd {
  private static final String VIEW = "#/jobs?state=failed";

  @AutoClose private static final LoginProvider PROVIDER = new LoginProvider();

  @RegisterExtension
  static final FleetExtension FLEET =
      FleetExtension.of(PROVIDER.trustedBy(FleetPlan.aFleet()).withNodes(1));

  @AutoClose private final Browser browser = Browser.start(FLEET.fleet().work().resolve("browser"));

  DashboardLoginEndToEnd() throws IOException {}

  @Test
  void person_afterARestart_isOfferedTheProviderOnceItIsKnown_andReturnsToTheirView() {
    FleetNode node = FLEET.fleet().node("node-1");
    browser.open(Internals.base(node.api()).resolve("/dashboard/" + VIEW).toString());
    LoginProvider.logInAsAda(browser);
    browser.await("main", "No job matches");
    block(List.of("*/v1/login"));

    node.kill().awaitReady();
    browser.await(".login", "has restarted");
    assertThat(browser.text(".login button")).isEqualTo("Log in");
    block(List.of());
    LoginProvider.logInAsAda(browser);

    browser.await("main", "No job matches");
    assertThat(browser.script("return location.hash").asText()).isEqualTo(VIEW);
    assertThat(browser.errors()).isEmpty();
  }

  private void block(List<String> urls) {
    browser.devTools("Network.enable", Map.of());
    browser.devTools("Network.setBlockedURLs", Map.of("urls", urls));
  }
}
