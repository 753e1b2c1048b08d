package io.mycelium.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mycelium.api.NodeId;
import io.mycelium.cluster.FleetAuthority;
import io.mycelium.cluster.IdentityFiles;
import io.mycelium.cluster.MutualTls;
import io.mycelium.cluster.NodeIdentity;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.SparePorts;
import io.mycelium.distribution.peer.NodeChannels;
import io.mycelium.machine.identity.AuthorityFiles;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.join.JoinToken;
import io.mycelium.machine.join.JoinTokens;
import io.mycelium.machine.journal.FleetStore;
import io.mycelium.machine.journal.JournalSetup;
import io.mycelium.machine.rotation.AuthorityReplacement;
import io.mycelium.machine.settings.DataPlaneSettings;
import io.mycelium.machine.settings.MemberSettings;
import io.mycelium.machine.settings.NodeAddress;
import io.mycelium.machine.settings.NodeSettings;
import io.mycelium.machine.warden.ProcessMark;
import io.mycelium.machine.warden.WardenState;
import io.mycelium.node.bundle.DataPlane;
import io.mycelium.node.link.Purposes;
import io.mycelium.persistence.JournalStore;
import io.mycelium.persistence.cassandra.CassandraLogin;
import io.mycelium.persistence.cassandra.CassandraServer;
import io.mycelium.persistence.plugin.JournalStores;
import io.mycelium.runtime.stream.Link;
import io.mycelium.runtime.stream.WireLink;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Replaces all keys of running fleets on loopback addresses, as the page on thefts says. */
@Tag("years")
final class KeyReplacementEndToEnd {
  private static final String FOUNDER = "https://127.0.0.81:7480";
  private static final String FIRST_ROLE = "cassandra";

  private final Path temp;
  private final Program a;
  private final Program b;
  private final Program c;

  KeyReplacementEndToEnd(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path temp) {
    this.temp = temp;
    this.a = new Program(temp, "a");
    this.b = new Program(temp, "b");
    this.c = new Program(temp, "c");
  }

  @AfterEach
  void stop() {
    Stream.of(a, b, c).forEach(KeyReplacementEndToEnd::cutPower);
    a.assertNoOrphan();
  }

  @Test
  void embedded_killedDuringAReplacement_finishesIt_andItsWorkersAndProofsGoOn() throws Exception {
    a.done("up", "--advertise", "127.0.0.81", "--detach");
    join(b, "--name", "steady", "--token-file", token("--worker"));
    String[] joinSleeper = {"--name", "sleeper", "--token-file", token("--worker")};
    join(c, joinSleeper);
    c.done("down");
    setSecret();
    a.doneAlone("keys", "generate", file("auditor"));
    a.done("audit", "export", file("old.export"));
    String[] witness = {"audit", "witness", file("seen"), "--key", file("auditor.key")};
    a.done(witness);
    String first = new AuthorityFiles(directory(a)).pin();

    Process command = a.start(temp.resolve("killed.txt"), "keys", "replace", "authority");
    await()
        .atMost(Program.LIMIT)
        .pollInterval(Duration.ofMillis(5))
        .until(() -> !first.equals(new AuthorityFiles(directory(a)).pin()));
    command.destroyForcibly().waitFor();
    cutPower(a);
    assertThat(AuthorityReplacement.isUnfinished(directory(a))).isTrue();
    a.done("up", "--detach");
    await()
        .atMost(Program.LIMIT)
        .until(() -> a.done("get", "problems").contains("replacement-unfinished"));
    awaitUp(a, "node-1", "steady");
    List<Long> running = a.pids();
    assertThat(a.done("keys", "replace", "authority"))
        .contains("apply the replacement when they return: sleeper");
    assertThat(a.done("keys", "replace", "secrets")).contains("encrypted 1 values");
    a.done("keys", "replace", "journal");

    assertThat(directory(a).identity("node-1").authorities().all()).hasSize(2);
    assertThat(directory(b).identity("steady").isOfReplacedAuthority()).isFalse();
    join(c, joinSleeper[0], joinSleeper[1]);
    awaitUp(a, "node-1", "sleeper", "steady");
    awaitRenewed(c, "sleeper");
    assertThat(a.pids()).isEqualTo(running);
    awaitNothingUnfinished(a);
    a.done("audit", "export", file("new.export"));
    String root = directory(a).rootPublicKey().id().hex();
    a.doneAlone(
        "audit", "verify", file("old.export"), "--root", root, "--releases", file("new.export"));
    a.doneAlone(
        "audit",
        "verify",
        file("new.export"),
        "--root",
        root,
        "--authority",
        first,
        "--witness",
        file("auditor.pub"),
        "--witnessed",
        file("seen"));
    a.done(witness);
    a.done("backup", file("backup"));
    Program restored = new Program(temp, "restored");
    restored.done("restore", file("backup"));
    restored.done("audit", "verify");
    Stream.of(b, c, a).forEach(KeyReplacementEndToEnd::cutPower);
    try {
      restored.done("up", "--detach");
      assertThat(restored.refused("keys", "replace", "authority")).contains("sleeper", "--include");
      restored.done("keys", "replace", "authority", "--include", file("c/authority/endorsement"));
    } finally {
      cutPower(restored);
    }
  }

