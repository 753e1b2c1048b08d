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

  @Test
  void storage_ofEarlierIds_isKept_andTheCurrentGroupsIsOffered() throws IOException {
    Path wanted;
    try (var files = new MemberFiles(root, NODE)) {
      wanted = store(files, "g");
      files.setAside("damaged");
      var _ = store(files, "earlier");
      files.setAside("damaged");
      var _ = store(files, "g");
      assertThat(files.bestSetAside("g").orElseThrow().directory()).isEqualTo(wanted);
    }
    Files.writeString(root.resolve("member.json"), "{");
    try (var files = new MemberFiles(root, NODE)) {
      assertThat(files.bestSetAside("earlier").orElseThrow().position().current()).isTrue();
      assertThat(wanted).isNotEmptyDirectory();
    }
  }

  @Test
  void storage_ofALaterGroup_isOfferedBeforeThatOfARestoredCharter() throws IOException {
    try (var files = new MemberFiles(root, NODE)) {
      var _ = store(files, "restored");
      Path later = root.resolve("kept/later");
      CoordinationStateMachine.seed(new CoordinationState(), later, 1_000);
      files.setAside("a restore");
      assertThat(files.bestSetAside("restored").orElseThrow().directory()).isEqualTo(later);
    }
  }

  @Test
  void restore_endsTheId_andOffersTheBackupsStorage(@TempDir Path backup) throws IOException {
    String id = idOn(NODE);
    CoordinationStateMachine.seed(new CoordinationState(), backup.resolve("storage/g"), 0);
    try (var files = new MemberFiles(root, NODE)) {
      files.restore(backup);
    }
    try (var files = new MemberFiles(root, NODE)) {
      assertThat(files.id()).isNotEqualTo(id);
      assertThat(files.isRestored()).isTrue();
      assertThat(files.bestSetAside("g")).isPresent();
    }
  }

  private static Path store(MemberFiles files, String group) throws IOException {
    Path directory = files.storage(files.id()).resolve(group);
    CoordinationStateMachine.seed(new CoordinationState(), directory, 0);
    files.started(group);
    return directory;
  }

  private String idOn(NodeId node) throws IOException {
    try (var files = new MemberFiles(root, node)) {
      return files.id();
    }
  }
}
