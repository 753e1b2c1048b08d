package io.mycelium.cli.dev;

import io.mycelium.cli.bundle.IgnoreRules;
import io.mycelium.cli.bundle.ProgramFolder;
import io.mycelium.fleet.client.Polling;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitOption;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The inputs of a module's build at one moment. They are polled, which also works on network and
 * container mounts that send no change events.
 *
 * @param stamps the size, modification time and executable bit of each file
 */
record SourceFiles(Path module, Map<Path, String> stamps) {
  private static final long POLL_MS = 300;

  static SourceFiles read(Path module) {
    Map<Path, String> stamps = new HashMap<>();
    boolean isProgram = ProgramFolder.isAt(module);
    IgnoreRules rules = IgnoreRules.ofProgram(module.resolve("."));
    Path tests = module.resolve("src/test");
    var visitor =
        new SimpleFileVisitor<Path>() {
          @Override
          public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes) {
            boolean skipped = isProgram ? ignores(rules, folder, true) : folder.equals(tests);
            return skipped ? FileVisitResult.SKIP_SUBTREE : FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            if (isProgram
                ? !ignores(rules, file, false) || file.endsWith(IgnoreRules.FILE)
                : !IgnoreRules.isLeftOut(file)) {
              stamps.put(
                  file,
                  attributes.size()
                      + " "
                      + attributes.lastModifiedTime()
                      + " "
                      + Files.isExecutable(file));
            }
            return FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFileFailed(Path file, IOException absentOrUnreadable) {
            return FileVisitResult.CONTINUE;
          }
        };
    try {
      for (String input : isProgram ? List.of(".") : List.of("pom.xml", "src", ".mvn")) {
        Files.walkFileTree(
            module.resolve(input),
            isProgram ? Set.of() : Set.of(FileVisitOption.FOLLOW_LINKS),
            Integer.MAX_VALUE,
            visitor);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return new SourceFiles(module, Map.copyOf(stamps));
  }

  private static boolean ignores(IgnoreRules rules, Path file, boolean isFolder) {
    try {
      return rules.ignores(file, isFolder);
    } catch (IOException unreadable) {
      // The build reports the unreadable ignore file.
      return false;
    }
  }

  boolean changed() {
    return !equals(read(module));
  }

  /** Returns once the files have changed and then stayed the same for one poll. */
  void awaitChange() {
    SourceFiles before = this;
    while (true) {
      Polling.pause(Duration.ofMillis(POLL_MS));
      SourceFiles now = read(module);
      if (now.equals(before) && !now.equals(this)) {
        return;
      }
      before = now;
    }
  }
}
