package io.mycelium.runtime.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.api.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class LeasesTest {
  private static Lease lease(int task, int attempt, int generation) {
    return new Lease(
        new TaskId("t" + task),
        attempt,
        new NodeId("ab".repeat(32)),
        new ComponentId("c"),
        Version.parse("1.0.0"),
        generation,
        1,
        1);
  }

  @Test
  void leases_afterAnyChanges_agreeWithAPlainList() {
    SplittableRandom random = new SplittableRandom(44);
    List<Lease> plain = new ArrayList<>();
    Leases leases = Leases.of(plain);
    for (int step = 0; step < 500; step++) {
      Lease lease = lease(random.nextInt(6), random.nextInt(1, 3), random.nextInt(1, 3));
      if (random.nextInt(5) < 2) {
        plain.add(lease);
        leases = leases.with(lease);
      } else {
        plain.remove(lease);
        leases = leases.without(lease);
      }

      assertThat(leases).isEqualTo(plain).isEqualTo(Leases.of(plain));
      assertThat(leases.contains(lease)).isEqualTo(plain.contains(lease));
      assertThat(leases.ofTask(lease.task()))
          .isEqualTo(plain.stream().filter(is -> is.task().equals(lease.task())).toList());
      assertThat(leases.count(1))
          .isEqualTo(plain.stream().filter(is -> is.generation() == 1).count());
    }
  }
}
