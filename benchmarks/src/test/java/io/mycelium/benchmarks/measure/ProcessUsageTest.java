package io.mycelium.benchmarks.measure;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("bench")
final class ProcessUsageTest {
  @Test
  void mean_ofThisProcess_countsItsWritesMemoryAndCompiler(@TempDir Path temp) throws Exception {
    long self = ProcessHandle.current().pid();
    ProcessUsage before = ProcessUsage.mean(List.of(self));
    Files.write(temp.resolve("file"), new byte[4_000_000]);
    ProcessUsage after = ProcessUsage.mean(List.of(self, self));

    assertThat(after.writtenBytes() - before.writtenBytes()).isBetween(4e6, 5e6);
    assertThat(after.proportionalBytes()).isGreaterThan(4e6);
    assertThat(after.residentBytes()).isGreaterThan(4e6);
    assertThat(after.compilerSeconds()).isPositive().isLessThan(after.processorSeconds());
  }
}