  @Test
  void loopback_underARootOfTwoKeys_replacesItsAuthorityByADraft() throws Exception {
    a.done("up", "--nodes", "2", "--detach");
    for (String person : List.of("ada", "bea")) {
      a.doneAlone("keys", "generate", file(person));
    }
    a.done(
        "keys",
        "rotate",
        file("ada.pub"),
        file("bea.pub"),
        "--threshold",
        "2",
        "--draft",
        file("root"));
    for (String key : List.of("a/root.key", "ada.key", "bea.key")) {
      a.doneAlone("keys", "sign", file("root"), "--key", file(key), "--yes");
    }
    a.done("keys", "submit", file("root"));
    await().atMost(Program.LIMIT).until(() -> Files.exists(temp.resolve("a/authority/root.json")));
    assertThat(a.refused("keys", "replace", "authority")).contains("--draft FILE");

    String[] replace = {"keys", "replace", "authority", "--draft", file("next")};
    assertThat(a.done(replace)).contains("Nothing has changed yet");
    for (String key : List.of("ada.key", "bea.key")) {
      a.doneAlone("keys", "sign", file("next"), "--key", file(key), "--yes");
    }
    a.done(replace);
    a.done(replace);

    assertThat(directory(a).identity("node-2").authorities().all()).hasSize(2);
    assertThat(directory(a).identity("node-2").isOfReplacedAuthority()).isFalse();
    a.done("node-process", "kill", "node-2");
    a.done("keys", "replace", "journal");
    await().atMost(Program.LIMIT).until(() -> a.node("node-2").isReady() && a.nodes().size() == 2);
    a.done("audit", "export", file("new.export"));
    a.doneAlone(
        "audit", "verify", file("new.export"), "--root", directory(a).rootPublicKey().id().hex());
  }

  @Test
  void stolenMember_afterTheStepsOfThePage_opensNothingNew() throws Exception {
    try (CassandraServer server =
        new CassandraServer(
                "127.0.0.1", SparePorts.next(), "127.0.0.1", "authenticator: PasswordAuthenticator")
            .awaitReady()) {
      found(server);
      Running second =
          joining(
              b,
              "--name",
              "cellar",
              "--token-file",
              token("--authority"),
              "--advertise",
              "127.0.0.82");
      join(c, "--name", "attic", "--token-file", token(), "--advertise", "127.0.0.83");
      second.await();
      String earlierToken = token("--worker");
      setSecret();
      Digest earlierKey = Digest.of(Files.readAllBytes(secretKeys(a, "node-1")));
      await()
          .atMost(Program.LIMIT)
          .until(
              () -> Files.exists(secretKeys(b, "cellar")) && Files.exists(secretKeys(c, "attic")));
      b.done("down");
      Thief thief = new Thief(directory(b), directory(c));
      assertThat(thief.opensTheJournal()).isTrue();
      assertThat(thief.fetches(earlierKey, thief.forged())).isTrue();

      // A store connects on first use, as that of a node does again after a lost connection.
      String admin;
      try (JournalStore earlier = JournalStores.open(FleetStore.connectionFile(directory(c)))) {
        admin = followThePage();
        await().atMost(Program.LIMIT).until(() -> !thief.opensTheJournal());
        earlier.reader().check();
      }
      byte[] keys = Files.readAllBytes(secretKeys(c, "attic"));
      Digest key =
          Stream.of(0, Digest.BYTES)
              .map(at -> Digest.of(Arrays.copyOfRange(keys, at, at + Digest.BYTES)))
              .filter(each -> !each.equals(earlierKey))
              .findFirst()
              .orElseThrow();

      assertThat(thief.fetches(key, thief.own())).isFalse();
      assertThat(thief.fetches(key, thief.forged())).isFalse();
      assertThat(thief.fetches(key, directory(a).identity("node-1")))
          .as("an honest member")
          .isTrue();
      assertThat(Files.size(secretKeys(b, "cellar")))
          .as("one key, the earlier")
          .isEqualTo(Digest.BYTES);
      assertThat(shell(admin, "mycelium join-token list"))
          .doesNotContain(
              JoinTokens.idOf(JoinToken.parse(Files.readString(Path.of(earlierToken))).secret()));

      // The founder, which was off, returns and replaces all keys again.
      a.done("up", "--detach");
      awaitRenewed(a, "node-1");
      a.done("keys", "replace", "authority");
      a.done("keys", "replace", "journal");
      assertThat(a.done("keys", "replace", "secrets")).contains("encrypted 1 values");

      assertThat(directory(c).identity("attic").isOfReplacedAuthority()).isFalse();
      assertThat(password(a)).isEqualTo(password(c));
      assertThat(
              JournalSetup.settings(
                      a.data(), JournalSetup.current(a.data()).orElseThrow().toString())
                  .password())
          .as("not that of the password's file")
          .isEqualTo(password(c));
      awaitNothingUnfinished(a);
      assertThat(
              a.done("events", "-o", "json")
                  + Files.readString(a.data().resolve("nodes/node-1/node.log")))
          .doesNotContain(password(a));
    }
  }

