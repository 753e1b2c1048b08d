package io.mycelium.node.api.release;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.mycelium.actors.node.NodeKind;
import io.mycelium.actors.spore.CardCapacity;
import io.mycelium.actors.spore.CardCodec;
import io.mycelium.actors.spore.CardFacts;
import io.mycelium.actors.spore.CardSigner;
import io.mycelium.actors.spore.CardVersion;
import io.mycelium.actors.spore.HoldingsFilter;
import io.mycelium.actors.spore.LogHead;
import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.cli.RootCommand;
import io.mycelium.cluster.FleetAuthority;
import io.mycelium.distribution.bundle.BundleWriter;
import io.mycelium.distribution.bundle.Declaration;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.distribution.release.SignedStatement;
import io.mycelium.distribution.release.TreeHead;
import io.mycelium.distribution.trust.KeyFiles;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.Report;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.node.api.FakeFleet;
import io.mycelium.node.api.http.HttpApi;
import io.mycelium.node.api.http.HttpSettings;
import io.mycelium.node.api.http.Routes;
import io.mycelium.node.api.http.Tokens;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Proofs of releases, made where the fleet is and checked where it is not. */
final class ProofsOfReleasesTest {
  @TempDir private Path temp;
  private final FakeFleet fleet = new FakeFleet();
  private final CardSigner node = newNode();
  private final List<Resource> witnesses = new ArrayList<>();
  private StringWriter out = new StringWriter();
  private StringWriter err = new StringWriter();

  @SuppressWarnings("NullAway.Init")
  private FleetDirectory directory;

  private static CardSigner newNode() {
    KeyPair keys = FleetAuthority.newKeyPair(new SecureRandom());
    return CardSigner.of(keys.getPublic(), keys.getPrivate());
  }

  @BeforeEach
  void publish() throws IOException {
    directory =
        FleetDirectory.openOrFound(
            temp.resolve("fleet"), InstantSource.system(), new SecureRandom());
    fleet.has(ResourceKind.KEYS, () -> KeyView.keys(log()));
    fleet.witnesses(() -> new Report(Map.of(), witnesses));
    done("keys", "generate", temp.resolve("publisher"));
    onFleet("release", "delegate", "acme.*", temp.resolve("publisher.pub"));
    publish("1.0.0");
  }

  private void publish(String version) throws IOException {
    Path publisher = temp.resolve("publisher.key");
    Path bundle = temp.resolve(version + ".bundle");
    BundleWriter.write(
        Declaration.of(
            new ComponentId("acme.hello"), Version.parse(version), "acme.Hello", "acme.hello"),
        Map.of("NOTICE", Files.writeString(temp.resolve("NOTICE"), "hello")),
        KeyFiles.readPrivate(publisher),
        bundle);
    onFleet("release", "publish", bundle, "--key", publisher);
  }

  private ReleaseLog log() {
    return ReleaseLog.replay(
        directory.rootPublicKey().id(),
        directory.rootPublicKey(),
        fleet.said().stream().map(SignedStatement::new).toList());
  }

  private int run(Object... arguments) {
    out = new StringWriter();
    err = new StringWriter();
    String[] words = List.of(arguments).stream().map(String::valueOf).toArray(String[]::new);
    CommandLine line = RootCommand.commandLineFor(words);
    line.setOut(new PrintWriter(out, true));
    line.setErr(new PrintWriter(err, true));
    return line.execute(words);
  }

  private String done(Object... arguments) {
    assertThat(run(arguments)).as(err.toString()).isZero();
    return out.toString();
  }

  private String onFleet(Object... arguments) {
    assertThat(askFleet(arguments)).as(err.toString()).isZero();
    return out.toString();
  }

  private int askFleet(Object... arguments) {
    try (HttpApi api =
        HttpApi.start(
            HttpSettings.loopback(0),
            new Tokens(directory.tokens()::all),
            Routes.over(fleet.api()))) {
      List<Object> all = new ArrayList<>(List.of(arguments));
      all.addAll(List.of("--data", directory.root(), "--url", api.address()));
      return run(all.toArray());
    }
  }

  private void vouch(String kind, TreeHead head, byte[] signed) {
    witnesses.add(
        new Resource(
            kind,
            Map.of(
                "kind", kind,
                "index", head.lastIndex(),
                "signed", Base64.getEncoder().encodeToString(signed))));
  }

