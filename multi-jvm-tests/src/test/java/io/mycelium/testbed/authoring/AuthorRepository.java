package io.mycelium.testbed.authoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.testbed.support.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * A local repository of Maven as an author has it who has unpacked Mycelium's repository into it:
 * that of whoever runs the test, by links, and in it the artifacts that this build has packaged.
 *
 * @param folder where it is
 */
record AuthorRepository(Path folder) {
  static AuthorRepository create(Path folder, Path project) throws Exception {
    linkOtherGroups(folder);
    Shell.Ended packaged =
        new Shell(project, folder, folder)
            .run("scripts/package-repository '%s' --no-javadoc".formatted(folder));
    assertThat(packaged.code()).as(packaged.output()).isZero();
    return new AuthorRepository(folder);
  }

  /** Fills the folder with links to all that the user's repository has, except Mycelium's jars. */
  private static void linkOtherGroups(Path folder) throws IOException {
    // Surefire says where Maven has its repository.
    Path own =
        Path.of(
            System.getProperty(
                "localRepository", System.getProperty("user.home") + "/.m2/repository"));
    link(own, folder, "io");
    link(own.resolve("io"), folder.resolve("io"), "mycelium");
  }

  private static void link(Path from, Path to, String except) throws IOException {
    Files.createDirectories(to);
    try (Stream<Path> entries = Files.list(from)) {
      for (Path entry : entries.toList()) {
        String name = entry.getFileName().toString();
        if (!name.equals(except)) {
          Files.createSymbolicLink(to.resolve(name), entry);
        }
      }
    }
  }
}
