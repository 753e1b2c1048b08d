package io.mycelium.node.join;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.mycelium.cli.RootCommand;
import io.mycelium.cluster.FleetAuthority;
import io.mycelium.cluster.NodeCertificates;
import io.mycelium.cluster.NodeIdentity;
import io.mycelium.fleet.operator.WardenException;
import io.mycelium.fleet.routes.MachinesApi.JoinTokenOrder;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.identity.FleetMember;
import io.mycelium.machine.identity.Machine;
import io.mycelium.machine.identity.NodeNameFiles;
import io.mycelium.machine.identity.RevokedNodes;
import io.mycelium.machine.join.CertificateRenewal;
import io.mycelium.machine.join.JoinClient;
import io.mycelium.machine.join.JoinMessages;
import io.mycelium.machine.join.JoinToken;
import io.mycelium.machine.join.MemberAddresses;
import io.mycelium.machine.join.Roster;
import io.mycelium.machine.journal.FleetStore;
import io.mycelium.machine.journal.RestoreHold;
import io.mycelium.machine.journal.ServedJournal;
import io.mycelium.machine.settings.NodeAddress;
import io.mycelium.machine.settings.NodeFolders;
import io.mycelium.persistence.MemoryRecords;
import io.mycelium.persistence.SharedRecords;
import io.mycelium.persistence.cassandra.CassandraAddress;
import io.mycelium.persistence.cassandra.CassandraSettings;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Workers join over real TLS, with the shared records in memory. */
final class WorkerJoinTest {
  private static final SecureRandom RANDOM = new SecureRandom();
  private static final InstantSource CLOCK = InstantSource.system();
  private static final String PASSWORD = "the-password-of-cassandra";

  private final Path temp;
  private final MemoryRecords store = new MemoryRecords();
  private final Set<String> revoked = ConcurrentHashMap.newKeySet();
  private final Roster roster = new Roster(store, revoked::contains);
  private final AdmittingNode founder;
  private volatile Duration ahead = Duration.ZERO;
  private final InstantSource fleetClock = () -> CLOCK.instant().plus(ahead);

  WorkerJoinTest(@TempDir Path temp) throws IOException {
    this.temp = temp;
    FleetDirectory fleet = FleetDirectory.openOrFound(temp.resolve("founder"), CLOCK, RANDOM);
    fleet.admit("node-1", CLOCK, RANDOM);
    founder = new AdmittingNode(fleet, store, roster, fleetClock);
  }

  @AfterEach
  void stop() throws IOException {
    founder.close();
  }

  /** No server listens at the address: a worker must not need one. */
  private void moveToCassandra() throws IOException {
    Files.createDirectories(founder.fleet().journal());
    CassandraAddress address = CassandraAddress.parse("cassandra://db.invalid/fleet");
    new CassandraSettings(address, "", 0, "its-user", PASSWORD, false, "")
        .write(FleetStore.connectionFile(founder.fleet()));
  }

  private JoinToken token(boolean authority, boolean worker) throws IOException {
    JoinTokenOrder order = new JoinTokenOrder(60, 10, "", authority, worker, null, null);
    JoinToken token = founder.admission().newToken();
    var _ = founder.admission().tokens().create(token.secret(), order, "admin");
    return token;
  }

  private JoinClient.Joined join(Path root, JoinToken token, boolean worker) {
    return new JoinClient(root, token, "", CLOCK).join(founder.url(), null, null, worker);
  }

  private FleetDirectory worker() throws IOException {
    join(temp.resolve("worker"), token(false, false), true);
    return FleetDirectory.open(temp.resolve("worker")).orElseThrow();
  }

  /** The message of a refusal, which must leave no trace on the machine or in the fleet. */
  private String refusal(Consumer<Path> attempt) {
    Path root = temp.resolve("refused");
    List<?> before = List.of(store.all("member"), store.all("join-token"));

    WardenException refused = assertThrows(WardenException.class, () -> attempt.accept(root));

    assertThat(root).doesNotExist();
    assertThat(List.of(store.all("member"), store.all("join-token"))).isEqualTo(before);
    return String.valueOf(refused.getMessage());
  }

