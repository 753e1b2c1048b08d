package io.mycelium.runtime.confinement;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ProcessTreeTest {
  private static final int LOOKS = 100;

  @ParameterizedTest
  @ValueSource(strings = {"exec sh \"$0\"", "sh \"$0\" &"})
  void living_findsAMarkedProcess_thatKeepsReplacingItself(String replace, @TempDir Path folder)
      throws IOException {
    Path script = Files.writeString(folder.resolve("again.sh"), replace);
    ProcessBuilder builder = new ProcessBuilder("sh", script.toString());
    builder.environment().put(ProcessTree.VARIABLE, folder + ";");
    builder.redirectError(ProcessBuilder.Redirect.DISCARD).start();
    ProcessTree tree = ProcessTree.of(folder + ";");

    long misses =
        IntStream.range(0, LOOKS).filter(_ -> tree.living(Optional.empty()).isEmpty()).count();
    Files.delete(script);

    assertThat(misses).isZero();
    await().until(() -> tree.living(Optional.empty()).isEmpty());
  }
}
