package io.mycelium.benchmarks.program;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.cli.bundle.ProgramFolder;
import io.mycelium.cli.startup.RunFailedException;
import io.mycelium.distribution.FileTree;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.zip.GZIPInputStream;

/**
 * The work of {@link FilesBench}: text files in {@code in}, to be compressed into {@code out}.
 *
 * @param isMixed whether every fiftieth item sleeps for 5 s, and each other one for 10 ms
 */
record GzipWork(Path folder, int files, boolean isMixed) {
  static final String COMPONENT = "bench-gzip";
  private static final int FILE_BYTES = 4096;

  /** Writes the inputs, which all differ, and the folder of the program. */
  void write() throws IOException {
    Path in = Files.createDirectory(folder.resolve("in"));
    SplittableRandom random = new SplittableRandom(files);
    for (int file = 0; file < files; file++) {
      StringBuilder text = new StringBuilder();
      while (text.length() < FILE_BYTES) {
        text.append("sample ").append(random.nextInt(100_000)).append('\n');
      }
      Files.writeString(in.resolve(Integer.toString(file)), text);
    }
    Files.writeString(
        Files.createDirectory(program()).resolve(ProgramFolder.FILE),
        "component: %s\noperations:\n  main: {command: [sh, main.sh]}\n".formatted(COMPONENT));
    Files.writeString(
        program().resolve("main.sh"),
        sleep("$(echo \"$MYCELIUM_INPUTS\"/*)")
            + "gzip -c \"$MYCELIUM_INPUTS\"/* >\"$MYCELIUM_OUTPUTS/out.gz\"\n");
  }

  /** The commands that come before the compression of this file. */
  private String sleep(String file) {
    return isMixed ? "case %s in *[05]0) sleep 5 ;; *) sleep 0.01 ;; esac; ".formatted(file) : "";
  }

  Path program() {
    return folder.resolve(COMPONENT);
  }

  /** The seconds that GNU parallel takes. */
  double parallel() throws IOException, InterruptedException {
    return baseline(
        "parallel -j$(nproc) --joblog log '%sgzip -c in/{} >out/{}.gz'".formatted(sleep("{}")));
  }

  /** The seconds that xargs takes. */
  double xargs() throws IOException, InterruptedException {
    return baseline(
        "xargs -P$(nproc) -I{} sh -c '%sgzip -c in/{} >out/{}.gz'".formatted(sleep("{}")));
  }

  private double baseline(String command) throws IOException, InterruptedException {
    Files.createDirectory(folder.resolve("out"));
    ProcessBuilder shell = new ProcessBuilder("sh", "-c", "ls in | " + command);
    shell.environment().put("HOME", folder.toString());
    long begun = System.nanoTime();
    Process process = shell.directory(folder.toFile()).redirectErrorStream(true).start();
    String said = new String(process.getInputStream().readAllBytes(), UTF_8);
    if (process.waitFor() != 0) {
      throw new RunFailedException(
          "a baseline failed; install GNU parallel, xargs and gzip: "
              + said.lines().findFirst().orElse(command));
    }
    double seconds = (System.nanoTime() - begun) / 1e9;
    checkAndDelete(".gz");
    return seconds;
  }

  /** Compares each output, named as its input with this suffix, and deletes them all. */
  void checkAndDelete(String suffix) throws IOException {
    for (int file = 0; file < files; file++) {
      Path output = folder.resolve("out/" + file + suffix);
      try (InputStream in = new GZIPInputStream(Files.newInputStream(output))) {
        if (!Arrays.equals(in.readAllBytes(), Files.readAllBytes(folder.resolve("in/" + file)))) {
          throw new RunFailedException(output + " does not hold its input");
        }
      }
    }
    FileTree.delete(folder.resolve("out"));
  }
}
