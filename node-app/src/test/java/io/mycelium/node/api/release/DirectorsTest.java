package io.mycelium.node.api.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.api.ComponentId;
import io.mycelium.api.VersionRange;
import io.mycelium.audit.views.ReleaseView;
import io.mycelium.distribution.release.LogEntry;
import io.mycelium.distribution.release.ReleaseStatement;
import io.mycelium.distribution.release.StatementDraft;
import io.mycelium.distribution.trust.KeyFiles;
import io.mycelium.distribution.trust.NamePattern;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Who bounds what the fleet runs, and what a release outside of the bounds looks like. */
class DirectorsTest extends OrdersOfSeveral {
  @Test
  void bound_whereDirectorsAreNamed_isTakenFromThemAndNotFromTheRoot() throws Exception {
    Path dora = person("dora");
    Path ada = person("ada");
    Path root = temp.resolve("fleet/root.pub");
    onFleet("keys", "rotate", root, "--director", temp.resolve("dora.pub"), "--draft", file);
    sign(rootKey);
    onFleet("keys", "submit", file);
    Object[] bound = with("release", "bound", "acme.*", "[1.0.0,2.0.0)");

    assertThat(run(and(bound, "--key", rootKey))).isEqualTo(1);
    assertThat(err.toString()).contains("NOT_ROOT").contains("only these may");
    done(and(bound, "--key", dora));
    // The log was read for that; the node says that it has verified more than there is.
    assertThat(log.entriesFrom(2))
        .singleElement()
        .extracting(LogEntry::statement)
        .isEqualTo(
            new ReleaseStatement.Bound(
                new NamePattern("acme.*"), VersionRange.parse("[1.0.0,2.0.0)"), 1));

    // Who directs is not changed by a new root that names nobody.
    Files.delete(file);
    onFleet("keys", "rotate", temp.resolve("ada.pub"), "--draft", file);
    sign(rootKey);
    sign(ada);
    onFleet("keys", "submit", file);
    assertThat(log.root().directors().keys())
        .containsExactly(KeyFiles.readPublic(temp.resolve("dora.pub")));
  }

  @Test
  void director_whoseKeyWasRevoked_isNamedByNoNewRoot() throws Exception {
    person("dora");
    Path dora = temp.resolve("dora.pub");
    Path root = temp.resolve("fleet/root.pub");
    onFleet("keys", "rotate", root, "--director", dora, "--draft", file);
    sign(rootKey);
    onFleet("keys", "submit", file);
    Files.delete(file);
    Object[] revoke = with("keys", "revoke", dora, "--reason", "stolen");
    assertThat(run(revoke)).isEqualTo(1);
    assertThat(err.toString()).contains("is not a publisher key", "keys rotate");

    onFleet("release", "delegate", "acme.*", dora);
    done(revoke);
    assertThat(run(with("keys", "rotate", root, "--draft", file))).isEqualTo(1);
    assertThat(err.toString()).contains("was revoked", "use another");
    assertThat(file).doesNotExist();
    onFleet("keys", "rotate", root, "--director", root, "--draft", file);
  }

  @Test
  void bound_fromTheFuture_showsItsNumberToWhoeverIsAskedToSign_andIsRefused() throws Exception {
    onFleet("release", "bound", "acme.*", "[1.0.0,2.0.0)", "--draft", file);
    assertThat(done("keys", "show", file)).contains("up to entry 0 of the release log");

    ReleaseStatement later =
        new ReleaseStatement.Bound(new NamePattern("acme.*"), VersionRange.parse("[1.0.0,]"), 77);
    Files.write(file, StatementDraft.of(later, log).encoded());
    assertThat(done("keys", "show", file)).contains("up to entry 77", "Don't sign it if");
    sign(rootKey);
    assertThat(err.toString()).contains("up to entry 77", "Don't sign it if");

    assertThat(run(with("keys", "submit", file))).isEqualTo(1);
    assertThat(err.toString())
        .contains("FROM_THE_FUTURE", "after entry 77, but the log has only 0");
  }

  @Test
  void doctor_whereOneKeyIsEnough_saysWhatPreventsIt_andDoesNotFail() throws Exception {
    Path ada = person("ada");
    Path bea = person("bea");
    Path publisher = temp.resolve("ada.pub");
    for (String pattern : List.of("acme.hello", "b", "c", "d", "e", "f.*", "g")) {
      onFleet("release", "delegate", pattern, publisher);
    }
    assertThat(onFleet("doctor"))
        .containsPattern("hint +keys")
        .contains("is stored in " + rootKey, "keys rotate KEY... --threshold 2")
        .contains("acme.hello, b, c, d, e and 2 more (", "release delegate", "release bound");

    // A version that nobody has published yet could still be anybody's.
    onFleet("release", "bound", "acme.hello", "1.0.0", "--key", rootKey);
    assertThat(onFleet("doctor")).contains("as acme.hello, b");
    onFleet("release", "publish", bundleOf(ada), "--key", ada);
    assertThat(onFleet("doctor")).contains("as b, c, d, e, f.* and 1 more (");

    onFleet("release", "delegate", "*", publisher, "--threshold", 2);
    assertThat(onFleet("doctor"))
        .contains("controls the root")
        .doesNotContain("a single key can publish");
    Object beas = temp.resolve("bea.pub");
    onFleet("keys", "rotate", publisher, beas, "--threshold", 2, "--draft", file);
    sign(rootKey);
    sign(ada);
    sign(bea);
    onFleet("keys", "submit", file);
    assertThat(onFleet("doctor")).containsPattern("ok +keys");
  }

  @Test
  void release_outsideOfABound_isBarredWithTheReason() throws Exception {
    Path ada = person("ada");
    onFleet("release", "delegate", "acme.*", temp.resolve("ada.pub"));
    onFleet("release", "publish", bundleOf(ada), "--key", ada);
    onFleet("release", "bound", "acme.*", "[1.1.0,2.0.0)", "--key", rootKey);

    String bound = "the directors allow [1.1.0,2.0.0) of acme.* (entry 3)";
    assertThat(ReleaseView.releases(log, log, times))
        .singleElement()
        .extracting(release -> release.text("state"), release -> release.text("reason"))
        .containsExactly("barred", bound);
    ComponentId hello = new ComponentId("acme.hello");
    assertThat(ReleaseView.component(log, hello, List.of()).facts())
        .containsEntry("bounds", List.of(bound));
    assertThat(onFleet("get", "keys")).contains("1 of 1, allows acme.* [1.1.0,2.0.0)");

    onFleet("release", "bound", "acme.*", "*", "--key", rootKey);
    assertThat(ReleaseView.component(log, hello, List.of()).facts())
        .containsEntry("bounds", List.of());
    assertThat(onFleet("get", "keys")).doesNotContain("allows");
  }
}
