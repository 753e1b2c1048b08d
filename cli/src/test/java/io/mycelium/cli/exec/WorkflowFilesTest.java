package io.mycelium.cli.exec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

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
            "old/deep/x")) {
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
            "7 private",
            "0 old/",
            "0 old/deep/",
            "10 old/deep/x");
  }

  @Test
  void manyHiddenFiles_areRefused_unlessTheirFolderIsLeftOut(
      @TempDir Path work, @TempDir Path copies) throws IOException {
    Path tool = Files.createDirectory(work.resolve(".venv"));
    for (int number = 0; number <= 2_000; number++) {
      Files.createFile(tool.resolve("file" + number));
    }

    assertThatThrownBy(() -> WorkflowFiles.of(new Places(work), _ -> false, copies))
        .hasMessageContainingAll("more than 2000 hidden files", ".venv/", "--without DIR");
    assertThat(WorkflowFiles.of(new Places(work), tool::equals, copies).files()).isEmpty();

    JobRecords.in(work).noteUndeclared(tool.resolve("file0"));
    assertThat(WorkflowFiles.of(new Places(work), _ -> false, copies).files())
        .as("a job's own files do not count")
        .containsKey("work/.venv/file0");
  }
}
