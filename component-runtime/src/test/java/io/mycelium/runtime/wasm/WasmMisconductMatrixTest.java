package io.mycelium.runtime.wasm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mycelium.runtime.LoadException;
import io.mycelium.runtime.LoadedSlot;
import io.mycelium.runtime.NeighbourCalls;
import io.mycelium.runtime.RunningTask;
import io.mycelium.runtime.UnloadOutcome;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * What a module does wrong at its start and while it runs, beside a neighbour that is called all
 * the time. A module is not told to stop.
 */
@Tag("slow")
class WasmMisconductMatrixTest {
  /** A count in a local variable that the function has for itself. */
  private static final int[] ONE_NUMBER = {1, 1, 0x7f};

  private static final int[] NO_RESULT = {0x42, 0};

  @TempDir private Path directory;

  @SuppressWarnings("NullAway.Init")
  private WasmFixture fixture;

  @BeforeEach
  void open() {
    fixture = new WasmFixture(directory);
  }

  @AfterEach
  void close() {
    fixture.close();
  }

  private static int[] code(String what, int local) {
    return switch (what) {
      case "throws" -> new int[] {0x00};
      case "hangs" -> new int[] {0x03, 0x40, 0x0c, 0, 0x0b};
      // Until it gets no page more.
      case "allocates" -> new int[] {0x03, 0x40, 0x41, 1, 0x40, 0, 0x41, 0x7f, 0x47, 0x0d, 0, 0x0b};
      // 100,000 lines.
      case "floods" ->
          new int[] {
            0x03, 0x40, 0x41, 1, 0x41, 0, 0x41, 1, 0x10, 0, //
            0x20, local, 0x41, 1, 0x6a, 0x22, local, 0x41, 0xa0, 0x8d, 6, 0x48, 0x0d, 0, 0x0b
          };
      default -> throw new IllegalArgumentException(what);
    };
  }

  private static TestModule module(String what, String phase) {
    TestModule module =
        phase.equals("start")
            ? TestModule.running(NO_RESULT).function(">", "_initialize", ONE_NUMBER, code(what, 0))
            : TestModule.running(
                IntStream.concat(Arrays.stream(code(what, 0)), Arrays.stream(NO_RESULT)).toArray());
    return module.imported("mycelium", "log", "iii>").memory(0, 1);
  }

  @ParameterizedTest(name = "{0} at {1}")
  @CsvSource({
    "throws, start, refused",
    "throws, run, failed",
    "hangs, start, refused",
    "hangs, run, endless",
    "allocates, start, works",
    "allocates, run, works",
    "floods, start, works",
    "floods, run, works"
  })
  void misconduct_isContained_andTheNeighbourWorks(String what, String phase, String then)
      throws Exception {
    LoadedSlot neighbour = fixture.load(TestModule.running(NO_RESULT).memory(0, 1));
    new NeighbourCalls(() -> fixture.run(neighbour).isEmpty() ? "in" : "no answer")
        .succeedDuring(() -> misbehave(module(what, phase), then));
    assertThat(WasmFixture.unload(neighbour)).isInstanceOf(UnloadOutcome.Unloaded.class);
    assertThat(fixture.runtime.leaked()).isEmpty();
  }

  private void misbehave(TestModule module, String then) throws Exception {
    LoadedSlot slot = load(module);
    assertThat(slot == null).isEqualTo(then.equals("refused"));
    if (slot == null) {
      return;
    }
    RunningTask task = fixture.start(slot, "go", "in");
    if (then.equals("endless")) {
      await().until(() -> WasmFixture.heap(slot) >= WasmLimits.PAGE_BYTES);
      assertThat(task.outcome()).isNotDone();
    } else {
      String ended = WasmFixture.text(WasmFixture.await(task.outcome()));
      assertThat(ended.startsWith("failed: the module has trapped"))
          .as(ended)
          .isEqualTo(then.equals("failed"));
      assertThat(ended.isEmpty()).as(ended).isEqualTo(then.equals("works"));
    }
    assertThat(WasmFixture.unload(slot)).isInstanceOf(UnloadOutcome.Unloaded.class);
    assertThat(task.outcome()).isDone();
  }

  private @Nullable LoadedSlot load(TestModule module) throws Exception {
    try {
      return fixture.load(module);
    } catch (LoadException refused) {
      return null;
    }
  }
}
