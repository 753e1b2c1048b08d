package io.mycelium.consensus.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.api.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MemberFilesTest {
  private static final NodeId NODE = new NodeId("a".repeat(NodeId.LENGTH));

  @TempDir private Path root;

  @Test
  void id_lastsExactlyAsLongAsItsStorage() throws IOException {
    String id;
    Path votes;
    try (var files = new MemberFiles(root, NODE)) {
      id = files.id();
      votes = Files.createDirectories(files.storage(id).resolve("g/current")).resolve("raft-meta");
      Files.createFile(votes);
      files.started("g");
    }
    assertThat(idOn(NODE)).isEqualTo(id);
    Files.delete(votes);
    assertThat(idOn(NODE)).isNotEqualTo(id);
  }

  @Test
  void id_inACopyOnAnotherNode_orUnreadable_isReplaced() throws IOException {
    NodeId other = new NodeId("b".repeat(NodeId.LENGTH));
    var _ = idOn(NODE);
    String id = idOn(other);
    assertThat(id).startsWith(other.value());
    Files.writeString(root.resolve("member.json"), "{");
    assertThat(idOn(other)).startsWith(other.value()).isNotEqualTo(id);
  }

  private String idOn(NodeId node) throws IOException {
    try (var files = new MemberFiles(root, node)) {
      return files.id();
    }
  }
}
