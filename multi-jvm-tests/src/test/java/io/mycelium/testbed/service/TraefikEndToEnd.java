package io.mycelium.testbed.service;

import static io.mycelium.testbed.service.ProxiedFleet.FIRST;
import static io.mycelium.testbed.service.ProxiedFleet.SECOND;
import static io.mycelium.testbed.service.ProxiedFleet.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.testbed.Internals;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;

/** Host names behind a real Traefik, which polls the first of two members. */
@Tag("traefik")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class TraefikEndToEnd {
  private static final String ADD = "mycelium service add --component site --operation serve ";
  private static final String WEB = "www.example.org";
  private static final String DOCS = "docs.example.org";
  private static final String ROUTES = "/v1/discovery/traefik";
  private static final String SERVED = "200 second";

  private final ProxiedFleet fleet;

  TraefikEndToEnd() throws IOException {
    fleet = new ProxiedFleet(Internals.newFolder("traefik-"));
  }

  @BeforeAll
  void start() throws Exception {
    fleet.start();
    fleet.done("mycelium token create ops --role operator >ops.token");
  }

  @AfterAll
  void stop() throws Exception {
    fleet.stop();
  }

  private static String api(String token, String member, String path) {
    return "curl --cacert authority.crt -H \"Authorization: Bearer $(cat %s.token)\" -w ' %%{http_code}\\n' https://%s:7480%s"
        .formatted(token, member, path);
  }

  private String connectionsTo(String member) throws Exception {
    return fleet.done("ss -Htn state established dst %s:8080".formatted(member));
  }

  @Test
  @Order(1)
  void guide_servesEachNameOverHttps_withATokenThatReadsNoWork() throws Exception {
    fleet.awaitAnswer(WEB, "200 first");
    assertThat(fleet.ask("example.org", 1)).containsExactly("200 first");
    assertThat(fleet.ask(DOCS, 1)).containsExactly("404");
    assertThat(fleet.traefikLog()).doesNotContain("cannot decode");
    assertThat(fleet.done("mycelium get services")).contains("example.org www.example.org");
    assertThat(fleet.done("mycelium audit why service web"))
        .contains("host names example.org, www.example.org");

    for (String path : List.of("/v1/services/web", "/v1/fleet-file", "/v1/events", "/metrics")) {
      assertThat(fleet.done(api("traefik", FIRST, path))).as(path).endsWith(" 403");
    }
    fleet.done("mycelium token create team --role operator --components site >team.token");
    assertThat(fleet.done(api("team", FIRST, ROUTES)))
        .contains("--components mycelium.routes")
        .endsWith(" 403");
  }

  @Test
  @Order(2)
  void update_underLoad_losesNoRequest() throws Throwable {
    String update =
        """
        echo second >site/edition
        sed -i 's/^version: .*/version: 1.0.1/' site/component.yaml
        mycelium publish site
        mycelium wait service web --for version=1.0.1
        mycelium wait task service.web.1 --for state=cancelled
        mycelium wait task service.web.2 --for state=cancelled
        """;

    assertThat(fleet.underLoad(WEB, () -> fleet.done(update))).containsExactly("200 first", SERVED);
  }

  @Test
  @Order(3)
  void startFromZero_losesNoRequest_andTraefikLetsTheServiceStopAgain() throws Throwable {
    fleet.done(ADD + "docs --port 8081 --replicas 0..2 --idle 2s --host Docs.Example.org.");
    fleet.awaitAnswer(DOCS, SERVED);
    fleet.done("mycelium wait service docs --for state=idle --timeout 60");

    assertThat(fleet.underLoad(DOCS, () -> {})).containsExactly(SERVED);
  }

  @Test
  @Order(4)
  void name_underConcurrentAddsOnBothMembers_getsOneService_andIsFreeAfterItsRemoval()
      throws Exception {
    StringBuilder race = new StringBuilder();
    for (int i = 0; i < 6; i++) {
      race.append(api("ops", i % 2 == 0 ? FIRST : SECOND, "/v1/services"))
          .append(
              """
               --json '{"name": "rival-%1$d", "component": "site", "operation": "serve", \
              "replicas": "0..1", "port": 809%1$d, "hosts": ["one.example.org"]}' >rival-%1$d.txt &
              """
                  .formatted(i));
    }
    String answers = fleet.done(race + "wait; cat rival-*.txt");
    assertThat(answers).containsOnlyOnce(" 200");
    assertThat(answers.lines().filter(line -> line.contains("belongs to service 'rival-")))
        .hasSize(5);

    String again = ADD + "heir --port 8099 --replicas 0..1 --host ONE.example.org";
    assertThat(fleet.refused(again)).contains("host name one.example.org belongs to");
    fleet.done("mycelium service remove \"$(basename \"$(grep -l ' 200$' rival-*.txt)\" .txt)\"");
    fleet.done(again);
  }

  @Test
  @Order(5)
  void apply_swapsNames_andRefusesOneNameForTwoServices() throws Exception {
    fleet.done(
        """
        mycelium export >before.yaml
        sed 's/- one.example/- docs.example/' before.yaml >twice.yaml
        sed 's/- one.example/- DOCS.example/; s/- docs.example/- one.example/' before.yaml >swapped.yaml
        """);

    assertThat(fleet.refused("mycelium apply -f twice.yaml"))
        .contains("nothing was changed", "service 'docs' has the host name docs.example.org too");
    fleet.done("mycelium apply -f swapped.yaml");
    assertThat(fleet.done("mycelium describe service heir")).contains(DOCS).doesNotContain("one.");
    assertThat(fleet.done("mycelium apply -f swapped.yaml")).contains("no changes");
  }

  @Test
  @Order(6)
  void drain_andStopOfAMember_underLoad_loseNoRequest() throws Throwable {
    List<String> answers =
        fleet.underLoad(
            WEB,
            () -> {
              assertThat(connectionsTo(SECOND)).isNotEmpty();
              fleet.done("mycelium node drain node-2 --wait --force --timeout 80");
              await(() -> assertThat(connectionsTo(SECOND)).isEmpty());
              fleet.restartNode("node-2");
              await(
                  () ->
                      assertThat(fleet.done(api("ops", SECOND, "/v1/services") + " || true"))
                          .endsWith(" 200"));
              fleet.done("mycelium node resume node-2");
              await(() -> assertThat(connectionsTo(SECOND)).isNotEmpty());
            });

    assertThat(answers).containsExactly(SERVED);
  }

  @Test
  @Order(7)
  void journal_thatIsDown_takesNoRouteAway_evenFromANewTraefik() throws Exception {
    fleet.killWarden();
    try {
      fleet.restartTraefik();

      fleet.awaitAnswer(WEB, SERVED);
      assertThat(fleet.done(api("traefik", SECOND, ROUTES)))
          .contains("may not know all routes")
          .endsWith(" 503");
    } finally {
      fleet.done("mycelium up --detach");
    }
  }

  @Test
  @Order(8)
  void polledMember_thatIsDeadAndThenStarts_takesNoRouteAway() throws Throwable {
    fleet.done("mycelium node-process hold node-1; mycelium node-process kill node-1");
    await(() -> assertThat(fleet.traefikLog()).contains("connection refused"));
    fleet.awaitAnswer(WEB, SERVED);

    List<String> answers =
        fleet.underLoad(
            WEB,
            () -> {
              fleet.done("mycelium node-process release node-1");
              await(
                  () ->
                      assertThat(fleet.done(api("traefik", FIRST, ROUTES) + " || true"))
                          .contains(WEB, DOCS)
                          .endsWith(" 200"));
            });

    assertThat(answers).containsExactly(SERVED);
  }

  @Test
  @Order(9)
  void lastNames_whenTheyAreDropped_leaveTraefik() throws Exception {
    fleet.done("mycelium service remove docs; mycelium service remove heir");
    fleet.done(ADD + "web --replicas 2 --port 8080 --replace");

    fleet.awaitAnswer(WEB, "404");
  }
}
