package io.mycelium.node.join;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.fasterxml.jackson.databind.JsonNode;
import com.typesafe.config.Config;
import io.mycelium.cluster.FleetAuthority;
import io.mycelium.cluster.NodeIdentity;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Role;
import io.mycelium.fleet.operator.ProgramVersion;
import io.mycelium.fleet.operator.WardenException;
import io.mycelium.fleet.routes.MachinesApi;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.identity.FleetMember;
import io.mycelium.machine.identity.JoinedDirectory;
import io.mycelium.machine.identity.Machine;
import io.mycelium.machine.join.CertificateRenewal;
import io.mycelium.machine.join.JoinClient;
import io.mycelium.machine.join.JoinMessages;
import io.mycelium.machine.join.JoinRules;
import io.mycelium.machine.join.JoinToken;
import io.mycelium.machine.join.JoinTokens;
import io.mycelium.machine.join.Roster;
import io.mycelium.machine.journal.FleetStore;
import io.mycelium.machine.journal.JournalSetup;
import io.mycelium.machine.settings.OperatorFile;
import io.mycelium.node.api.http.ApiRequest;
import io.mycelium.node.api.http.ApiResponse;
import io.mycelium.persistence.MemoryRecords;
import io.mycelium.persistence.cassandra.CassandraAddress;
import io.mycelium.persistence.cassandra.CassandraSettings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Joining and renewal over real TLS and sockets, with the shared records in memory. */
@Tag("machines")
final class JoinTest {
  private static final SecureRandom RANDOM = new SecureRandom();
  private static final InstantSource CLOCK = InstantSource.system();
  private static final String PASSWORD = "the-password-of-cassandra";

  private final Path temp;
  private final MemoryRecords store = new MemoryRecords();
  private final Set<String> revoked = ConcurrentHashMap.newKeySet();
  private final Roster roster = new Roster(store, revoked::contains);
  private final List<AdmittingNode> nodes = new ArrayList<>();
  private final ServerSocket cassandra = new ServerSocket(0, 500, InetAddress.getLoopbackAddress());
  private final AdmittingNode founder;
  private volatile Duration ahead = Duration.ZERO;
  private final InstantSource fleetClock = () -> CLOCK.instant().plus(ahead);

  JoinTest(@TempDir Path temp) throws IOException {
    this.temp = temp;
    FleetDirectory fleet = FleetDirectory.openOrFound(temp.resolve("founder"), CLOCK, RANDOM);
    fleet.admit("node-1", CLOCK, RANDOM);
    Files.createDirectories(fleet.journal());
    new CassandraSettings(
            CassandraAddress.parse(
                "cassandra://127.0.0.1:%d/fleet".formatted(cassandra.getLocalPort())),
            "",
            0,
            "ada",
            PASSWORD,
            false,
            "")
        .write(FleetStore.connectionFile(fleet));
    founder = serve(fleet.root());
  }

  @AfterEach
  void stop() throws IOException {
    for (AdmittingNode node : nodes) {
      node.close();
    }
    cassandra.close();
  }

  private AdmittingNode serve(Path root) throws IOException {
    nodes.add(
        new AdmittingNode(FleetDirectory.open(root).orElseThrow(), store, roster, fleetClock));
    return nodes.getLast();
  }

  private JsonNode post(String path, String body) {
    ApiResponse response =
        JoinRoutes.over(founder.admission(), _ -> false).stream()
            .filter(route -> route.method().equals("POST") && route.template().equals(path))
            .findFirst()
            .orElseThrow()
            .handler()
            .handle(
                new ApiRequest(
                    Map.of(),
                    Map.of(),
                    body.getBytes(StandardCharsets.UTF_8),
                    false,
                    new Principal("admin", Role.ADMIN)));
    return Json.MAPPER.valueToTree(((ApiResponse.Json) response).value());
  }

  private JoinToken token(String order) {
    return JoinToken.parse(
        post(MachinesApi.LIST_JOIN_TOKENS.name().path(), order).at("/facts/token").asText());
  }

  /** A directory whose settings name free ports. */
  private Path machine(String name) throws IOException {
    Path root = Files.createDirectories(temp.resolve(name));
    try (ServerSocket a = free();
        ServerSocket b = free();
        ServerSocket c = free()) {
      Files.writeString(
          root.resolve("mycelium.conf"),
          "mycelium { api.port = %d, cluster.port = %d, data-plane.port = %d }"
              .formatted(a.getLocalPort(), b.getLocalPort(), c.getLocalPort()));
    }
    return root;
  }

