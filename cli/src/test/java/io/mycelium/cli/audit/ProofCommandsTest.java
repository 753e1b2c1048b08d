package io.mycelium.cli.audit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.mycelium.audit.attest.Attestation;
import io.mycelium.audit.attest.Provenance;
import io.mycelium.audit.proof.FleetTrust;
import io.mycelium.audit.proof.NodeKey;
import io.mycelium.cli.RootCommand;
import io.mycelium.cluster.FleetAuthority;
import io.mycelium.cluster.NodeIdentity;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.trust.SigningKey;
import io.mycelium.fleet.api.Json;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands that read a proof, without a fleet. */
final class ProofCommandsTest {
  private static final Instant NOW = Instant.parse("2026-03-01T12:00:00Z");
  private static final SecureRandom RANDOM = new SecureRandom();
  private static final Signer OURS = Signer.create();
  private static final Signer THEIRS = Signer.create();
  private static final String RESULT = "the result";
  private static final String PART = Digest.of("a part".getBytes(UTF_8)).hex();

  private final Path folder;
  private final Path subject;
  private final String whole = OURS.sign(history(List.of(), "a=1"));
  private String said = "";

  private record Signer(FleetTrust trust, NodeKey key) {
    static Signer create() {
      SigningKey root = SigningKey.generate(RANDOM);
      FleetAuthority authority = FleetAuthority.create("test", NOW, RANDOM);
      KeyPair keys = FleetAuthority.newKeyPair(RANDOM);
      var own = authority.admit(keys.getPublic(), "127.0.0.1", NOW, RANDOM);
      var issuer = authority.certificate();
      return new Signer(
          new FleetTrust("test", root.publicKeys(), issuer, FleetTrust.endorse(issuer, root)),
          NodeKey.of(new NodeIdentity("test", keys.getPrivate(), own, issuer)));
    }

    String sign(Provenance history) {
      return Json.write(Attestation.sign(history, trust, key, NOW));
    }
  }

  ProofCommandsTest(@TempDir Path folder) throws IOException {
    this.folder = folder;
    this.subject = Files.writeString(folder.resolve("result"), RESULT);
  }

  @Test
  void proof_alsoReformatted_showsTheHistoryAndItsLimits() throws IOException {
    String edited =
        Character.toString(0xfeff) + Json.literal(whole).toPrettyString().replace("\n", "\r\n");
    for (String proof :
        List.of(
            whole,
            edited + "\r\n",
            whole.replace("+", "-").replace("vnd.in-toto-json", "vnd.in-toto+json"))) {
      assertThat(verify(proof)).as(said).isZero();
      assertThat(said)
          .startsWith("verified")
          .containsSubsequence("split: operation", "arguments: a=1", "sum: operation")
          .contains("books@1.0.0", "image debian:13", "on node-1")
          .contains("honest", "revoked", "folder 'genomes'", "network");
    }
    assertThat(run("verify", write(edited), "--authority", OURS.trust().authorityDigest()))
        .isZero();
    assertThat(said).contains("name it with --subject");
  }

  @Test
  void statement_hasTheFieldsOfTheSpecifications_andClaimsNoLevel() {
    JsonNode statement = Json.literal(payload(whole));

    assertThat(statement.path("_type").asText()).isEqualTo("https://in-toto.io/Statement/v1");
    assertThat(statement.path("predicateType").asText())
        .isEqualTo("https://slsa.dev/provenance/v1");
    assertThat(
            statement
                .at("/predicate/buildDefinition/resolvedDependencies")
                .findValuesAsText("name"))
        .containsExactly("books@1.0.0", "debian:13");
    assertThat(statement.at("/predicate/buildDefinition/externalParameters/steps")).hasSize(2);
    assertThat(statement.at("/predicate/runDetails/builder/id").asText()).endsWith(root());
    assertThat(statement.toString()).doesNotContainIgnoringCase("level");
  }

  @Test
  void proofKey_isPrintedOnlyForTheDemandedFleet() throws IOException {
    assertThat(run("proof-key", write(whole), "--root", root())).isZero();
    assertThat(said.lines())
        .containsExactly(
            "-----BEGIN PUBLIC KEY-----",
            Base64.getEncoder().encodeToString(OURS.key().signer().publicKey()),
            "-----END PUBLIC KEY-----");

    assertThat(run("proof-key", write(THEIRS.sign(history(List.of(), ""))), "--root", root()))
        .isOne();
    assertThat(said).doesNotContain("PUBLIC KEY");
    for (String verb : List.of("proof-key", "verify")) {
      assertThat(run(verb, write(whole))).isEqualTo(2);
      assertThat(said).contains("needs --root DIGEST or --authority DIGEST");
    }
  }

