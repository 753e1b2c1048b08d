package io.mycelium.audit.proof;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.distribution.Digest;
import io.mycelium.distribution.MerkleTree;
import io.mycelium.persistence.JournalReader;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CheckpointSignerTest {
  private static H2Log h2;

  private Path node;
  private SignedLog log;

  @BeforeAll
  static void start(@TempDir Path directory) {
    h2 = new H2Log(directory);
  }

  @AfterAll
  static void stop() {
    h2.close();
  }

  @BeforeEach
  void write(@TempDir Path directory) {
    h2.clear();
    node = directory;
    log = new SignedLog(h2.store(), node);
    log.run("a");
    log.run("b");
  }

  @Test
  void checkpoint_signsTheDocumentedTree() throws IOException {
    log.signer().sign();

    List<byte[]> leaves =
        log.feed().stream()
            .map(row -> ByteBuffer.allocate(40).putLong(row.ordering()).put(row.digest()).array())
            .toList();
    assertThat(CheckpointFile.read(node).checkpoints())
        .extracting(Checkpoint::root)
        .containsExactly(MerkleTree.root(leaves));
  }

  @Test
  void round_readsOnlyNewEvents_andSignsNothingWhenIdle() throws IOException {
    AtomicInteger rows = new AtomicInteger();
    List<Long> signedAtForce = new ArrayList<>();
    JournalReader counting =
        (JournalReader)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {JournalReader.class},
                (_, method, arguments) -> {
                  Object read = method.invoke(h2.store().reader(), arguments);
                  if (method.getName().equals("awaitDurable")) {
                    signedAtForce.add(CheckpointFile.read(node).size());
                  } else {
                    rows.addAndGet(((List<?>) read).size());
                  }
                  return read;
                });
    CheckpointSigner signer = log.signerOf(counting);
    signer.sign();
    log.begin("c");
    rows.set(0);

    signer.sign();
    signer.sign();

    // The two new events, the last known one in each round, and again after the force.
    assertThat(rows).hasValue(5);
    assertThat(signedAtForce).containsExactly(0L, 6L);
    assertThat(CheckpointFile.read(node).checkpoints())
        .extracting(Checkpoint::size)
        .containsExactly(6L, 8L);
  }

  @Test
  void doubt_afterAChangeFurtherBack_raisesTheAlarm() throws IOException {
    log.signer().sign();
    log.rows("a").forEach(h2::delete);

    log.signer().doubt();
    log.signer().sign();

    assertThat(log.signer().checkpoints().alarm()).contains("event 1 of Task|a");
  }

  @Test
  void damagedFile_raisesTheAlarmAndIsKept() throws IOException {
    Files.writeString(node.resolve("checkpoints"), "junk");
    CheckpointSigner signer = log.restartedSigner();

    signer.sign();

    assertThat(signer.checkpoints().alarm()).contains("checkpoints is damaged");
    assertThat(node.resolve("checkpoints")).hasContent("junk");
    assertThat(String.valueOf(log.verify().fault())).contains("checkpoints is damaged");
  }

  @Test
  void verify_withoutCheckpoints_saysWhatItCannotProve() {
    Verdict verdict = log.verify();

    assertThat(verdict).returns(null, Verdict::fault).returns(6L, Verdict::unproven);
    assertThat(verdict.notes()).singleElement().asString().contains("can't show a cut tail");
  }

  @Test
  void file_atItsLimit_keepsTheFirstAndTheRecentCheckpoints() {
    CheckpointFile file = CheckpointFile.EMPTY;
    EventName last = new EventName(1, "e", 1);
    var signer = SignedLog.KEY.signer().node();
    Digest root = MerkleTree.EMPTY.root();
    for (long size = 1; size <= 5_000; size++) {
      var next = new Checkpoint(signer, size, root, last, Instant.EPOCH, Instant.EPOCH);
      file = file.plus(new CheckpointFile.Signed(next, new byte[0]), 0);
    }

    assertThat(file.checkpoints())
        .extracting(Checkpoint::size)
        .hasSize(NodeCheckpoints.MAX_KEPT)
        .startsWith(1L)
        .endsWith(4_998L, 4_999L, 5_000L)
        .anyMatch(size -> size > 1_000 && size < 4_000);
  }
}