  private static ServerSocket free() throws IOException {
    return new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
  }

  private static String join(Path root, JoinToken token, String name, AdmittingNode at) {
    return new JoinClient(root, token, name, CLOCK).join(at.url(), null, null, false).name();
  }

  /** The message of a refusal, which must leave no trace on the machine or in the fleet. */
  private String refusal(Consumer<Path> attempt) throws IOException {
    Path root = machine("refused");
    List<?> before = List.of(store.all("member"), store.all("join-token"));
    WardenException refused = assertThrows(WardenException.class, () -> attempt.accept(root));
    try (Stream<Path> files = Files.list(root)) {
      assertThat(files).containsExactly(root.resolve("mycelium.conf"));
    }
    assertThat(List.of(store.all("member"), store.all("join-token"))).isEqualTo(before);
    return String.valueOf(refused.getMessage());
  }

  @Test
  void join_givesTheMachineItsOwnKeyAndTheFleetsSettings_andNoOtherSecret() throws IOException {
    Path login = Files.writeString(temp.resolve("login"), "user:password");
    Files.writeString(
        founder.fleet().root().resolve("mycelium.conf"),
        "mycelium { cache.max-bytes = 7, api.port = 1, zone = cellar, capabilities = [gpu], sources = [{url = \"https://a.example\", login = \"%s\"}] }"
            .formatted(login));
    JoinToken token = token("{\"zone\":\"east\"}");
    Path root = machine("b");

    assertThat(join(root, token, "", founder)).isEqualTo("node-2");

    FleetDirectory joined = FleetDirectory.open(root).orElseThrow();
    assertThat(joined.identity("node-2").authority())
        .isEqualTo(founder.fleet().identity("node-1").authority());
    assertThat(joined.rootPublicKeyFor("node-2")).isEqualTo(founder.fleet().rootPublicKey());
    assertThat(joined.wardenPublicKey()).isNotEqualTo(founder.fleet().wardenPublicKey());
    assertThat(joined.keysElsewhere()).hasSize(2);
    assertThat(joined.identityFiles())
        .allMatch(Files::exists)
        .contains(root.resolve("machine.json"), root.resolve("fleet.conf"));
    assertThatThrownBy(joined::client).hasMessageContaining("mycelium login");
    assertThat(Machine.of(root)).contains(new Machine("", "", "east", "127.0.0.1"));
    assertThat(JournalSetup.current(root)).isEqualTo(JournalSetup.current(founder.fleet().root()));
    Config settings = OperatorFile.read(root.resolve("mycelium.conf"));
    assertThat(settings.getInt("mycelium.cache.max-bytes")).isEqualTo(7);
    assertThat(Path.of(settings.getConfigList("mycelium.sources").getFirst().getString("login")))
        .startsWith(root)
        .hasContent("user:password");
    assertThat(Files.readString(root.resolve("fleet.conf")))
        .doesNotContain("\"port\"", "cellar", "gpu", PASSWORD);
    assertThat(store.all("join-token").toString()).doesNotContain(token.secret());
  }

  @Test
  void join_withABadToken_isRefusedWithTheCause() throws IOException {
    JoinToken used = token("{}");
    join(machine("b"), used, "", founder);
    JoinToken revokedToken = token("{}");
    founder.admission().tokens().revoke(JoinTokens.idOf(revokedToken.secret()));
    JoinToken brief = token("{\"ttlSeconds\":10}");
    JoinToken foreign = new JoinToken("0".repeat(64), brief.secret());
    ahead = Duration.ofSeconds(11);

    assertThat(refusal(root -> join(root, used, "", founder)))
        .contains("used up", "join-token create")
        .doesNotContain(used.secret());
    assertThat(refusal(root -> join(root, revokedToken, "", founder)))
        .contains("wrong or was revoked");
    assertThat(refusal(root -> join(root, brief, "", founder))).contains("expired at");
    assertThat(refusal(root -> join(root, foreign, "", founder)))
        .contains("is not the fleet of this token", used.authority());
    assertThatThrownBy(() -> JoinToken.parse(used.text().substring(1)))
        .hasMessageContaining("106 characters")
        .hasMessageNotContaining(used.secret());
    assertThat(JoinToken.parse("\uFEFF" + used.text().toUpperCase(Locale.ROOT) + "\r\n"))
        .isEqualTo(used);
  }