  /** Runs the page's commands on a member that has joined, and returns their API token. */
  private String followThePage() throws Exception {
    Files.copy(
        directory(a).rootKey(), temp.resolve("root.key"), StandardCopyOption.COPY_ATTRIBUTES);
    String page = Files.readString(Program.HOME.resolve("docs/operating/stolen.md"));
    List<String> steps = page.split("```(sh\n)?", -1)[1].lines().toList();
    String token =
        shell("", steps.getFirst() + "; printenv MYCELIUM_TOKEN").lines().toList().getLast();
    for (String step : steps.subList(1, steps.size())) {
      shell(token, step);
      if (step.contains("revoke-node")) {
        awaitUp(a, "attic", "node-1");
        a.done("down");
      }
    }
    assertThat(temp.resolve("after-theft.backup")).exists();
    return token;
  }

  private String shell(String token, String line) throws Exception {
    Path output = Files.createTempFile(temp, "output", ".txt");
    ProcessBuilder shell = new ProcessBuilder("sh", "-ec", line).directory(temp.toFile());
    Map<String, String> variables = shell.environment();
    variables.merge("PATH", Program.HOME.toString(), (path, home) -> home + ":" + path);
    variables.put("MYCELIUM_SKIP_BUILD", "1");
    variables.put("MYCELIUM_DATA", c.data().toString());
    if (!token.isEmpty()) {
      variables.put("MYCELIUM_TOKEN", token);
    }
    new Running(shell.redirectErrorStream(true).redirectOutput(output.toFile()).start(), output)
        .await();
    return Files.readString(output);
  }

  /** The holder of a stolen directory, who also knows the fleet's public files. */
  private record Thief(FleetDirectory stolen, FleetDirectory member) {
    boolean opensTheJournal() {
      CassandraLogin login = new CassandraLogin(FleetStore.connectionFile(stolen));
      return login.accepts(login.password());
    }

    NodeIdentity own() {
      return stolen.identity("cellar");
    }

    /** A new key, with a member's certificate of the stolen authority. */
    NodeIdentity forged() throws IOException {
      SecureRandom random = new SecureRandom();
      FleetAuthority authority = IdentityFiles.loadAuthority(stolen.fleet(), stolen.authority());
      KeyPair keys = FleetAuthority.newKeyPair(random);
      return new NodeIdentity(
          stolen.fleet(),
          keys.getPrivate(),
          authority.admit(keys.getPublic(), "127.0.0.82", InstantSource.system().instant(), random),
          authority.certificate());
    }

