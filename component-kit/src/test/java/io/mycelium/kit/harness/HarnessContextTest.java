package io.mycelium.kit.harness;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.mycelium.api.HttpRoutes;
import io.mycelium.api.HttpRoutes.Role;
import io.mycelium.api.NodeId;
import io.mycelium.api.json.Json;
import io.mycelium.distribution.bundle.Isolation;
import io.mycelium.kit.harness.sample.ContextSample;
import java.util.Arrays;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** The facilities behind ports, in a layer. All tests share two nodes. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init")
class HarnessContextTest {
  private static final NodeId HERE = new NodeId("a1".repeat(32));
  private static final NodeId THERE = new NodeId("b2".repeat(32));

  private ComponentHarness node;
  private HarnessSlot other;

  Isolation isolation() {
    return Isolation.LAYER;
  }

  @BeforeAll
  void load() {
    node =
        ComponentHarness.of(ContextSample.class.getName())
            .withIsolation(isolation())
            .withSecret("password", "first");
    node.open();
    other = node.loadOn(THERE);
  }

  /**
   * Streams, routes and listeners are still open here; closing fails unless the unload is proven.
   */
  @AfterAll
  void unload() {
    node.unload(other);
    assertThat(node.submit("read", to(THERE, "bye")).failure()).contains("is not loaded there");
    node.unload(node.slot());
    await().until(() -> node.network().openStreams() == 0);
    node.close();
  }

  private static String to(NodeId target, String name) {
    return new String(Json.bytes(Map.of("node", target.value(), "name", name)), UTF_8);
  }

  private static String named(String name) {
    return to(HERE, name);
  }

  @Test
  void messages_arriveInOrder_alsoAfterALostConnection() {
    String fifty =
        IntStream.range(1, 50).mapToObj(i -> ", a1:" + i).collect(Collectors.joining("", "a1", ""));
    node.run("send", to(THERE, ""));
    await().until(() -> other.run("received", "").contains(fifty));

    node.network().disconnect(THERE);
    assertThat(node.submit("send", to(THERE, "")).failure()).contains("IOException");
    node.network().reconnect(THERE);

    node.run("send", to(THERE, ""));
    await().until(() -> other.run("received", "").replaceFirst(fifty, "").contains(fifty));
  }

  @Test
  void stream_carriesMoreThanItsBuffersInBothDirections() {
    assertThat(node.run("echo", to(THERE, ""))).isEqualTo("true");
  }

  @Test
  void stream_endsCleanlyOnlyIfItsHandlerReturns() {
    assertThat(node.run("read", to(THERE, "bye"))).isEqualTo("bye");
    assertThat(node.submit("read", to(THERE, "other")).failure()).contains("connection is closed");
  }

  @Test
  void stream_thatIsNotRead_timesOutItsWriter() {
    assertThat(node.submit("flood", to(THERE, "")).failure()).contains("timed out after PT0.1S");
  }

  @Test
  void secret_thatChanges_isToldAndRead() {
    assertThat(node.run("secret", named("password"))).isEqualTo("tsrif");
    node.secrets().set("password", "second".getBytes(UTF_8));
    await().until(() -> node.run("received", "").contains("password=dnoces"));
    node.secrets().remove("password");
    await().until(() -> node.run("received", "").contains("password=none"));
    assertThat(node.submit("secret", named("../x")).failure()).contains("secret name '../x'");
  }

  @Test
  void route_checksPathMethodAndRole() {
    HarnessHttp viewer = node.http().as(Role.VIEWER);
    assertThat(viewer.get("/hello?a=1&a=%20").text()).isEqualTo("test{a=[1,  ]}");
    assertThat(viewer.get("/nothing").status()).isEqualTo(404);
    assertThat(viewer.get("/fail").status()).isEqualTo(405);
    assertThat(viewer.request("POST", "/fail", new byte[0]).text())
        .contains("has the role viewer, this needs operator");
    assertThat(node.http().as(Role.OPERATOR).request("PUT", "/echo/x", new byte[0]).status())
        .isEqualTo(403);
  }

  @Test
  void route_streamsBothBodies_withoutCredentialsOrCookies() {
    byte[] body = new byte[HttpRoutes.MAX_RESPONSE_BYTES + 1];
    new SplittableRandom(2).nextBytes(body);

    HarnessHttp.Reply reply =
        node.http()
            .withHeader("Authorization", "Bearer token")
            .withHeader("COOKIE", "session=1")
            .withHeader("Accept", "*/*")
            .request("PUT", "/echo/a%2Fb", body);

    assertThat(reply.status()).isEqualTo(201);
    assertThat(reply.headers()).isEqualTo(Map.of("x-seen", "{name=a/b} [accept]"));
    assertThat(Arrays.equals(reply.body(), body)).isTrue();
  }

  @Test
  void route_thatFails_answers500OrAborts() {
    HarnessHttp.Reply reply = node.http().request("POST", "/fail", new byte[0]);
    assertThat(reply.status()).isEqualTo(500);
    assertThat(reply.text()).doesNotContain("no luck");
    await().until(() -> node.log().toString().contains("no luck"));
    assertThatThrownBy(() -> node.http().get("/half")).hasMessageContaining("was aborted");
  }

  @Test
  void audit_numbersEventsByNode_andIsReadByCursor() {
    assertThat(node.run("append", named("started"))).isEqualTo("1");
    assertThat(other.run("append", named("joined"))).isEqualTo("1");
    assertThat(node.run("append", named("stopped"))).isEqualTo("2");

    assertThat(node.run("events", named("1"))).isEqualTo("[2 joined 1 event, 3 stopped 2 event]");
    assertThat(node.submit("append", named("No Type")).failure()).contains("event type 'No Type'");
    assertThat(node.audit()).hasSize(3);
  }

  @Test
  void signature_verifiesOnlyForItsSigner() {
    String signature = node.run("sign", "");
    assertThat(other.run("verify", to(HERE, signature))).isEqualTo("true");
    assertThat(other.run("verify", to(THERE, signature))).isEqualTo("false");
    assertThat(other.run("verify", to(HERE, "00"))).isEqualTo("false");
  }

  @Test
  void tls_onAReservedPort_namesBothNodes() {
    other.run("listen", "");
    assertThat(node.run("connect", to(THERE, ""))).isEqualTo(HERE + " " + THERE);
    assertThat(node.submit("pose", "").failure()).contains("CertificateException");
  }

  @Test
  void task_ofTheComponent_isSubmittedOnceAndAwaited() {
    assertThat(node.run("submit", named("copy"))).isEqualTo("component-under-test__copy");
    node.run("submit", named("copy"));
    assertThat(node.tasks().submitted())
        .singleElement()
        .satisfies(spec -> assertThat(spec.options()).isEqualTo(Map.of("not-on", HERE.value())));

    HarnessTask waiting = node.submit("await", named("copy"));
    node.tasks().succeed("copy", "done");

    assertThat(waiting.result()).isEqualTo("SUCCEEDED done");
    assertThat(node.run("cancel", named("copy"))).isEqualTo("SUCCEEDED done");
    assertThat(node.submit("cancel", named("other")).failure()).contains("no task 'other'");
  }

  @Test
  void program_printsIntoItsFiles() {
    assertThat(node.run("print", "")).isEqualTo("3 one\nerrors: two\n");
  }
}