  @Test
  void join_ofAMachineThatCouldNotWork_isRefusedWithTheCause() throws IOException {
    JoinToken token = token("{}");
    assertThat(refusal(root -> join(root, token, "node-1", founder)))
        .contains("the name node-1 is taken", "--name");
    assertThat(refusal(root -> join(root, token, "../up", founder))).contains("'../up' is not");
    assertThat(
            refusal(
                root ->
                    new JoinClient(root, token, "", CLOCK)
                        .join(founder.url(), "127.0.0.9", "127.0.0.1", false)))
        .contains("can't reach this machine at 127.0.0.9:", "--advertise");
    for (int days : new int[] {-1, 1}) {
      InstantSource wrong = InstantSource.offset(CLOCK, Duration.ofDays(days));
      assertThat(
              refusal(
                  root ->
                      new JoinClient(root, token, "", wrong)
                          .join(founder.url(), null, null, false)))
          .contains("clock shows", "NTP");
    }
    founder.closeClusterPort();
    assertThat(refusal(root -> join(root, token, "", founder)))
        .contains("can't reach the fleet at 127.0.0.1:");
    cassandra.close();
    assertThat(refusal(root -> join(root, token, "", founder)))
        .contains("can't reach the fleet's Cassandra");
    assertThatThrownBy(
            () -> post(JoinMessages.JOIN.name().path(), "{\"version\":\"7.0.0\",\"new\":1}"))
        .hasMessageContaining("runs version '7.0.0' and the fleet " + ProgramVersion.CURRENT);
  }

  @Test
  void join_ofAnOlderMachine_isRefusedOnceANewFeatureIsUsed() {
    FleetDirectory.open(temp.resolve("founder"))
        .orElseThrow()
        .setOldestVersion(ProgramVersion.CURRENT);

    String request = "{\"version\":\"%s\"}".formatted(ProgramVersion.PREVIOUS);

    assertThatThrownBy(() -> post(JoinMessages.JOIN.name().path(), request))
        .hasMessageContaining("can't read the data");
  }

  @Test
  void rules_acceptOnlyNeighbouringVersionsAndAddressesOfOneScope() {
    JoinRules.requireVersion("1.3.9", "1.4.0");
    for (String version : List.of("1.2.0", "1.6.0", "2.4.0", "")) {
      assertThatThrownBy(() -> JoinRules.requireVersion(version, "1.4.0"))
          .hasMessageContaining("install 1.4.0");
    }
    assertThatThrownBy(
            () ->
                JoinRules.requireSameScope(
                    InetAddress.ofLiteral("127.0.1.1"), InetAddress.ofLiteral("192.0.2.1")))
        .hasMessageContaining("can't reach a loopback address");
    assertThatThrownBy(
            () ->
                JoinRules.requireAmong("b.example", InetAddress.ofLiteral("192.0.2.1"), List.of()))
        .hasMessageContaining("b.example is 192.0.2.1 on the machine, but unknown for the fleet");
  }

  @Test
  void join_afterManyWrongTokens_isLimitedForThoseOnly() throws IOException {
    JoinToken good = token("{}");
    KeyPair keys = FleetAuthority.newKeyPair(RANDOM);
    List<ApiError> errors = new ArrayList<>();
    for (int i = 0; i < 30; i++) {
      JoinMessages.Request guess = request(keys, "%032d".formatted(i));
      errors.add(assertThrows(ApiException.class, () -> founder.admission().check(guess)).error());
    }

    assertThat(errors.subList(0, 10)).containsOnly(ApiError.FORBIDDEN);
    assertThat(errors).contains(ApiError.OVERLOADED);
    assertThat(join(machine("b"), good, "", founder)).isEqualTo("node-2");
  }

  private static JoinMessages.Request request(KeyPair keys, String secret) {
    return new JoinMessages.Request(
        "",
        CLOCK.millis(),
        secret,
        "",
        keys.getPublic().getEncoded(),
        JoinMessages.sign(keys.getPrivate(), JoinMessages.joinStatement(secret)),
        "127.0.0.1",
        "127.0.0.1",
        List.of(),
        "",
        true,
        JoinMessages.MEMBER);
  }