    /** Whether the remaining member hands a key for secrets to this node. */
    boolean fetches(Digest key, NodeIdentity node) {
      MutualTls tls =
          new MutualTls(node.under(new AuthorityFiles(member).authorities()), _ -> true);
      NodeAddress at = NodeAddress.of(member, "attic");
      MemberSettings settings =
          new MemberSettings(
              "attic",
              node,
              at,
              FleetStore.connectionFile(member),
              member.root().resolve(FleetDirectory.OPERATOR_FILE));
      DataPlaneSettings plane = NodeSettings.from(settings.config()).dataPlane();
      NodeChannels channels =
          new NodeChannels(
              DataPlane.transport(tls, plane),
              DataPlane.mutualTls(tls),
              (_, _, wire) -> wire.close());
      try (Link link =
          new WireLink(
              channels.connect(
                  new NodeId(member.identity("attic").nodeId()),
                  new InetSocketAddress(at.ip(), at.dataPort()),
                  Purposes.SECRET_KEY),
              () -> true)) {
        link.write(key.bytes());
        return link.read().map(Digest::of).equals(Optional.of(key));
      } catch (IOException refused) {
        return false;
      }
    }
  }

  private void found(CassandraServer server) throws Exception {
    String journal = server.newAddress().replace("://", "://" + FIRST_ROLE + "@");
    Files.writeString(temp.resolve("password"), FIRST_ROLE);
    Files.writeString(
        Files.createDirectories(a.data()).resolve(FleetDirectory.OPERATOR_FILE),
        "mycelium.journal.cassandra.password-file = \"%s\"".formatted(file("password")));
    // The server creates its first role shortly after it starts.
    await()
        .atMost(Program.LIMIT)
        .pollInterval(Duration.ofSeconds(1))
        .untilAsserted(() -> a.done("journal", "init", journal));
    a.done("up", "--journal", journal, "--advertise", "127.0.0.81", "--detach");
  }

  private record Running(Process process, Path output) {
    void await() throws Exception {
      int code = process.waitFor();
      assertThat(code).as(Files.readString(output)).isZero();
    }
  }

  private void join(Program machine, String... options) throws Exception {
    joining(machine, options).await();
  }

  private Running joining(Program machine, String... options) throws IOException {
    Path output = Files.createTempFile(temp, "output", ".txt");
    String[] command =
        Stream.concat(Stream.of("join", FOUNDER, "--detach"), Stream.of(options))
            .toArray(String[]::new);
    return new Running(machine.start(output, command), output);
  }

  private String token(String... options) throws Exception {
    String text =
        a.done(
            Stream.concat(Stream.of("join-token", "create"), Stream.of(options))
                .toArray(String[]::new));
    return Files.writeString(Files.createTempFile(temp, "token", ""), text).toString();
  }

  private void setSecret() throws Exception {
    Files.writeString(temp.resolve("value"), "correct horse");
    a.done("secret", "set", "app", "password", "--file", file("value"));
  }

  private String file(String name) {
    return temp.resolve(name).toString();
  }

  private static FleetDirectory directory(Program machine) {
    return FleetDirectory.open(machine.data()).orElseThrow();
  }

  private static Path secretKeys(Program machine, String node) {
    return directory(machine).node(node).resolve(FleetDirectory.SECRET_KEYS);
  }

  private static String password(Program machine) {
    return JournalSetup.current(machine.data()).orElseThrow().password();
  }

  private static void awaitUp(Program machine, String... names) {
    await()
        .atMost(Program.LIMIT)
        .pollInterval(Duration.ofSeconds(1))
        .untilAsserted(
            () ->
                assertThat(machine.nodes())
                    .extracting(node -> node.at("/facts/name").asText())
                    .containsExactlyInAnyOrder(names));
  }

  private static void awaitRenewed(Program machine, String node) {
    await()
        .atMost(Program.LIMIT)
        .until(
            () ->
                directory(machine)
                    .identity(node)
                    .authority()
                    .getSubjectX500Principal()
                    .getName()
                    .contains(" 2-"));
  }

  private static void awaitNothingUnfinished(Program machine) {
    await()
        .atMost(Program.LIMIT)
        .pollInterval(Duration.ofSeconds(1))
        .untilAsserted(
            () ->
                assertThat(machine.done("get", "problems"))
                    .doesNotContain("replacement-unfinished"));
  }

  private static void cutPower(Program machine) {
    List<ProcessMark> processes =
        WardenState.read(machine.data()).stream()
            .flatMap(
                state ->
                    Stream.concat(
                        Stream.of(state.process()),
                        state.nodes().stream().map(WardenState.NodeState::process)))
            .filter(each -> !each.awaitEnd(Duration.ZERO))
            .toList();
    processes.forEach(
        each -> ProcessHandle.of(each.pid()).ifPresent(ProcessHandle::destroyForcibly));
    assertThat(processes).allMatch(each -> each.awaitEnd(Program.LIMIT));
  }
}
