package io.mycelium.audit.views;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.actors.event.Feature;
import io.mycelium.api.Component;
import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.distribution.bundle.BundleReader;
import io.mycelium.distribution.bundle.ComponentSignatureVerifier;
import io.mycelium.distribution.bundle.Declaration;
import io.mycelium.distribution.bundle.PreparedBundle;
import io.mycelium.distribution.bundle.Program;
import io.mycelium.distribution.release.ReleaseStatement;
import io.mycelium.distribution.release.SignedStatement;
import io.mycelium.distribution.trust.KeyGroup;
import io.mycelium.distribution.trust.RootOfTrust;
import io.mycelium.distribution.trust.SigningKey;
import io.mycelium.fleet.api.NodeNames;
import io.mycelium.fleet.api.Outcome;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.operator.ProgramVersion;
import io.mycelium.persistence.JournalUnavailableException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class VersionGateTest {
  private static final SigningKey ROOT = SigningKey.generate(new SecureRandom());
  private static final Feature NEW = Feature.BASELINES;

  private final List<Resource> nodes = new ArrayList<>();
  private final VersionGate gate =
      new VersionGate(
          () -> nodes, () -> new NodeNames(Map.of("a", "node-1", "b", "node-2", "c", "node-3")));

  private void has(String id, String state, Map<String, Object> more) {
    Map<String, Object> facts = new HashMap<>(more);
    facts.put("state", state);
    nodes.add(new Resource(id, facts));
  }

  @Test
  void refusal_withOlderNodesUpOrLost_namesThemTheirVersionsAndTheRemedy() {
    has("a", "up", Map.of("version", "0.5.0"));
    has("b", "up", Map.of("version", "0.4.0"));
    has("c", "lost", Map.of());
    has("d", "lost", Map.of("version", "0.4.5"));

    assertThat(gate.refusal("a snapshot", NEW))
        .contains(
            new Outcome.Refused(
                Outcome.Reason.CONFLICT,
                "a snapshot needs version 0.5.0 on every node, but d (lost) has 0.4.5, node-2 (up)"
                    + " has 0.4.0, node-3 (lost) counts as 0.1.0; start each with 0.5.0 or"
                    + " later. If one is gone for good, run 'mycelium node remove NODE'"));
  }

  @Test
  void refusal_recordsOnlyAVersionThatPasses_andRefusesOneThatIsNotRecorded() {
    has("a", "up", Map.of("version", "0.4.0"));
    List<Version> used = new ArrayList<>();
    VersionGate failing =
        gate.recording(
            _ -> {
              throw new JournalUnavailableException("down");
            });

    assertThat(gate.recording(used::add).refusal(NEW)).isPresent();
    nodes.clear();
    has("a", "up", Map.of("version", "0.5.0"));
    assertThat(gate.recording(used::add).refusal("a snapshot", NEW)).isEmpty();
    assertThat(used).containsExactly(NEW.since());
    assertThat(failing.refusal("a snapshot", NEW).map(Outcome.Refused::reason))
        .contains(Outcome.Reason.UNAVAILABLE);
  }

  @Test
  void allows_justAfterAStart_neverTakesACurrentFleetForAnOlderOne() {
    assertThatThrownBy(() -> gate.allows(NEW)).hasMessageContaining("try again");

    has("a", "up", Map.of("version", "0.5.0"));
    assertThat(gate.allows(NEW)).isTrue();

    nodes.clear();
    assertThat(gate.allows(NEW)).as("during an outage").isTrue();
  }

  @Test
  void allows_afterTheLastUpgrade_answersAtOnce() {
    has("a", "up", Map.of("version", "0.4.0", "worker", true));
    assertThat(gate.allows(NEW)).isFalse();

    nodes.clear();
    has("a", "up", Map.of("version", "0.5.0", "worker", true));
    assertThat(gate.allows(NEW)).isTrue();
  }

  @Test
  void refusal_ofAReleaseThatTheRootHasSigned_namesTheOlderNode(@TempDir Path temp)
      throws IOException {
    has("b", "up", Map.of("version", "0.4.0"));
    PreparedBundle bundle = PreparedBundle.read(Path.of("../components/word-count-wasm/bundle"));

    assertThat(gate.refusal(publication(temp, bundle))).isEmpty();
    assertThat(gate.refusal(publication(temp, bundle, ROOT)).map(Outcome.Refused::message))
        .hasValueSatisfying(why -> assertThat(why).contains("needs version 0.5.0", "node-2"));
  }

  @Test
  void refusal_ofARotationThatEndsTheFirstKey_namesTheOlderNode() {
    has("b", "up", Map.of("version", "0.4.0"));
    KeyGroup root = KeyGroup.of(1, List.of(ROOT.publicKeys()));
    RootOfTrust next = new RootOfTrust(2, root, root);
    var plain = SignedStatement.sign(new ReleaseStatement.Rotate(next), ROOT.id(), ROOT);
    var ending = SignedStatement.sign(new ReleaseStatement.Rotate(next, true), ROOT.id(), ROOT);

    assertThat(gate.refusal(plain.cose())).isEmpty();
    assertThat(gate.refusal(ending.cose()).map(Outcome.Refused::message))
        .hasValueSatisfying(why -> assertThat(why).contains("needs version 0.5.0", "node-2"));
  }

  @Test
  void refusal_whenOnlyRemovedNodesAreOlder_isEmpty() {
    has("a", "up", Map.of("version", "0.10.0"));
    has("b", "lost", Map.of("version", "0.5.0"));
    has("c", "lost", Map.of("removed", true));

    assertThat(gate.refusal("a snapshot", NEW)).isEmpty();
  }

  @Test
  void refusal_whenTheListMayLackNodes_asksToTryAgain() {
    assertThat(gate.refusal("a snapshot", NEW)).isPresent();
    has("a", "up", Map.of("version", "0.5.0", "known-from", "gossip"));

    assertThat(gate.refusal("a snapshot", NEW).map(Outcome.Refused::reason))
        .contains(Outcome.Reason.UNAVAILABLE);
  }

  @Test
  void refusal_ofABundle_comesOnlyIfAnUpgradeBringsItsApi(@TempDir Path temp) throws IOException {
    has("b", "up", Map.of("version", "0.4.0"));

    assertThat(gate.refusal(publication(temp, "^0.1.4")).orElseThrow().message())
        .contains("needs version 0.5.0", "node-2");
    assertThat(gate.refusal(publication(temp, "^0.1.0"))).isEmpty();
    assertThat(gate.refusal(publication(temp, "^0.1.3"))).isEmpty();
    assertThat(gate.refusal(publication(temp, "^7.0.0"))).isEmpty();
    assertThat(gate.refusal(new byte[] {1, 2, 3})).isEmpty();
  }

  @Test
  void refusal_ofAShell_namesTheOlderNode(@TempDir Path temp) throws IOException {
    has("b", "up", Map.of("version", "0.4.0"));

    assertThat(gate.refusal(publication(temp, program(temp, "main")))).isEmpty();
    assertThat(gate.refusal(publication(temp, program(temp, Program.EXEC))).orElseThrow().message())
        .contains("needs version 0.5.0", "node-2");
  }

  private static PreparedBundle program(Path temp, String operation) throws IOException {
    Program program =
        new Program(
            Map.of(operation, new Program.Operation(List.of("true"))),
            Map.of(),
            false,
            Set.of(),
            Map.of());
    return new PreparedBundle(
        Declaration.ofProgram(new ComponentId("a"), VersionGate.FIRST, "any", 0, Map.of(), program),
        Map.of("a.sh", Files.writeString(temp.resolve("a.sh"), "true")));
  }

  @Test
  void startName_recordsTheVersion_andThatOfAnOlderNodeNone() {
    UUID process = new UUID(1, 2);

    assertThat(VersionGate.versionOf(VersionGate.startName(process)))
        .contains(ProgramVersion.CURRENT.toString());
    assertThat(VersionGate.versionOf(process.toString())).isEmpty();
  }

  @Test
  void apis_haveTheCurrentOne() {
    assertThat(Component.API_VERSION)
        .as("add the API's version with the program's to VersionGate.APIS")
        .matches(api -> api.equals(VersionGate.PREVIOUS_API) || VersionGate.APIS.containsKey(api));
  }

  private static byte[] publication(Path temp, String api) throws IOException {
    Path prepared = temp.resolve("prepared");
    PreparedBundle.read(Path.of("../components/word-count-wasm/bundle")).write(prepared);
    Path declaration = prepared.resolve(PreparedBundle.DECLARATION);
    Files.writeString(
        declaration,
        Files.readString(declaration).replaceFirst("\"api\": \"[^\"]+", "\"api\": \"" + api));
    return publication(temp, PreparedBundle.read(prepared));
  }

  private static byte[] publication(Path temp, PreparedBundle prepared) throws IOException {
    return publication(temp, prepared, SigningKey.generate(new SecureRandom()));
  }

  private static byte[] publication(Path temp, PreparedBundle prepared, SigningKey key)
      throws IOException {
    Path file = temp.resolve("a.bundle");
    var _ = prepared.sign(key, file);
    try (BundleReader bundle = BundleReader.open(file)) {
      var manifest = ComponentSignatureVerifier.verify(bundle.envelope(), key.publicKeys());
      return SignedStatement.sign(ReleaseStatement.Publish.of(manifest), ROOT.id(), key).cose();
    }
  }
}
