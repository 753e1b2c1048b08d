package io.mycelium.node.address;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.actors.resident.ResidentRule;
import io.mycelium.actors.resident.Selector;
import io.mycelium.actors.service.Scaling;
import io.mycelium.actors.service.ServiceReply;
import io.mycelium.actors.service.ServiceReply.Status;
import io.mycelium.actors.service.ServiceRouting.Table;
import io.mycelium.actors.service.ServiceRule;
import io.mycelium.actors.task.body.Work;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.VersionRange;
import io.mycelium.node.address.ProxyRoutes.Backend;
import io.mycelium.persistence.JournalUnavailableException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

final class ProxyRoutesTest {
  private static final List<String> HOSTS = List.of("shop.example");
  private static final List<String> BOTH = List.of("a:80", "b:80");
  private static final Table WEB = new Table("web", 1, 80, List.of(), HOSTS);

  private final List<Table> tables = new ArrayList<>(List.of(WEB));
  private final List<String> services = new ArrayList<>(List.of("web"));
  private final Map<String, ServiceReply> replies = new HashMap<>();
  private boolean journalIsDown;
  private final ProxyRoutes routes =
      new ProxyRoutes(
          new ProxyRoutes.Ports(
              () -> tables,
              _ -> Optional.of("a:80"),
              () -> {
                if (journalIsDown) {
                  throw new JournalUnavailableException("down");
                }
                return services;
              },
              name ->
                  Optional.ofNullable(replies.get(name))
                      .map(CompletableFuture::completedFuture)
                      .orElseGet(() -> CompletableFuture.failedFuture(new TimeoutException()))));

  private static ServiceReply reply(
      Status status, List<String> hosts, List<String> addresses, List<String> undrained) {
    Work work =
        new Work(
            "run",
            new byte[0],
            Work.Requirements.NONE,
            new Work.OnCutOff.Stop(),
            Work.MAX_TIME_LIMIT);
    ResidentRule tasks =
        new ResidentRule(
            new ComponentId("site"), VersionRange.ANY, work, Selector.parse("all", NodeId::new));
    Scaling scaling = new Scaling(1, 1, 1, Duration.ofMinutes(1));
    ServiceRule rule = new ServiceRule(tasks, scaling, 80, Duration.ZERO, hosts);
    return new ServiceReply.Description(
        "", rule, status, "", 1, 0, addresses, List.of(), List.of(), undrained, false);
  }

  private List<String> addressesAfter(List<String> addresses, List<String> undrained) {
    replies.put("web", reply(Status.RUNNING, HOSTS, addresses, undrained));
    return routes.backends().getFirst().addresses();
  }

  @Test
  void addresses_leaveOutDrainedMembers_unlessAllAre() {
    assertThat(addressesAfter(BOTH, List.of("b:80"))).containsExactly("b:80");
    assertThat(addressesAfter(BOTH, List.of())).isEqualTo(BOTH);
  }

  @Test
  void addresses_whileTheEntityKnowsNone_areTheLastOrTheMembersOwn() {
    assertThat(routes.backends()).containsExactly(new Backend("web", HOSTS, List.of("a:80")));
    assertThat(addressesAfter(BOTH, BOTH)).isEqualTo(BOTH);
    assertThat(addressesAfter(List.of(), List.of())).isEqualTo(BOTH);

    replies.clear();
    journalIsDown = true;
    assertThat(routes.backends()).containsExactly(new Backend("web", HOSTS, BOTH));
  }

  @Test
  void addresses_ofAFormerPort_areNotServed() {
    assertThat(addressesAfter(BOTH, BOTH)).isEqualTo(BOTH);
    tables.set(0, new Table("web", 2, 81, List.of(), HOSTS));

    assertThat(routes.backends()).isEmpty();
  }

  @Test
  void name_ofTwoServices_hasOneRouter_toTheLastOfThem() {
    tables.addFirst(new Table("docs", 1, 80, List.of(), HOSTS));

    assertThat(TraefikFormat.of(routes.backends()).at("/http/routers").findValuesAsText("service"))
        .containsExactly("web");
  }

  @Test
  void member_thatMayLackATableWithNames_refuses() {
    journalIsDown = true;
    assertThatThrownBy(routes::backends).hasMessageContaining("the journal can't be reached");
    journalIsDown = false;
    services.add("docs");
    assertThatThrownBy(routes::backends).hasMessageContaining("service 'docs'");
    replies.put("docs", reply(Status.RUNNING, List.of("docs.example"), BOTH, BOTH));
    assertThatThrownBy(routes::backends).hasMessageContaining("service 'docs'");

    replies.put("docs", reply(Status.REMOVING, List.of("docs.example"), BOTH, BOTH));
    services.add("plain");
    replies.put("plain", reply(Status.RUNNING, List.of(), BOTH, BOTH));
    assertThat(routes.backends()).map(Backend::service).containsExactly("web");
  }
}