  private static JoinMessages.Request request(KeyPair keys, JoinToken token, String role) {
    return new JoinMessages.Request(
        "",
        CLOCK.millis(),
        token.secret(),
        "",
        keys.getPublic().getEncoded(),
        JoinMessages.sign(keys.getPrivate(), JoinMessages.joinStatement(token.secret())),
        "127.0.0.1",
        "127.0.0.1",
        List.of(),
        "",
        true,
        role);
  }

  private static FleetMember listed(String name, String id, String warden) {
    return new FleetMember(name, id, "", warden, false, false, true, "");
  }

  @Test
  void join_afterARestore_waitsForTheEndOfTheHold() throws IOException {
    JoinToken token = token(false, true);
    new RestoreHold(store).begin();

    assertThat(refusal(root -> join(root, token, true))).contains(RestoreHold.COMMAND);

    assertThat(new RestoreHold(store).end()).isTrue();
    assertThat(join(temp.resolve("worker"), token, true).name()).isEqualTo("worker-1");
  }

  @Test
  void join_asAWorker_givesTheMembersAndNothingOfTheStoreOrKubernetes() throws IOException {
    moveToCassandra();
    Files.writeString(
        founder.fleet().root().resolve("mycelium.conf"),
        """
        mycelium {
          cache.max-bytes = 7, journal.cassandra.user = its-user, kubernetes.node-name = its-k3s
          nodes.node-1 { journal.cassandra.user = its-user, kubernetes.node-name = its-k3s }
        }""");
    roster.register(listed("worker-1", "another", ""));

    FleetDirectory worker = worker();

    assertThat(worker.isWorker()).isTrue();
    assertThat(founder.fleet().isWorker()).isFalse();
    assertThat(worker.identity("worker-2").host()).isEqualTo(FleetAuthority.WORKER_HOST);
    assertThat(worker.keysElsewhere()).hasSize(2);
    assertThat(FleetMember.readCopy(worker.node("worker-2")))
        .containsExactly(
            roster.all().getFirst(), listed("worker-2", worker.identity("worker-2").nodeId(), ""));
    assertThat(worker.root().resolve("fleet.conf")).content().contains("max-bytes");
    try (ServedJournal _ = ServedJournal.start(worker);
        Stream<Path> files = Files.walk(worker.root())) {
      assertThat(worker.journal()).doesNotExist();
      assertThat(files.filter(Files::isRegularFile))
          .allSatisfy(
              file ->
                  assertThat(file)
                      .content(StandardCharsets.ISO_8859_1)
                      .doesNotContain(PASSWORD, "cassandra", "its-user", "kubernetes"));
    }
  }

  @Test
  void join_withoutTheOption_givesAWorkerOnH2OrWithAWorkersToken_andOpensNoPort()
      throws IOException {
    Path root = Files.createDirectories(temp.resolve("b"));
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      Files.writeString(
          root.resolve("mycelium.conf"), "mycelium.api.port = " + taken.getLocalPort());

      assertThat(join(root, token(false, false), false).worker()).contains("embedded H2 journal");
    }
    moveToCassandra();