  @Test
  void join_whoseAnswerWasLost_isFinishedByTheSameKeyOnly() throws IOException {
    JoinToken token = token("{}");
    Path root = machine("b");
    KeyPair keys = FleetAuthority.newKeyPair(RANDOM);
    new JoinedDirectory(root).keep(keys);
    var _ = founder.admission().admit(request(keys, token.secret()));

    KeyPair publicHalfOnly =
        new KeyPair(keys.getPublic(), FleetAuthority.newKeyPair(RANDOM).getPrivate());
    assertThatThrownBy(() -> founder.admission().admit(request(publicHalfOnly, token.secret())))
        .hasMessageContaining("not signed");
    assertThat(join(root, token, "", founder)).isEqualTo("node-2");
    assertThat(roster.all()).extracting(FleetMember::name).containsExactly("node-1", "node-2");
    assertThat(root.resolve("joining.json")).doesNotExist();
  }

  @Test
  void joinAndRenewal_withTheFounderOff_needASecondAuthority() throws IOException {
    JoinToken plain = token("{\"uses\":3}");
    JoinToken privileged = token("{\"authority\":true}");
    join(machine("b"), plain, "", founder);
    AdmittingNode without = serve(temp.resolve("b"));
    join(machine("c"), privileged, "", without);
    founder.close();
    assertThat(refusal(root -> join(root, plain, "", without)))
        .contains("needs a machine with the authority's key", founder.url().toString());

    serve(temp.resolve("c"));

    assertThat(join(machine("d"), plain, "", without)).isEqualTo("node-4");
    CertificateRenewal moved =
        new CertificateRenewal(without.fleet(), "node-2", "b.example", CLOCK);
    assertThat(moved.renewIfDue(roster.all())).isPresent();
    assertThat(without.fleet().identity("node-2").host()).isEqualTo("b.example");
    assertThat(moved.renewIfDue(roster.all())).isEmpty();
  }

  @Test
  void renewal_whenDueOrExpired_keepsTheKey_untilTheNodeIsRemoved() throws IOException {
    join(machine("b"), token("{}"), "cellar", founder);
    FleetDirectory joined = FleetDirectory.open(temp.resolve("b")).orElseThrow();
    NodeIdentity first = joined.identity("cellar");
    CertificateRenewal renewal = new CertificateRenewal(joined, "cellar", "127.0.0.1", fleetClock);
    assertThat(renewal.renewIfDue(roster.all())).isEmpty();

    for (int days : new int[] {551, 1_500}) {
      ahead = Duration.ofDays(days);
      assertThat(renewal.renewIfDue(roster.all())).isPresent();
      assertThat(joined.identity("cellar").isDue(fleetClock.instant())).isFalse();
      assertThat(joined.identity("cellar").nodeId()).isEqualTo(first.nodeId());
    }

    revoked.add(first.nodeId());
    ahead = Duration.ofDays(2_200);
    assertThatThrownBy(() -> renewal.renewIfDue(roster.all()))
        .hasMessageContaining("is not a member");
    FleetMember returning =
        new FleetMember("cellar", first.nodeId(), "", "its warden", false, false);
    assertThatThrownBy(() -> new Roster(store, _ -> false).register(returning))
        .hasMessageContaining("was removed");
    ahead = Duration.ZERO;
    assertThat(join(machine("c"), token("{}"), "cellar", founder)).isEqualTo("cellar");
  }

  @Test
  void tokens_withBadLimitsOrOnOneMachine_areRefusedWithTheRemedy() {
    Map.of(
            "{\"uses\":0}",
            "choose 1 to 1024",
            "{\"ttlSeconds\":0}",
            "choose 1 s to 365 days",
            "{\"zone\":\"a b\"}",
            "the zone 'a b'",
            "{\"use\":2}",
            "unknown field 'use'",
            "{\"uses\":\"many\"}",
            "field 'uses' is not an integer")
        .forEach((order, why) -> assertThatThrownBy(() -> token(order)).hasMessageContaining(why));
    ApiRequest request =
        new ApiRequest(Map.of(), Map.of(), new byte[0], false, new Principal("admin", Role.ADMIN));
    assertThat(JoinRoutes.refusing())
        .filteredOn(
            route ->
                Set.of(JoinMessages.JOIN.name().path(), MachinesApi.LIST_JOIN_TOKENS.name().path())
                    .contains(route.template()))
        .hasSize(3)
        .allSatisfy(
            route ->
                assertThatThrownBy(() -> route.handler().handle(request))
                    .hasMessageContainingAll("loopback only", "up --advertise HOST"));
  }
}
