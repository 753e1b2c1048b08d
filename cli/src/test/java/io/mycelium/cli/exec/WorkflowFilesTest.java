package io.mycelium.cli.exec;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class WorkflowFilesTest {
  @Test
  void smallFiles_areSentAsCopies_andTheOthersOnlyByName(@TempDir Path work, @TempDir Path copies)
      throws IOException {
    for (String name :
        List.of(
            "Snakefile",
            "data/small",
            "own",
            "key.pfx",
            ".git/config",
            ".hidden/a",
            ".snakemake/log",
            "private",
            "old/x")) {
      Files.createDirectories(work.resolve(name).resolveSibling(""));
      Files.writeString(work.resolve(name), name);
    }
    Files.write(work.resolve("data/large"), new byte[(1 << 20) + 1]);
    Files.writeString(work.resolve(".myceliumignore"), "/private\n/old/\n");

    Inputs inputs = WorkflowFiles.of(new Places(work), work.resolve("own")::equals, copies);
    Files.writeString(work.resolve("Snakefile"), "edited");

    assertThat(inputs.files()).containsOnlyKeys("work/Snakefile", "work/data/small", "unsent");
    assertThat(inputs.files().get("work/Snakefile")).hasContent("Snakefile");
    assertThat(Files.readAllLines(copies.resolve("unsent")))
        .containsExactlyInAnyOrder(
            "0 data/",
            "1048577 data/large",
            "7 key.pfx",
            "0 .git",
            "0 .hidden/",
            "9 .hidden/a",
            "7 private");
  }
}