  @Test
  void anotherFile_isRefused() throws IOException {
    Files.writeString(subject, RESULT + "\n");

    assertRefused(whole, "it is another file, or it was changed");
  }

  @Test
  void resultOfOneSample_underTheNameOfAnother_isRefused() throws IOException {
    Path proof = proofOf("call/one/result", "call/two/result", "result");

    for (String name : List.of("out/call/two/result", "two/result", "two/./result", "out/result")) {
      assertThat(verify(proof, name, "call/one/result")).as(said).isOne();
      assertThat(said).contains("NOT VERIFIED", "content of 'call/one/result'").hasLineCount(1);
    }
    assertThat(verify(proof, "out/call/one/result", "call/one/result")).as(said).isZero();
    assertThat(verify(proof, "out/result", "result")).as(said).isZero();
  }

  @Test
  void renamedResult_verifies_andIsShownWithItsNameInTheProof() throws IOException {
    Path proof = proofOf("one/result", "two/result");

    for (String name : List.of("copy", "mail/result", "none/result")) {
      assertThat(verify(proof, name, "two/result")).as(said).isZero();
      assertThat(said.lines().findFirst().orElseThrow()).endsWith(name + " as 'two/result'");
    }
    assertThat(
            run("verify", proof, "--subject", folder.resolve("copy"), "--root", root(), "-o=json"))
        .isZero();
    assertThat(Json.literal(said).path("matched").path(folder + "/copy"))
        .hasToString("[\"two/result\"]");
  }

  /** A proof of results, each of which has its name as its content. */
  private Path proofOf(String... names) throws IOException {
    List<Provenance.File> results =
        Stream.of(names)
            .map(name -> new Provenance.File(name, Digest.of(name.getBytes(UTF_8)).hex()))
            .toList();
    List<Provenance.Step> steps =
        results.stream().map(file -> step(file.name(), "", List.of(), file.digest())).toList();
    List<Provenance.Bundle> bundles = history(List.of(), "").bundles();
    return write(
        OURS.sign(new Provenance(results, steps, List.of(), bundles, List.of(), Map.of())));
  }

  @Test
  void changedOrMissingStep_isRefused() throws IOException {
    JsonNode shorter = Json.literal(payload(whole));
    shorter.at("/predicate/mycelium_history").withArrayProperty("steps").remove(0);

    for (String payload : List.of(payload(whole).replace("a=1", "a=2"), shorter.toString())) {
      ObjectNode envelope = (ObjectNode) Json.literal(whole);
      envelope.put("payload", Base64.getEncoder().encodeToString(payload.getBytes(UTF_8)));
      assertRefused(envelope.toString(), "its history was changed after it was signed");
    }
  }

  @Test
  void anotherFleet_isRefused_alsoUnderOurNames() throws IOException {
    Provenance history = history(List.of(), "");
    FleetTrust ours = OURS.trust();
    FleetTrust claimed =
        new FleetTrust("test", ours.root(), THEIRS.trust().authority(), ours.endorsement());

    assertRefused(THEIRS.sign(history), "is of the fleet with the root");
    assertRefused(new Signer(ours, THEIRS.key()).sign(history), "its signer is no member");
    assertRefused(new Signer(claimed, THEIRS.key()).sign(history), "has not signed the authority");
  }

  @Test
  void cutOversizedOrOtherFile_isRefusedWithTheCause() throws IOException {
    assertRefused(whole.substring(0, whole.length() / 2), "it is cut or damaged");
    assertRefused(whole + " ".repeat(Attestation.MAX_BYTES), "more than 16 MiB");
    assertRefused(whole.replace("\"payload\":\"", "\"payload\":\"!"), "'payload' is damaged");
    assertRefused(whole.replace("\"root\":\"", "\"root\":\"AAAA"), "NOT VERIFIED");
    for (String other : List.of("", "{}", "[1]", RESULT)) {
      assertRefused(other, "it is no proof");
    }
    assertThat(run("verify", folder.resolve("none"), "--subject", subject, "--root", root()))
        .isOne();
    assertThat(said).contains("can't be read");
    assertThatThrownBy(() -> OURS.sign(history(List.of(), "x".repeat(Attestation.MAX_BYTES / 4))))
        .hasMessageContaining("--no-arguments");
  }

