package io.mycelium.node.api.release;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.api.ComponentId;
import io.mycelium.distribution.release.Release;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.distribution.release.WitnessedHead;
import io.mycelium.distribution.trust.KeyFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What several people sign one after the other, from the first word to the release log. */
class KeysOfSeveralTest extends OrdersOfSeveral {
  @Test
  void root_handedToSeveralPeople_decidesOnlyWhenEnoughHaveSigned() throws Exception {
    Path ada = person("ada");
    Path bea = person("bea");
    person("cyd");
    assertThat(
            onFleet(
                "keys",
                "rotate",
                temp.resolve("ada.pub"),
                temp.resolve("bea.pub"),
                temp.resolve("cyd.pub"),
                "--threshold",
                2,
                "--draft",
                file))
        .contains("are the fleet's root", "1 of 1 must sign, 1 is missing", "2 are missing");
    sign(rootKey);
    sign(ada);
    assertThat(run("keys", "submit", file)).isEqualTo(1);
    assertThat(err.toString()).contains("2 of 3 must sign, 1 is missing");
    sign(bea);
    assertThat(out.toString()).contains("has enough signatures");
    onFleet("keys", "submit", file);
    assertThat(log.root().root().threshold()).isEqualTo(2);
    assertThat(log.root().directors()).isEqualTo(log.root().root());

    Files.delete(file);
    onFleet("release", "delegate", "acme.*", temp.resolve("cyd.pub"), "--draft", file);
    assertThat(done("keys", "show", file)).contains("may publish components named 'acme.*'");
    assertThat(run("keys", "sign", file, "--key", rootKey, "--yes")).isEqualTo(1);
    assertThat(err.toString()).contains("is not authorized to sign this");
    sign(bea);
    sign(ada);
    onFleet("keys", "submit", file);
    assertThat(onFleet("get", "keys")).contains("publisher", "acme.*", "2 of 3");
  }

  @Test
  void rotate_withoutAThreshold_keepsTheOneOfNow() throws Exception {
    Path ada = person("ada");
    Path bea = person("bea");
    Path adaPub = temp.resolve("ada.pub");
    Path beaPub = temp.resolve("bea.pub");
    person("cyd");
    Path cydPub = temp.resolve("cyd.pub");
    onFleet("keys", "rotate", adaPub, beaPub, "--threshold", 2, "--draft", file);
    sign(rootKey);
    sign(ada);
    sign(bea);
    onFleet("keys", "submit", file);
    Files.delete(file);

    assertThat(run(with("keys", "rotate", cydPub, "--draft", file))).isEqualTo(1);
    assertThat(err.toString()).contains("threshold is 2 keys", "1 is named", "with --threshold");
    Object[] alone = with("keys", "rotate", adaPub, beaPub, "--draft", file);
    assertThat(run(and(alone, "--director", cydPub))).isEqualTo(1);
    assertThat(err.toString()).contains("1 is named", "with --director-threshold");
    assertThat(run(and(alone, "--witness-threshold", 1))).isEqualTo(1);
    assertThat(err.toString()).contains("no external witnesses", "with --witness");
    assertThat(run(and(alone, "--director-threshold", 1))).isEqualTo(1);
    assertThat(err.toString()).contains("the root is the director", "with --director");
    assertThat(file).doesNotExist();

    onFleet(
        "keys",
        "rotate",
        adaPub,
        beaPub,
        cydPub,
        "--director",
        adaPub,
        "--director",
        cydPub,
        "--witness",
        beaPub,
        "--witness",
        cydPub,
        "--draft",
        file);
    sign(ada);
    sign(bea);
    onFleet("keys", "submit", file);
    Files.delete(file);
    assertThat(log.root().root().threshold()).isEqualTo(2);
    assertThat(log.root().directors().threshold()).isEqualTo(2);

    onFleet(
        "keys",
        "rotate",
        adaPub,
        beaPub,
        cydPub,
        "--director-threshold",
        1,
        "--witness-threshold",
        2,
        "--draft",
        file);
    sign(ada);
    sign(bea);
    onFleet("keys", "submit", file);
    assertThat(log.root().directors().threshold()).isEqualTo(1);
    assertThat(log.root().directors().keys()).hasSize(2);
    assertThat(requireNonNull(log.root().witnesses()).threshold()).isEqualTo(2);
  }

