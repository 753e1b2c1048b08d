package io.mycelium.consensus.raft;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import java.util.function.UnaryOperator;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogOutputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A snapshot at entry 1, a closed segment with the entries 2 and 3, and an open one with 4 and 5.
 */
class StoredStateTest {
  private static final String CLOSED = "current/log_2-3";
  private static final String OPEN = "current/log_inprogress_4";

  @TempDir private Path group;

  @BeforeEach
  void store() throws IOException {
    CoordinationStateMachine.seed(new CoordinationState(), group, 0);
    segment(CLOSED, 2);
    segment(OPEN, 4);
    change(OPEN, text -> text + "\0".repeat(100));
  }

  private void segment(String name, int first) throws IOException {
    try (var out =
        new SegmentedRaftLogOutputStream(
            group.resolve(name).toFile(), false, 4096, 4096, ByteBuffer.allocateDirect(4096))) {
      for (int index = first; index < first + 2; index++) {
        ByteString.Output bytes = ByteString.newOutput();
        var data = new DataOutputStream(bytes);
        data.writeLong(0);
        Command.put(new UUID(0, index), "key", "value-" + index).write(data);
        out.write(
            LogEntryProto.newBuilder()
                .setTerm(1)
                .setIndex(index)
                .setStateMachineLogEntry(
                    StateMachineLogEntryProto.newBuilder().setLogData(bytes.toByteString()))
                .build());
      }
    }
  }

  private void change(String file, UnaryOperator<String> how) throws IOException {
    Path path = group.resolve(file);
    Files.writeString(path, how.apply(Files.readString(path, ISO_8859_1)), ISO_8859_1);
  }

  private void assertRead(String value, String damage) throws IOException {
    StoredState stored = new StoredState(group);
    assertThat(stored.state().apply(Command.get("key"), 1, 0).text()).isEqualTo(value);
    assertThat(stored.damage().orElse("none")).contains(damage);
  }

  @Test
  void files_thatAreIntact_giveTheLastEntry() throws IOException {
    assertRead("value-5", "none");
    assertThat(new StoredState(group).position(true)).isEqualTo(new Position(true, 1, 5));
    assertThat(new StoredState(group.resolve("absent")).damage()).isEmpty();
  }

  @Test
  void log_thatIsDamaged_isReadUpToTheDamage() throws IOException {
    change(OPEN, text -> text.replace("value-5", "Xalue-5"));
    assertRead("value-4", OPEN);
    change(OPEN, text -> text.substring(0, text.indexOf("Xalue")));
    assertRead("value-4", OPEN);
    change(OPEN, text -> "\0".repeat(8) + text.substring(8));
    assertRead("value-3", OPEN);
  }

  @Test
  void log_withAGap_isNotReadBeyondIt() throws IOException {
    Files.delete(group.resolve(CLOSED));
    assertRead("", "lacks entries before entry 4");
  }

  @Test
  void snapshot_thatIsDamaged_givesWayToTheOneBefore() throws IOException {
    Files.writeString(group.resolve("sm/snapshot.1_4"), "damaged");
    assertRead("value-5", "snapshot.1_4");
    change("sm/snapshot.1_1", text -> text + "x");
    assertRead("", "snapshot.1_4");
  }

  @Test
  void metadata_thatIsDamaged_costsNoData() throws IOException {
    Files.writeString(group.resolve("current/raft-meta.conf"), "");
    assertRead("value-5", "raft-meta.conf");
    change("current/raft-meta", text -> text.replace("term", "germ"));
    assertRead("value-5", "raft-meta is damaged");
  }
}
