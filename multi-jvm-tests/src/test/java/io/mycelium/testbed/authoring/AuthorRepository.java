package io.mycelium.testbed.authoring;

import io.mycelium.fleet.operator.ProgramVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A local repository of Maven as an author has it after {@code mvn install} in this project: that
 * of whoever runs the test, by links, and in it the artifacts that this build has packaged.
 *
 * @param folder where it is
 */
record AuthorRepository(Path folder) {
  private static final String GROUP = "mycelium";
  private static final Pattern OWN_VERSION =
      Pattern.compile("</parent>\\s*<artifactId>[^<]+</artifactId>\\s*<version>([^<]+)");
  private static final List<String> MODULES =
      List.of("component-api", "distribution", "component-runtime", "component-kit");

  static AuthorRepository create(Path folder, Path project) throws IOException {
    // Surefire says where Maven has its repository.
    Path own =
        Path.of(
            System.getProperty(
                "localRepository", System.getProperty("user.home") + "/.m2/repository"));
    link(own, folder, "io");
    link(own.resolve("io"), folder.resolve("io"), GROUP);
    AuthorRepository repository = new AuthorRepository(folder);
    String program = ProgramVersion.CURRENT.toString();
    repository.add("mycelium", program, "pom", project.resolve("pom.xml"));
    for (String module : MODULES) {
      Path home = project.resolve(module);
      Matcher declared = OWN_VERSION.matcher(Files.readString(home.resolve("pom.xml")));
      String version = declared.find() ? declared.group(1) : program;
      repository.add(module, version, "pom", home.resolve("pom.xml"));
      repository.add(
          module, version, "jar", home.resolve("target/%s-%s.jar".formatted(module, version)));
    }
    return repository;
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

  private void add(String artifact, String version, String type, Path file) throws IOException {
    Path target = folder.resolve("io").resolve(GROUP).resolve(artifact).resolve(version);
    Files.createDirectories(target);
    Files.copy(file, target.resolve("%s-%s.%s".formatted(artifact, version, type)));
  }
}