  @Test
  void statement_ofARootOfSeveral_signedByOne_isRefusedWithTheWayOut() throws Exception {
    Path ada = person("ada");
    Path bea = person("bea");
    Path adaPub = temp.resolve("ada.pub");
    onFleet("keys", "rotate", adaPub, "--draft", file);
    sign(rootKey);
    sign(ada);
    onFleet("keys", "submit", file);
    Files.delete(file);
    Object[] delegate = with("release", "delegate", "acme.*", adaPub);
    assertThat(run(delegate)).isEqualTo(1);
    assertThat(err.toString()).contains("root.key is not authorized to sign this", "with --key");

    onFleet("keys", "rotate", adaPub, temp.resolve("bea.pub"), "--threshold", 2, "--draft", file);
    sign(ada);
    sign(bea);
    onFleet("keys", "submit", file);
    String node = "ab".repeat(32);
    for (Object[] verb :
        List.of(
            delegate,
            and(delegate, "--key", ada),
            with("keys", "revoke", adaPub, "--reason", "stolen"),
            with("keys", "revoke-node", node, "--reason", "stolen"))) {
      assertThat(run(verb)).isEqualTo(1);
      assertThat(err.toString())
          .contains("with --draft FILE", "2 of 2 must sign")
          .doesNotContain("release delegate");
    }
    Files.delete(rootKey);
    assertThat(run(delegate)).isEqualTo(1);
    assertThat(err.toString()).contains("with --draft FILE", "2 of 2 must sign");
  }

  @Test
  void release_thatTwoPublishersMustSign_isPublishedAndTakenBackByBothOnly() throws Exception {
    Path ada = person("ada");
    Path bea = person("bea");
    onFleet("release", "delegate", "acme.*", temp.resolve("ada.pub"), "--threshold", 2);
    onFleet("release", "delegate", "acme.*", temp.resolve("bea.pub"));
    assertThat(onFleet("get", "keys")).contains("acme.*(2 keys)");
    Path bundle = bundleOf(ada);
    Object[] publish = with("release", "publish", bundle, "--key", bea);

    assertThat(run(with("release", "publish", bundle, "--key", ada))).isEqualTo(1);
    assertThat(err.toString()).contains("TOO_FEW_SIGNERS: 1 of 2 required keys have signed");
    assertThat(run(publish)).isEqualTo(1);
    assertThat(err.toString()).contains("is signed by key", ", not by", "bea.key");
    assertThat(done("bundle", "sign", bundle, "--key", bea)).contains("acme.hello");
    assertThat(done("bundle", "verify", bundle, "--key", temp.resolve("ada.pub")))
        .contains("acme.hello");
    done(publish);

    Object[] revoke = with("release", "revoke", "acme.hello", "1.0.0", "--reason", "it leaks");
    assertThat(run(and(revoke, "--key", ada))).isEqualTo(1);
    assertThat(err.toString()).contains("TOO_FEW_SIGNERS");
    assertThat(done(and(revoke, "--draft", file)))
        .contains("2 of 2 must sign, 2 are missing", "; or 1 of 1 must sign");
    sign(ada);
    assertThat(run("keys", "submit", file)).isEqualTo(1);
    sign(bea);
    onFleet("keys", "submit", file);
    assertThat(log.releases(new ComponentId("acme.hello")))
        .singleElement()
        .matches(Release::isRevoked);
    assertThat(onFleet("describe", "release", "acme.hello@1.0.0"))
        .containsPattern("\nsigners: .*" + id("ada"))
        .containsPattern("\nsigners: .*" + id("bea"))
        .containsPattern("\nwithdrawn-by: .*" + id("ada"))
        .containsPattern("\nwithdrawn-by: .*" + id("bea"))
        .containsPattern("\ntime: +1970-01-01T00:00:03Z")
        .containsPattern("\nwithdrawn-time: +1970-01-01T00:00:04Z");
  }

  private String id(String person) throws IOException {
    return KeyFiles.readPublic(temp.resolve(person + ".pub")).id().hex();
  }