  @Test
  void gap_statedOrNot_neverPassesAsWhole() throws IOException {
    Provenance all = history(List.of(), "");
    Provenance unstated =
        new Provenance(
            all.subjects(),
            all.steps().subList(1, 2),
            List.of(),
            all.bundles(),
            List.of(),
            Map.of());

    for (Provenance history : List.of(history(List.of("split was erased"), ""), unstated)) {
      assertThat(verify(OURS.sign(history))).isOne();
      assertThat(said).startsWith("INCOMPLETE").contains("gap: ").doesNotContain("verified");
      assertThat(payload(OURS.sign(history))).doesNotContain("slsa.dev");
    }
  }

  @Test
  void buildDefinition_thatDiffersFromTheHistory_isRefused() throws IOException {
    byte[] payload = payload(whole).replaceFirst("a=1", "a=2").getBytes(UTF_8);
    String start = "DSSEv1 28 application/vnd.in-toto+json " + payload.length + " ";
    byte[] signature =
        OURS.key().signer().sign((start + new String(payload, UTF_8)).getBytes(UTF_8));
    ObjectNode envelope = (ObjectNode) Json.literal(whole);
    envelope.put("payload", payload).withObject("/signatures/0").put("sig", signature);

    assertRefused(envelope.toString(), "its buildDefinition differs from its history");
  }

  @Test
  void arguments_emptyBinaryOrLeftOut_verify() throws IOException {
    Provenance all = history(List.of(), "");
    Provenance.Step one = all.steps().getFirst();
    for (Provenance.Arguments arguments :
        Arrays.asList(one.arguments(), new Provenance.Arguments(null, new byte[] {-1}), null)) {
      var first =
          new Provenance.Step(
              one.id(), "", one.execution(), arguments, List.of(), one.outputs(), one.events());
      var steps = List.of(first, all.steps().getLast());
      var history =
          new Provenance(all.subjects(), steps, List.of(), all.bundles(), List.of(), Map.of());
      assertThat(verify(OURS.sign(history))).as(said).isZero();
    }
  }

  @Test
  void out_thatWasCreatedDuringTheSearch_isKept() {
    assertThatThrownBy(() -> AuditAttestCommand.write(subject, whole.getBytes(UTF_8)))
        .hasMessageContaining("was not written");
    assertThat(subject).hasContent(RESULT);
  }

  @Test
  void textOfTheSigner_staysText() throws IOException {
    assertThat(verify(OURS.sign(history(List.of(), "\u001b[2J\nforged")))).isZero();

    assertThat(said).doesNotContain("\u001b", "\nforged");
  }

  private static Provenance history(List<String> gaps, String arguments) {
    String result = Digest.of(RESULT.getBytes(UTF_8)).hex();
    return new Provenance(
        List.of(new Provenance.File("result", result)),
        List.of(
            step("split", arguments, List.of(), PART),
            step("sum", arguments, List.of(new Provenance.File("part", PART)), result)),
        List.of(),
        List.of(
            new Provenance.Bundle(
                "books@1.0.0", "any", PART, PART, "debian:13", PART, List.of("folder 'genomes'"))),
        gaps,
        Map.of(PART, "node-1"));
  }

  private static Provenance.Step step(
      String id, String arguments, List<Provenance.File> inputs, String output) {
    return new Provenance.Step(
        id,
        "",
        new Provenance.Execution(
            id, 0, "ada", "", id, List.of("books@1.0.0"), PART, NOW, NOW, true, false),
        new Provenance.Arguments(arguments, null),
        inputs,
        List.of(output),
        List.of(new Provenance.Event(1, PART)));
  }

  private static String payload(String proof) {
    return new String(
        Base64.getDecoder().decode(Json.literal(proof).path("payload").asText()), UTF_8);
  }

  private static String root() {
    return OURS.trust().root().id().hex();
  }

  private void assertRefused(String proof, String cause) throws IOException {
    assertThat(verify(proof)).as(said).isOne();
    assertThat(said).contains(cause).hasLineCount(1);
  }

  private int verify(String proof) throws IOException {
    return run("verify", write(proof), "--subject", subject, "--root", root());
  }

  private int verify(Path proof, String name, String content) throws IOException {
    Path file = folder.resolve(name);
    Files.createDirectories(file.normalize().resolveSibling(""));
    return run("verify", proof, "--subject", Files.writeString(file, content), "--root", root());
  }

  private Path write(String proof) throws IOException {
    return Files.writeString(folder.resolve("proof"), proof);
  }

  private int run(Object... arguments) {
    StringWriter text = new StringWriter();
    PrintWriter both = new PrintWriter(text, true);
    String[] words =
        Stream.concat(Stream.of("audit"), Stream.of(arguments).map(String::valueOf))
            .toArray(String[]::new);
    int code = RootCommand.commandLine().setOut(both).setErr(both).execute(words);
    said = text.toString();
    return code;
  }
}
