package io.mycelium.node.apply;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.actors.resident.ResidentActor;
import io.mycelium.fleet.api.ApiToken;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Role;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.routes.FleetFile;
import io.mycelium.fleet.routes.FleetFileApi;
import io.mycelium.fleet.routes.SettingsApi.SettingBody;
import io.mycelium.node.api.http.HttpApi;
import io.mycelium.node.api.http.HttpSettings;
import io.mycelium.node.api.http.Tokens;
import io.mycelium.node.setting.SettingSection;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class FleetFileRoutesTest {
  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final String APPLY = "/v1/fleet-file/apply";
  private static final ApiToken ADMIN =
      new ApiToken(new Principal("ada", Role.ADMIN), ApiToken.hash("ada"));

  private final AtomicInteger checked = new AtomicInteger();
  private final AtomicInteger stored = new AtomicInteger();
  private final CompletableFuture<BooleanSupplier> began = new CompletableFuture<>();
  private volatile Runnable inCheck = () -> {};
  private volatile Runnable inStep = () -> {};

  @AutoClose
  private final HttpApi api =
      HttpApi.start(
          HttpSettings.loopback(0),
          new Tokens(() -> List.of(ADMIN)),
          FleetFileRoutes.over(new CountingFleet()));

  private final class CountingFleet implements FleetFileControl, Section<SettingBody> {
    @Override
    public FleetFile export(Principal who) {
      throw new UnsupportedOperationException();
    }

    @Override
    public FleetFile export(Principal who, Instant time) {
      return export(who);
    }

    @Override
    public ApplyPlan plan(FleetFile file, boolean prune, Principal who, BooleanSupplier connected) {
      began.complete(connected);
      return new ApplyPlan(prune, connected)
          .with("settings", this, SettingSection.entries(file.settings()));
    }

    @Override
    public Map<String, SettingBody> stored() {
      return Map.of();
    }

    @Override
    public SettingBody normalized(String name, SettingBody entry) {
      return entry;
    }

    @Override
    public Runnable change(String name, SettingBody entry, Map<String, SettingBody> all) {
      checked.incrementAndGet();
      inCheck.run();
      return () -> {
        stored.incrementAndGet();
        inStep.run();
      };
    }

    @Override
    public Runnable removal(String name, SettingBody entry) {
      throw new UnsupportedOperationException();
    }
  }

  private static String settings(int count) {
    return IntStream.range(0, count)
        .mapToObj("\"app:key-%d\":\"value\""::formatted)
        .collect(joining(",", "{\"settings\":{\"all\":{", "}}}"));
  }

  private void apply(String body) {
    var _ = new ApiClient(api.address(), "ada").postIdempotent(APPLY, body.getBytes(UTF_8));
  }

  private Socket send(String body) throws IOException {
    Socket socket = new Socket(InetAddress.getLoopbackAddress(), api.port());
    socket.setSoTimeout((int) LIMIT.toMillis());
    socket
        .getOutputStream()
        .write(
            "POST %s HTTP/1.1\r\nHost: 127.0.0.1:%d\r\nAuthorization: Bearer ada\r\nContent-Length: %d\r\n\r\n%s"
                .formatted(APPLY, api.port(), body.length(), body)
                .getBytes(UTF_8));
    return socket;
  }

  @Test
  void file_beyondALimit_isRefusedBeforeItsRestIsParsed() {
    assertThatThrownBy(() -> apply(settings(4_097) + "malformed"))
        .hasMessageContaining("'settings' has more than 4096 entries, which is the limit");
    assertThatThrownBy(() -> apply("{\"residents\":{\"a\":{\"input\":[" + "0,".repeat(60_000)))
        .hasMessageContaining("'input' has more than 50000 entries");
    assertThat(began).isNotDone();

    apply(settings(4_096));
    assertThat(stored).hasValue(4_096);
    assertThat(FleetFileApi.MAX_RESIDENTS).isEqualTo(ResidentActor.MAX_RESIDENTS);
  }

  @Test
  void refusal_ofManyEntries_isGivenOnce() {
    inCheck =
        () -> {
          throw new IllegalArgumentException("it is wrong");
        };

    assertThatThrownBy(() -> apply(settings(300)))
        .message()
        .containsOnlyOnce("it is wrong")
        .contains("app:key-0 on all", "and 299 more");
  }

  @Test
  void checks_stopWhenTheClientHasGone() throws IOException {
    inCheck = this::awaitDeparture;

    assertThat(answerAfterLeaving()).contains("has closed its connection");
    assertThat(checked).hasValue(1);
    assertThat(stored).hasValue(0);
  }

  @Test
  void steps_stopWhenTheClientHasGone() throws IOException {
    inStep = this::awaitDeparture;

    assertThat(answerAfterLeaving()).contains("has closed its connection");
    assertThat(stored).hasValue(1);
  }

  private final CompletableFuture<Void> waits = new CompletableFuture<>();

  private void awaitDeparture() {
    waits.complete(null);
    Awaitility.await().atMost(LIMIT).pollInSameThread().until(() -> !began.join().getAsBoolean());
  }

  /** Closes only its own direction, to see the end of the request. */
  private String answerAfterLeaving() throws IOException {
    try (Socket socket = send(settings(9))) {
      assertThat(waits).succeedsWithin(LIMIT);
      socket.shutdownOutput();
      return new String(socket.getInputStream().readAllBytes(), UTF_8);
    }
  }
}
