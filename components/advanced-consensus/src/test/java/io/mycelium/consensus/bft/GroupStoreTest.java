package io.mycelium.consensus.bft;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.api.KeyValueStore;
import io.mycelium.kit.harness.ComponentHarness;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class GroupStoreTest {
  private static final String FIRST = "bft/main/epoch/1";

  @RegisterExtension
  final ComponentHarness harness = ComponentHarness.of(GroupSteps.class.getName());

  private void forgetDeletedKeys() {
    for (int i = 0; i <= KeyValueStore.MAX_KEYS; i++) {
      harness.store().set("filler/" + i, new byte[0]);
      long version = harness.store().get("filler/" + i).orElseThrow().version();
      var _ = harness.store().delete("filler/" + i, version);
    }
  }

  @Test
  void entries_inAStoreThatHasForgottenKeys_areReadFromTheLog_upToTheLargestSize() {
    String bytes = "" + KeyValueStore.MAX_VALUE_BYTES;
    forgetDeletedKeys();

    assertThat(harness.run("form", "1")).isEqualTo("epoch 1, first of 1");
    assertThat(harness.run("advance", "2")).isEqualTo("epoch 3, first of 1");
    assertThat(harness.run("large", bytes)).isEqualTo(bytes);
  }

  @Test
  void entries_thatAreRewrittenOrLeaveTheStore_countAsTheyWereFirst() {
    harness.run("form", "1");
    harness.run("advance", "1");
    Encoder others = new Encoder().small(1).list(SimulatedGroup.members(2, SimulatedGroup.DIGESTS));
    harness.store().set(FIRST, others.toBytes().array());
    assertThat(harness.run("read", "0")).isEqualTo("epoch 2, first of 1");

    harness.run("advance", "" + (GroupStore.STORED_EPOCHS + 8));
    forgetDeletedKeys();

    assertThat(harness.store().list("bft/main/epoch/")).hasSize(GroupStore.STORED_EPOCHS);
    assertThat(harness.store().get(FIRST)).isEmpty();
    assertThat(harness.run("form", "2"))
        .isEqualTo("epoch %d, first of 1".formatted(GroupStore.STORED_EPOCHS + 10));
  }
}
