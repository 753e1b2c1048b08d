package io.mycelium.actors.step;

import static io.mycelium.actors.registry.Published.HELLO;
import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.actors.registry.Published;
import io.mycelium.actors.task.TaskEvent;
import io.mycelium.actors.task.TaskState;
import io.mycelium.actors.task.Tasks;
import io.mycelium.api.TaskId;
import io.mycelium.api.Version;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.bundle.Declaration;
import io.mycelium.distribution.bundle.OperationSpec;
import io.mycelium.distribution.bundle.Program;
import io.mycelium.distribution.bundle.SandboxSpec;
import io.mycelium.runtime.lifecycle.Lease;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RecipeTest {
  private static final Digest ZERO = Digest.of(new byte[0]);
  private static final List<String> SH = List.of("sh");
  private static final OperationSpec.Sources SOURCES =
      new OperationSpec.Sources(List.of("a"), ZERO);
  private static final OperationSpec OWN = new OperationSpec(SOURCES, 0, false, List.of());

  private final Published fleet;
  private int patch;

  RecipeTest(@TempDir Path folder) {
    fleet = new Published(folder);
  }

  private static Program program(List<String> command, OperationSpec spec) {
    return new Program(
        Map.of("main", new Program.Operation(command, null, spec)),
        Map.of(),
        false,
        Set.of(),
        Map.of());
  }

  private Recipe publish(Program program, String content) {
    Version version = Version.parse("1.0." + patch++);
    Map<String, String> operations = new TreeMap<>();
    program.operations().keySet().forEach(name -> operations.put(name, ""));
    fleet.publish(Declaration.ofProgram(HELLO, version, "any", 0, operations, program), content);
    Digest digest =
        Recipe.contentOf(List.of(fleet.log().release(HELLO, version).orElseThrow()), HELLO, "main");
    return new Recipe(HELLO, version, digest, ZERO, List.of(), false);
  }

  private Digest key(Program program, String content) {
    return publish(program, content).key(Tasks.work("main"), "");
  }

  private Digest key(OperationSpec spec) {
    return key(program(SH, spec), "one");
  }

  @Test
  void key_withoutTheNewFields_isThatOfVersion030() {
    assertThat(key(OperationSpec.NONE).hex())
        .isEqualTo("7511d37c17880f569d3484cae986b2b2bb45d196495a89a876e45544c666e150");
  }

  @Test
  void key_withSources_ignoresOtherFilesOperationsAndMemory() {
    var larger =
        new Program.Operation(SH, null, new OperationSpec(SOURCES, 1 << 30, false, List.of()));
    Map<String, Program.Operation> two = Map.of("main", larger, "other", new Program.Operation(SH));

    assertThat(key(new Program(two, Map.of(), false, Set.of("a.jar"), Map.of()), "edited"))
        .isEqualTo(key(OWN));
  }

  @Test
  void key_differsWithAllThatTheOperationCanNotice() {
    Map<String, Program.Operation> main = program(SH, OWN).operations();
    var edited = new OperationSpec.Sources(List.of("a"), Digest.of(new byte[1]));
    Stream<Digest> inImages =
        Stream.of(
                new SandboxSpec("nobody", Map.of(), List.of(), List.of(), null),
                new SandboxSpec("", Map.of("main", "/app"), List.of(), List.of(), null))
            .map(
                is ->
                    key(new Program(main, Map.of(), false, Set.of(), Map.of(), false, is), "one"));
    Stream<Digest> others =
        Stream.of(
            key(OWN),
            key(new OperationSpec(edited, 0, false, List.of())),
            key(new OperationSpec(SOURCES, 0, true, List.of())),
            key(new OperationSpec(SOURCES, 0, false, List.of("*"))),
            key(program(List.of("bash"), OWN), "one"),
            key(new Program(main, Map.of("A", "1"), false, Set.of(), Map.of()), "one"),
            key(new Program(main, Map.of(), true, Set.of(), Map.of()), "one"),
            key(OperationSpec.NONE),
            key(new OperationSpec(null, 0, false, List.of("*"))),
            key(new OperationSpec(null, 0, true, List.of())),
            key(program(SH, new OperationSpec(null, 0, true, List.of())), "edited"));

    assertThat(Stream.concat(inImages, others)).doesNotHaveDuplicates();
  }

  @Test
  void result_isReusedAfterAnEditElsewhere_untilItsOwnReleaseIsWithdrawn() {
    Recipe first = publish(program(SH, OWN), "one");
    Recipe second = publish(program(SH, OWN), "two");
    StoredTask task = task(first, true);

    assertThat(objection(task, second)).isEmpty();
    assertThat(objection(task, publish(program(List.of("bash"), OWN), "two"))).isPresent();
    fleet.yank("1.0.0");
    assertThat(objection(task, second).orElseThrow()).contains("@1.0.0, which is withdrawn");
  }

  @Test
  void task_thatWaitsForMoreMemory_holdsUpNoEqualWork() {
    Recipe huge = publish(program(SH, new OperationSpec(SOURCES, 1L << 50, false, List.of())), "a");
    Recipe small = publish(program(SH, new OperationSpec(SOURCES, 1 << 20, false, List.of())), "b");

    assertThat(objection(task(huge, false), huge)).isEmpty();
    assertThat(objection(task(huge, false), small))
        .contains("the earlier task waits for more memory");
    assertThat(objection(task(huge, true), small)).isEmpty();
  }

  private Optional<String> objection(StoredTask task, Recipe recipe) {
    return ReuseDecisions.objection(
        task,
        recipe,
        false,
        new RanReleases(fleet.log()),
        new TreeMap<>(Map.of(Long.MIN_VALUE, ZERO)));
  }

  private static StoredTask task(Recipe recipe, boolean succeeded) {
    TaskId id = TaskOrigin.Step.idOf(ZERO, 1);
    Cause cause = new Cause("ada", TaskOrigin.Step.COMMAND, null, "trace");
    var first = new TaskEvent.Submitted(id, recipe.task(Tasks.work("main")), ZERO, cause);
    List<Lease> leases = List.of(new Lease(id, 1, Tasks.node(1), HELLO, recipe.version(), 1, 1, 1));
    TaskState state = new TaskState.Absent().after(first);
    if (succeeded) {
      state =
          state
              .after(new TaskEvent.Placed(1, Tasks.node(1), 1, List.of()))
              .after(new TaskEvent.Running(1, leases))
              .after(new TaskEvent.Succeeded(1, new byte[0]));
    }
    return new StoredTask((TaskState.Known) state, first, leases, 0, 0, null);
  }
}
