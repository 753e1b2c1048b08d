package io.mycelium.machine.lease;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class WriteFenceTest {
  private final List<Integer> written = new ArrayList<>();
  private boolean current = true;

  @Test
  void pass_whileTheLeaseIsInDoubt_holdsWritesUntilItIsRenewed() {
    WriteFence fence = new WriteFence(() -> current);
    fence.pass(() -> written.add(1));
    current = false;
    fence.pass(() -> written.add(2));
    fence.pass(() -> written.add(3));
    fence.release();
    assertThat(written).containsExactly(1);

    current = true;
    fence.release();
    fence.release();

    assertThat(written).containsExactly(1, 2, 3);
  }
}
