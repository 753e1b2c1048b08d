package io.mycelium.machine.identity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.api.NodeId;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.peer.BundleAccess;
import io.mycelium.distribution.release.RevokedNode;
import io.mycelium.fleet.operator.WardenException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RevokedNodesTest {
  private static final NodeId STOLEN = new NodeId("ab".repeat(32));
  private static final NodeId OTHER = new NodeId("cd".repeat(32));
  private static final RevokedNode REVOKED = new RevokedNode(STOLEN, 3, "its disk was stolen");

  @TempDir private Path temp;

  private RevokedNodes open() {
    return RevokedNodes.open(temp.resolve("revoked"));
  }

  @Test
  void node_thatWasRevoked_staysSoAtTheNextStart() {
    // Two nodes of one machine, which read the same statement.
    RevokedNodes first = open();
    RevokedNodes second = open();
    assertThat(first.keep(List.of(REVOKED))).containsExactly(REVOKED);
    assertThat(second.keep(List.of(REVOKED))).containsExactly(REVOKED);
    assertThat(first.keep(List.of(REVOKED))).isEmpty();

    RevokedNodes later = open();
    assertThat(later.has(STOLEN)).isTrue();
    assertThat(later.has(OTHER)).isFalse();
  }

  @Test
  void node_thatCannotBeKept_isRevokedAllTheSameAndKeptLater() throws IOException {
    RevokedNodes revoked = open();
    Path folder = temp.resolve("revoked");
    Files.delete(folder);

    assertThat(revoked.keep(List.of(REVOKED))).containsExactly(REVOKED);
    assertThat(revoked.has(STOLEN)).isTrue();

    Files.createDirectory(folder);
    assertThat(revoked.keep(List.of(REVOKED))).isEmpty();
    assertThat(open().has(STOLEN)).isTrue();
  }

  @Test
  void bundle_forANodeThatWasRevoked_isRefusedWhoeverMayHaveIt() {
    RevokedNodes revoked = open();
    BundleAccess access = revoked.before(BundleAccess.ALL);
    Digest root = Digest.of(new byte[1]);
    assertThat(access.refusal(root, STOLEN)).isEmpty();

    revoked.keep(List.of(REVOKED));

    assertThat(access.refusal(root, STOLEN)).get().asString().contains("was revoked");
    assertThat(access.refusal(root, OTHER)).isEmpty();
  }

  @Test
  void folder_withAStrangeFile_isRefusedByName() throws IOException {
    open();
    Files.createFile(temp.resolve("revoked").resolve("notes.txt"));
    assertThatThrownBy(this::open)
        .isInstanceOf(WardenException.class)
        .hasMessageContaining("notes.txt");
  }

  @Test
  void expulsion_isRepeatedForOthers_andEndsTheProcessOfTheNodeItself() {
    List<NodeId> removed = new ArrayList<>();
    List<String> ended = new ArrayList<>();
    Expulsion own = new Expulsion(STOLEN, open(), removed::addAll, ended::add);
    new Expulsion(OTHER, open(), removed::addAll, ended::add).obey(List.of(REVOKED));
    assertThat(ended).isEmpty();

    own.obey(List.of());
    own.obeyOfOthers(List.of(REVOKED));
    assertThat(ended).as("somebody has to tell the log").isEmpty();
    own.obey(List.of(REVOKED));

    assertThat(removed).containsExactly(STOLEN, STOLEN);
    assertThat(ended).containsExactly("the key of this node was revoked: its disk was stolen");
  }
}