  @Test
  void statements_areListedInWords_withWhoSignedEachAndWhen() throws Exception {
    person("ada");
    Path ada = temp.resolve("ada.pub");
    onFleet("release", "delegate", "acme.*", ada);
    onFleet("release", "bound", "acme.*", "[1.0.0,2.0.0)");
    onFleet("keys", "revoke", ada, "--reason", "stolen");

    String root = log.firstKey().id().hex().substring(0, 12);
    assertThat(onFleet("get", "statements").lines().map(line -> line.replaceAll(" {2,}", "|")))
        .containsExactly(
            "STATEMENT|TIME|SIGNERS|SAYS",
            "1|1970-01-01T00:00:01Z|%s|Key %s may publish components named 'acme.*'."
                .formatted(root, id("ada")),
            "2|1970-01-01T00:00:02Z|%s|For 'acme.*', only versions in [1.0.0,2.0.0) may run."
                .formatted(root),
            ("3|1970-01-01T00:00:03Z|%s|Key %s is permanently revoked, and releases that"
                    + " only it signed are stopped at once. Reason: stolen")
                .formatted(root, id("ada")));
    assertThat(onFleet("get", "statements", "-o", "json")).contains(log.firstKey().id().hex());
    assertThat(onFleet("describe", "statement", 2)).contains("only versions in [1.0.0,2.0.0)");
    assertThat(onFleet("get", "keys"))
        .containsPattern(id("ada").substring(0, 12) + " +revoked-key +nothing: stolen");
  }

  @Test
  void key_revokedByItsPublicFile_signsNothingMore() {
    person("ada");
    onFleet("release", "delegate", "acme.*", temp.resolve("ada.pub"));
    assertThat(onFleet("get", "keys")).contains("publisher");

    onFleet("keys", "revoke", temp.resolve("ada.pub"), "--reason", "stolen");

    assertThat(onFleet("get", "keys")).doesNotContain("publisher");
  }

  @Test
  void node_thatWasRevoked_isShownWithTheReason() {
    String node = "ab".repeat(32);
    onFleet("keys", "revoke-node", node, "--reason", "its disk was stolen");
    assertThat(err.toString()).contains("does not check for last copies", "node remove " + node);

    assertThat(log.revokedNodes())
        .singleElement()
        .matches(each -> each.node().value().equals(node));
    assertThat(onFleet("get", "keys", "-o", "json"))
        .contains("revoked-node", "its disk was stolen");
    assertThat(run("keys", "revoke-node", "node-77", "--reason", "x", "--data", temp)).isEqualTo(1);
    assertThat(err.toString()).contains("there is no node 'node-77' here");
  }

  @Test
  void witness_outsideOfTheFleet_signsOnlyALogThatGoesOnFromWhatItHasSigned() throws Exception {
    Path auditor = person("auditor");
    Path root = temp.resolve("fleet/root.pub");
    String rotated =
        onFleet("keys", "rotate", root, "--witness", temp.resolve("auditor.pub"), "--draft", file);
    assertThat(rotated).contains("The release log is used only as far as 1 of the keys");
    sign(rootKey);
    onFleet("keys", "submit", file);
    assertThat(onFleet("get", "keys")).contains("witness");

    Path signed = temp.resolve("signed");
    Object[] witness = {"release", "witness", signed, "--key", auditor, "--root", root};
    assertThat(onFleet(witness)).contains("index:", log.head().root().hex());
    onFleet("keys", "revoke-node", "ab".repeat(32), "--reason", "stolen");
    assertThat(onFleet(witness)).contains(log.head().root().hex());
    WitnessedHead head =
        WitnessedHead.verify(
            Files.readAllBytes(signed),
            log.firstKey().id(),
            id -> requireNonNull(log.root().witnesses()).key(id).orElseThrow());
    assertThat(head.head()).isEqualTo(log.head());

    byte[] before = Files.readAllBytes(signed);
    fleet.said().removeLast();
    assertThat(run(with(witness))).isEqualTo(1);
    assertThat(err.toString()).contains("rolled back", "nothing was signed");
    log = ReleaseLog.rootedIn(log.firstKey());
    fleet.said().clear();
    onFleet("keys", "revoke-node", "cd".repeat(32), "--reason", "stolen");
    onFleet("keys", "revoke-node", "ef".repeat(32), "--reason", "stolen");
    assertThat(run(with(witness))).isEqualTo(1);
    assertThat(err.toString()).contains("the log differs", "nothing was signed");
    assertThat(signed).hasBinaryContent(before);
  }

  @Test
  void statement_thatNobodyAgreesTo_isNotSigned() throws Exception {
    person("ada");
    onFleet("release", "delegate", "acme.*", temp.resolve("ada.pub"), "--draft", file);
    byte[] before = Files.readAllBytes(file);

    assertThat(run("keys", "sign", file, "--key", rootKey)).isEqualTo(1);
    assertThat(err.toString()).contains("acme.*").contains("not signed; pass --yes");
    assertThat(file).hasBinaryContent(before);
  }
}
