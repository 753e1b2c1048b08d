package io.mycelium.machine.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.persistence.JournalLogin;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class JournalPasswordTest {
  private static final int STEPS = 4;

  @TempDir private Path folder;
  private String inTheStore = "first";

  /** A machine's connection file, and a store that has one password. */
  private final class Login implements JournalLogin {
    private String kept = "first";

    @Override
    public String password() {
      return kept;
    }

    @Override
    public void keep(String password) {
      kept = password;
    }

    @Override
    public boolean accepts(String password) {
      return password.equals(inTheStore);
    }

    @Override
    public void change(String next) {
      assertThat(kept).as("the password of the change").isEqualTo(inTheStore);
      inTheStore = next;
    }
  }

  private JournalPassword machine(String name) throws IOException {
    return new JournalPassword(Files.createDirectory(folder.resolve(name)), new Login());
  }

  @Test
  void replacement_killedAfterAnyStep_locksNobodyOut_andIsFinishedByARepetition()
      throws IOException {
    JournalPassword own = machine("own");
    JournalPassword other = machine("other");
    Runnable spread = () -> other.require(own.offer());
    for (int step = 1; step <= STEPS; step++) {
      AtomicInteger left = new AtomicInteger(step);
      Consumer<String> killed = _ -> assertThat(left.decrementAndGet()).isPositive();
      assertThatThrownBy(() -> own.replace(null, spread, killed))
          .isInstanceOf(AssertionError.class);
      assertThat(own.isUnfinished()).isTrue();
      List<String> copied = own.offer();
      assertThat(copied).contains(inTheStore);

      own.replace(null, spread, _ -> {});

      assertThat(inTheStore).isNotIn(copied);
      assertThat(List.of(own, other)).allMatch(each -> each.offer().equals(List.of(inTheStore)));
      assertThat(own.isUnfinished()).isFalse();
    }
  }

  @Test
  void password_thatTheOperatorHasSet_isTaken_andOverridesOnlyTheReplacedOne() throws IOException {
    JournalPassword own = machine("own");
    inTheStore = "by hand";

    own.replace("by hand", () -> {}, _ -> {});

    assertThat(own.inPlaceOf("first")).isEqualTo("by hand");
    assertThat(own.inPlaceOf("a later one")).isEqualTo("a later one");
  }

  @Test
  void change_thatTheStoreAppliesDuringTheNextAttempt_locksNobodyOut() throws IOException {
    JournalPassword own = machine("own");
    Consumer<String> killed = step -> assertThat(step).isEmpty();
    assertThatThrownBy(() -> own.replace(null, () -> {}, killed))
        .isInstanceOf(AssertionError.class);
    String late = own.offer().getFirst();
    assertThatThrownBy(() -> own.replace(null, () -> {}, killed))
        .isInstanceOf(AssertionError.class);
    inTheStore = late;

    own.replace(null, () -> {}, _ -> {});

    assertThat(own.offer()).containsExactly(inTheStore).doesNotContain(late);
  }
}
