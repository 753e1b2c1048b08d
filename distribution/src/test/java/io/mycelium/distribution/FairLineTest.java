package io.mycelium.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FairLineTest {
  private final FairLine<String> line = new FairLine<>();

  private String take() {
    String item = line.next(1, 0, _ -> 0).getFirst();
    line.take(item);
    return item;
  }

  @Test
  void order_isByPriorityAndAge_notByArrival() {
    line.add("low", -1, Lane.NONE, 1);
    line.add("young", 0, Lane.NONE, 3);
    line.add("old", 0, Lane.NONE, 2);
    line.add("high", 1, Lane.NONE, 4);

    assertThat(line.next(9, 0, _ -> 0)).containsExactly("high", "old", "young", "low");
    assertThat(line.next(9, 11, String::length))
        .as("no small item passes a large one")
        .containsExactly("high", "old");
  }

  @Test
  void oldest_underAStreamOfUrgentItems_hasEveryFifthTurn() {
    line.add("a", -100, Lane.NONE, 0);
    line.add("b", -100, Lane.NONE, 0);
    List<String> turns = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      line.add("" + i, 100, Lane.NONE, 1);
      turns.add(take());
    }
    assertThat(String.join("", turns)).isEqualTo("0123a4567b");
  }

  @Test
  void next_predictsTheSingleTurns() {
    SplittableRandom random = new SplittableRandom(45);
    for (int i = 0; i < 500; i++) {
      line.add(
          "" + i,
          random.nextInt(-3, 4),
          new Lane("s" + random.nextInt(4), "j" + random.nextInt(4)),
          random.nextInt(100));
    }
    List<String> predicted = line.next(999, 0, _ -> 0);
    assertThat(Stream.generate(this::take).limit(500).toList()).isEqualTo(predicted);
  }

  @Test
  void next_ofEqualPriorities_looksUpNoItem() {
    record Counted(int number, AtomicInteger lookUps) {
      @Override
      public int hashCode() {
        lookUps.incrementAndGet();
        return number;
      }
    }
    AtomicInteger lookUps = new AtomicInteger();
    FairLine<Counted> plain = new FairLine<>();
    for (int i = 0; i < 10; i++) {
      plain.add(new Counted(i, lookUps), 0, Lane.NONE, -i);
    }
    lookUps.set(0);

    assertThat(plain.next(3).map(Counted::number)).containsExactly(9, 8, 7);
    assertThat(lookUps).hasValue(0);
  }

  @Test
  void equalPriorities_takeTurnsBySubmitter_andThenByJob() {
    for (String item : List.of("ax1", "ax2", "ax3", "ay1", "az1", "bx1", "bx2")) {
      line.add(item, 0, new Lane(item.substring(0, 1), item.substring(1, 2)), 0);
    }
    List<String> turns = List.of("ax1", "bx1", "ay1", "bx2", "az1", "ax2", "ax3");

    assertThat(line.next(9)).isEqualTo(turns);
    assertThat(Stream.generate(this::take).limit(7)).isEqualTo(turns);
  }

  @Test
  void skippedItem_doesNotUseTheTurnOfItsSubmitter() {
    List.of("large", "a").forEach(item -> line.add(item, 0, Lane.NONE, 0));
    List.of("x", "y").forEach(item -> line.add(item, 0, new Lane("bob", ""), 1));
    assertThat(line.next(9, 2, String::length, _ -> true)).containsExactly("a", "x");
  }

  @Test
  void turnsOfALowPriority_areSharedToo() {
    List.of("a", "b").forEach(item -> line.add(item, -1, Lane.NONE, 0));
    line.add("x", -1, new Lane("bob", ""), 1);
    for (int i = 0; i < 9; i++) {
      line.add("" + i, 0, Lane.NONE, 2);
    }

    assertThat(String.join("", line.next(99).toList())).isEqualTo("0123a4567x8b");
  }
}
