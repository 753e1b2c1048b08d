package io.mycelium.node.erasure;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.event.EventCodec;
import io.mycelium.actors.keyvalue.KeyValueEvent;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.audit.erasure.Erasure;
import io.mycelium.audit.proof.H2Log;
import io.mycelium.audit.proof.SignedLog;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.file.FileStoreException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ErasureFollowerTest {
  private static final NodeId WORKER = new NodeId("1".repeat(64));

  private final List<String> erased = new ArrayList<>();
  private Instant now = Instant.EPOCH;
  private String refused = "first";

  @Test
  void refusedHandover_holdsUpNoLaterEntry_andIsRepeatedAlsoAfterAStart(
      @TempDir Path journal, @TempDir Path node) {
    try (H2Log h2 = new H2Log(journal)) {
      SignedLog log = new SignedLog(h2.store(), node);
      List.of("first", "second", "first").forEach(task -> append(log, task));

      follower(h2, node).run();
      assertThat(erased).containsExactly("second");

      ErasureFollower restarted = follower(h2, node);
      restarted.run();
      erased.clear();
      refused = "";
      restarted.run();
      assertThat(erased).isEmpty();
      now = now.plus(ErasureFollower.RETRY_AFTER);
      restarted.run();
      follower(h2, node).run();
      assertThat(erased).containsExactly("first");
    }
  }

  private static void append(SignedLog log, String task) {
    Erasure entry = new Erasure(new TaskId(task), true, 1, List.of(WORKER), List.of(), 0);
    byte[] json = entry.json().getBytes(StandardCharsets.UTF_8);
    log.write(
        Erasure.ENTITY,
        EventCodec.of(KeyValueEvent.class),
        List.of(new KeyValueEvent.Put(Erasure.KEY, json, 1)));
  }

  private ErasureFollower follower(H2Log h2, Path node) {
    return new ErasureFollower(
        h2.store().reader(),
        node.resolve("applied"),
        new ErasureFollower.Nodes(
            _ -> List.of(),
            (_, _) -> Optional.of(List.of(Digest.of(new byte[1]))),
            Set::of,
            () -> Set.of(WORKER)),
        (entry, _) -> {
          if (entry.task().value().equals(refused)) {
            throw new FileStoreException(FileStoreException.Reason.UNAVAILABLE, "a silent node");
          }
          erased.add(entry.task().value());
        },
        () -> now);
  }
}