  private void vouchByCard(CardSigner node) {
    TreeHead head = log().head();
    CardFacts facts =
        new CardFacts(
            "f",
            NodeKind.RHIZOMORPH,
            "",
            "127.0.0.1",
            1,
            "",
            CardCapacity.NONE,
            HoldingsFilter.of(List.of()),
            false,
            new LogHead(head.lastIndex(), head.root()));
    vouch("member", head, CardCodec.sign(node, new CardVersion(1, 1, 1), facts).signed());
  }

  private Path proof(String version) throws IOException {
    return Files.writeString(
        temp.resolve("proof.json"),
        onFleet("release", "proof", "acme.hello", version, "-o", "json"));
  }

  /** Checks a proof where the fleet is not. */
  private int verify(Path proof, Object... witnesses) {
    Path root = directory.root().resolve("root.pub");
    List<Object> all = new ArrayList<>(List.of("release", "proof", "--verify", proof));
    all.addAll(List.of("--root", root, "--data", temp.resolve("no")));
    for (Object witness : witnesses) {
      all.addAll(List.of("--witness", witness));
    }
    return run(all.toArray());
  }

  @Test
  void proof_ofARelease_isCheckedWithoutTheFleet_andNamesItsWitnesses() throws IOException {
    vouchByCard(node);
    Path proof = proof("1.0.0");

    assertThat(verify(proof, node.node())).as(err.toString()).isZero();
    assertThat(out.toString())
        .contains("acme.hello@1.0.0", "published", log().head().root().hex(), node.node().value());
    assertThat(onFleet("release", "proof", "acme.hello", "1.0.0")).contains("published");

    ObjectNode changed = (ObjectNode) Json.MAPPER.readTree(proof.toFile());
    ((ObjectNode) changed.path("facts")).put("head", "ab".repeat(32));
    Files.writeString(proof, Json.write(changed));
    assertThat(verify(proof, node.node())).isEqualTo(1);
    assertThat(err.toString()).contains("the proof is refused", "is not proven to be in the log");
  }

  @Test
  void proof_thatNobodyHasWitnessed_isNotMade() {
    assertThat(askFleet("release", "proof", "acme.hello", "1.0.0")).isEqualTo(1);
    assertThat(err.toString()).contains("no witness has signed the release log");
  }

  @Test
  void proof_madeUpByAPublisher_isRefusedForWantOfAWitnessWhomTheReaderTrusts() throws IOException {
    vouchByCard(node);
    // A log that only the thief of the publisher's key has, and his own node has signed.
    publish("6.6.6");
    CardSigner thief = newNode();
    vouchByCard(thief);
    Path proof = proof("6.6.6");

    assertThat(verify(proof, node.node())).isEqualTo(1);
    assertThat(err.toString())
        .contains(
            "witness "
                + node.node().value()
                + " has not signed the log containing acme.hello@6.6.6");
    assertThat(verify(proof, thief.node(), node.node())).isEqualTo(1);
    assertThat(verify(proof)).isNotZero();
    assertThat(err.toString())
        .contains("name a node or an external witness that you trust", "--witness");
  }

  @Test
  void proof_ofAFleetWithWitnessesOutside_needsThem() throws IOException {
    Path root = directory.root().resolve("root.pub");
    Path file = temp.resolve("statement");
    done("keys", "generate", temp.resolve("auditor"));
    onFleet("keys", "rotate", root, "--witness", temp.resolve("auditor.pub"), "--draft", file);
    done("keys", "sign", file, "--key", directory.rootKey(), "--yes");
    onFleet("keys", "submit", file);
    vouchByCard(node);
    Path head = temp.resolve("head");
    onFleet("release", "witness", head, "--key", temp.resolve("auditor.key"));

    vouch("outside", log().head(), Files.readAllBytes(head));
    Path proof = proof("1.0.0");
    assertThat(verify(proof, node.node(), temp.resolve("auditor.pub"))).as(err.toString()).isZero();
    assertThat(out.toString())
        .contains(KeyFiles.readPublic(temp.resolve("auditor.pub")).id().hex());

    ObjectNode changed = (ObjectNode) Json.MAPPER.readTree(proof.toFile());
    ((ObjectNode) changed.path("facts")).withArray("witnesses").remove(1);
    Files.writeString(proof, Json.write(changed));
    assertThat(verify(proof, node.node(), temp.resolve("auditor.pub"))).isEqualTo(1);
    assertThat(err.toString()).contains("0 of the root's witnesses", "1 are required");
  }
}