    assertThat(join(temp.resolve("c"), token(false, true), false))
        .isEqualTo(new JoinClient.Joined("worker-2", "the join token admits only workers", false));
  }

  @Test
  void join_thatCouldNotGiveAWorkingWorker_isRefusedWithTheCause() throws IOException {
    JoinToken plain = token(false, false);
    JoinToken privileged = token(true, false);

    assertThatThrownBy(() -> token(true, true)).hasMessageContaining("not both");
    assertThat(refusal(root -> join(root, privileged, true)))
        .contains("gives the authority's key", "join-token create --worker");
    assertThat(
            refusal(
                root ->
                    new JoinClient(root, plain, "", CLOCK)
                        .join(founder.url(), "127.0.0.3", null, false)))
        .contains("embedded H2 journal", "leave --advertise and --bind out");
    founder.closeClusterPort();
    assertThat(refusal(root -> join(root, plain, true)))
        .contains("can't reach a member of the fleet at 127.0.0.1:");
  }

  @Test
  void join_asAMemberWhereOnlyWorkersMay_isRefusedWithTheRemedy() throws IOException {
    JoinToken plain = token(false, false);
    JoinToken forWorkers = token(false, true);
    founder.ignoreRoles();

    assertThat(refusal(root -> join(root, plain, false)))
        .contains("can only be a worker", "embedded H2 journal", "join --worker");
    moveToCassandra();
    assertThat(refusal(root -> join(root, forWorkers, false)))
        .contains("can only be a worker", "admits only workers");

    // The stored hash says that the token admits only workers.
    assertThat(founder.admission().tokens().named(forWorkers.secret()).getFirst().sha256())
        .doesNotMatch("[0-9a-f]{64}");
  }

  @Test
  void worker_byRenewalOrItsOldToken_neverGetsTheCertificateOfAMember() throws IOException {
    moveToCassandra();
    FleetDirectory worker = worker();
    NodeIdentity first = worker.identity("worker-1");
    KeyPair keys = new KeyPair(first.certificate().getPublicKey(), first.key());
    JoinMessages.Request asMember = request(keys, token(false, false), JoinMessages.MEMBER);
    assertThatThrownBy(() -> founder.admission().admit(asMember))
        .hasMessageContaining("was admitted as a worker");

    List<FleetMember> members = FleetMember.readCopy(worker.node("worker-1"));
    assertThat(new CertificateRenewal(worker, "worker-1", "b.example", CLOCK).renewIfDue(members))
        .hasValueSatisfying(
            renewed -> assertThat(NodeCertificates.isOfWorker(worker.fleet(), renewed)).isTrue());
    CertificateRenewal renewal =
        new CertificateRenewal(worker, "worker-1", FleetAuthority.WORKER_HOST, fleetClock);
    assertThat(renewal.renewIfDue(members)).isEmpty();
    ahead = Duration.ofDays(900);
    assertThat(renewal.renewIfDue(members)).isPresent();
    assertThat(worker.isWorker()).isTrue();

    revoked.add(first.nodeId());
    ahead = Duration.ofDays(1_800);
    assertThatThrownBy(() -> renewal.renewIfDue(members)).hasMessageContaining("is not a member");
  }

  @Test
  void register_ofAWorker_restoresItsEntry_andTakesNoOtherName() {
    FleetMember member = roster.all().getFirst();
    roster.register(listed("worker-7", "its id", "its warden"));

    assertThatThrownBy(() -> roster.register(listed("node-1", "a new id", member.warden())))
        .hasMessageContaining("another node has its name");
    assertThatThrownBy(() -> roster.register(listed("worker-8", "its id", "its warden")))
        .hasMessageContaining("has joined as worker-7");
    assertThatThrownBy(() -> roster.register(listed("../up", "a new id", "")))
        .hasMessageContaining("'../up' is not");
    assertThat(roster.all()).containsExactly(member, listed("worker-7", "its id", "its warden"));
  }

  @Test
  void reserve_forAThousandWorkers_rarelyReadsTheWholeRoster() {
    AtomicInteger reads = new AtomicInteger();
    Roster counted =
        new Roster(
            new SharedRecords() {
              @Override
              public Map<String, String> all(String kind) {
                reads.incrementAndGet();
                return store.all(kind);
              }

              @Override
              public String get(String kind, String name) {
                return store.get(kind, name);
              }

              @Override
              public boolean swap(String kind, String name, String expected, String next) {
                return store.swap(kind, name, expected, next);
              }
            },
            _ -> false);

    IntStream.rangeClosed(1, 1_000).forEach(i -> counted.reserve("", "id-" + i, true, false));
    // Through another node, which the first has not heard of yet.
    assertThat(roster.reserve("", "late", true, false).name()).isEqualTo("worker-1001");
    assertThat(counted.reserve("", "late", true, false).name()).isEqualTo("worker-1001");

    assertThat(reads).hasValueLessThan(100);
    FleetMember.writeCopy(founder.fleet().node("node-1"), roster.all());
    assertThat(NodeNameFiles.read(founder.fleet().root()).nameOfId()).hasSize(1_002);
  }

  @Test
  void commands_inAWorkersDirectory_workOrSayWhereToRunThem() throws IOException {
    FleetDirectory worker = worker();
    String gateway = roster.all().getFirst().gateway();
    String url = founder.url().toString();

    assertThat(run(worker, "status"))
        .containsPattern("role: +worker")
        .contains(gateway, "no fleet runs");
    assertThat(run(worker, "doctor"))
        .contains("this worker reaches " + gateway)
        .doesNotContain("BAD");
    assertThat(run(worker, "get", "nodes")).contains("has no API", "mycelium login " + url);
    assertThat(run(worker, "token", "create", "ada", "--role", "admin")).contains("has no API");
    assertThat(run(worker, "backup", temp.resolve("backup").toString()))
        .contains("run 'mycelium backup' on a member");
    assertThat(run(worker, "journal", "accept-restore", "--journal", "cassandra://127.0.0.1/a"))
        .contains("has no journal");
    Path seen =
        Files.writeString(
            new NodeFolders(worker.node(worker.nodeNames().getFirst())).seenReleases(), "");
    assertThat(run(worker, "journal", "accept-restore")).contains("accepts the release log");
    assertThat(seen).doesNotExist();
    assertThat(run(worker, "up", "--advertise", "192.0.2.1")).contains("can't listen on 192.0.2.1");
    assertThat(run(worker, "up", "--http-port", "8000"))
        .contains("leave --journal and --http-port out");
    assertThat(run(worker, "join", url, "--bind", "127.0.0.3")).contains("listens on no address");
    assertThatThrownBy(() -> FleetStore.open(worker.root())).hasMessageContaining("has no journal");
    assertThat(worker.journal()).doesNotExist();
    assertThat(worker.tokens().all()).isEmpty();

    founder.closeClusterPort();
    assertThat(run(worker, "doctor")).contains("BAD", "can't reach a member of the fleet");
  }

  @Test
  void worker_withoutARoute_hasTheLoopbackAddress() throws IOException {
    FleetDirectory worker = worker();
    // No route leads to a link-local address without an interface.
    new Machine("", "", "", "fe80::1").write(worker.root());

    assertThat(NodeAddress.of(worker, "worker-1").ip()).isEqualTo("127.0.0.1");
  }

  @Test
  void worker_followsItsMemberOnlyFromAnAddressThatIsSilent() throws IOException {
    FleetDirectory worker = worker();
    MemberAddresses addresses = new MemberAddresses(worker);
    assertThat(addresses.follow(founder.url())).isEmpty();

    try (AdmittingNode moved = new AdmittingNode(founder.fleet(), store, roster, fleetClock)) {
      assertThat(addresses.follow(moved.url())).isEmpty();
      founder.close();
      assertThatThrownBy(() -> addresses.follow(founder.url())).isInstanceOf(IOException.class);

      assertThat(addresses.follow(moved.url()).orElseThrow().name()).isEqualTo("node-1");
      assertThat(FleetMember.readCopy(worker.node("worker-1")))
          .extracting(FleetMember::api)
          .containsExactly(moved.url().toString(), "");
    }
  }

  @Test
  void worker_doesNotFollowARemovedMember() throws IOException {
    FleetDirectory worker = worker();
    Path node = worker.node("worker-1");
    List<FleetMember> known = FleetMember.readCopy(node);
    FleetMember member = known.getFirst();
    MemberAddresses addresses = new MemberAddresses(worker);

    FleetMember.writeCopy(node, List.of(member.asRemoved(), known.getLast()));
    assertThatThrownBy(() -> addresses.follow(founder.url())).hasMessageContaining("was removed");

    FleetMember.writeCopy(node, List.of(known.getLast()));
    RevokedNodes.install(worker.revoked(), Map.of(member.id(), "stolen"));
    assertThatThrownBy(() -> addresses.follow(founder.url())).hasMessageContaining("was removed");
    assertThat(FleetMember.readCopy(node)).containsExactly(known.getLast());
  }

  private static String run(FleetDirectory fleet, String... arguments) {
    StringWriter output = new StringWriter();
    PrintWriter writer = new PrintWriter(output, true);
    String[] all =
        Stream.concat(Stream.of(arguments), Stream.of("--data", fleet.root().toString()))
            .toArray(String[]::new);
    RootCommand.commandLineFor(all).setOut(writer).setErr(writer).execute(all);
    return output.toString();
  }
}
