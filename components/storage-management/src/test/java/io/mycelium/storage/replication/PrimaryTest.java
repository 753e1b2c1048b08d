package io.mycelium.storage.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.api.KeyValueStore;
import io.mycelium.api.NodeId;
import io.mycelium.api.Registration;
import io.mycelium.distribution.bundle.Entry;
import io.mycelium.storage.replication.Nbd.Request;
import io.mycelium.storage.volume.Claim;
import io.mycelium.storage.volume.Copies;
import io.mycelium.storage.volume.Label;
import io.mycelium.storage.volume.Records;
import io.mycelium.storage.volume.Source;
import io.mycelium.storage.volume.VolumeRecord;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class PrimaryTest {
  private static final NodeId HERE = new NodeId("1".repeat(64));
  private static final NodeId THERE = new NodeId("2".repeat(64));
  private static final VolumeRecord VOLUME =
      new VolumeRecord(
          "data",
          "id",
          8,
          Source.EMPTY,
          Instant.EPOCH,
          true,
          Copies.of(HERE, List.of(THERE)).withCurrent(THERE),
          Claim.NONE);
  private static final Label LABEL = new Label("id", 8, VOLUME.copies().history().last().id(), 6);

  /** It has no watch, so a primary learns of a change only by writing. */
  private static final class Store implements KeyValueStore {
    private final Map<String, Entry> entries = new HashMap<>();

    @Override
    public Optional<Entry> get(String key) {
      return Optional.ofNullable(entries.get(key));
    }

    @Override
    public WriteResult put(String key, byte[] value, long expectedVersion) {
      assertThat(expectedVersion).isEqualTo(get(key).map(Entry::version).orElse(0L));
      entries.put(key, new Entry(key, value, expectedVersion + 1, false));
      return new WriteResult.Written(expectedVersion + 1);
    }

    @Override
    public List<Entry> list(String prefix) {
      throw new UnsupportedOperationException();
    }

    @Override
    public WriteResult delete(String key, long expectedVersion) {
      throw new UnsupportedOperationException();
    }

    @Override
    public Registration watch(String prefix, Consumer<Entry> listener) {
      throw new UnsupportedOperationException();
    }
  }

  private final Store store = new Store();
  private final Records others = new Records(store, "");
  private final FakeCopy local = new FakeCopy(new byte[8 + Label.BYTES]);
  private final FakeCopy remote = new FakeCopy(new byte[8 + Label.BYTES]);
  private final Primary primary =
      new Primary(new Records(store, ""), VOLUME, local.link, local.link::execute, LABEL);

  PrimaryTest() throws Exception {
    var _ = others.change("data", _ -> Optional.of(VOLUME));
    assertThat(primary.join(THERE, remote.link, LABEL)).isTrue();
  }

  @AfterEach
  void close() {
    primary.close("the test is over");
  }

  private int write() throws Exception {
    return primary
        .execute(new Request(Nbd.WRITE, 0, 3, 1, ByteBuffer.wrap(new byte[] {7})))
        .error();
  }

  private Copies stored() {
    return others.load("data").orElseThrow().copies();
  }

  @Test
  void write_reachesBothCopies() throws Exception {
    assertThat(write()).isZero();
    assertThat(remote.content).isEqualTo(local.content).containsSequence(0, 7, 0);
    assertThat(stored()).isEqualTo(VOLUME.copies());
  }

  @Test
  void generation_isWritableFromAWriteUntilTheCleaning_andThenTheFloor() throws Exception {
    var _ = write();
    assertThat(remote.content).endsWith(LABEL.at(LABEL.branch(), 8).bytes().array());

    primary.clean();
    assertThat(remote.content).endsWith(LABEL.at(LABEL.branch(), 9).bytes().array());
    assertThat(primary.withFloor(stored()).history().floor()).isEqualTo(9);
  }

  @Test
  void write_thatACopyMisses_beginsABranch_whichABackupDoesNotCover() throws Exception {
    remote.link.close("its node is down");
    assertThat(stored().current()).contains(THERE);

    assertThat(write()).isZero();
    assertThat(local.content).endsWith(primary.label().bytes().array());
    assertThat(stored().history().covers(LABEL, 8)).isTrue();
    assertThat(stored().history().covers(LABEL.at(LABEL.branch(), 8), 99)).isFalse();
    assertThat(VOLUME.copies().history().covers(primary.label(), 99)).isFalse();
  }

  @Test
  void join_ofANewerCopy_handsOver() {
    Label newer = LABEL.at(7, 9);

    assertThatThrownBy(() -> primary.join(THERE, remote.link, newer)).hasMessageContaining("newer");
    assertThat(stored().primary()).isEqualTo(THERE);
    assertThat(primary.isOpen()).isFalse();
  }

  @Test
  void join_ofAnOlderCopy_makesItStale() {
    Label older = LABEL.at(LABEL.branch(), 0);

    assertThatThrownBy(() -> primary.join(THERE, remote.link, older)).hasMessageContaining("older");
    assertThat(stored().current()).containsExactly(HERE);
  }

  @Test
  void write_thatACopyMisses_isAcknowledgedOnlyWithThatCopyOutOfDate() throws Exception {
    remote.error = Nbd.ENOSPC;

    assertThat(write()).isZero();
    assertThat(stored().note()).contains("its disk is full");
    assertThatThrownBy(() -> primary.markCurrent(THERE, remote.link, ""))
        .isInstanceOf(IOException.class);
    assertThatThrownBy(() -> stored().servedBy(THERE)).hasMessageContaining("out of date");
  }

  @Test
  void write_afterATakeoverThatThePrimaryHasNotSeen_isNotAcknowledged() {
    var _ = others.update(VOLUME, it -> it.with(it.copies().servedBy(THERE)));
    remote.link.close("the new primary has ended the session");

    assertThatThrownBy(this::write).hasMessageContaining("another node has taken over");
    assertThat(stored().current()).contains(THERE);
  }

  @Test
  void write_onAFullLocalDisk_handsOver() {
    local.error = Nbd.ENOSPC;

    assertThatThrownBy(this::write).hasMessageContaining("its disk is full");
    assertThat(stored().primary()).isEqualTo(THERE);
    assertThat(stored().current()).containsExactly(THERE);
  }

  @Test
  void write_whenAllDisksAreFull_failsAndChangesNothing() throws Exception {
    local.error = Nbd.ENOSPC;
    remote.error = Nbd.ENOSPC;

    assertThat(write()).isEqualTo(Nbd.ENOSPC);
    assertThat(remote.link.isOpen()).as("the link, whose keeper must compare again").isFalse();
    assertThat(stored()).isEqualTo(VOLUME.copies());
  }
}
