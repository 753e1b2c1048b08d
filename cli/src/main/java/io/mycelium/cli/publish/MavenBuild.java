package io.mycelium.cli.publish;

import io.mycelium.cli.output.Refusals;
import io.mycelium.distribution.FileTree;
import io.mycelium.distribution.bundle.PreparedBundle;
import io.mycelium.distribution.ignore.PreparedFolder;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.operator.Ticker;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Runs Maven on one module, without its tests, and shows the warnings and errors. */
public final class MavenBuild {
  private static final Duration PROGRESS = Duration.ofSeconds(10);

  /** Blank lines, and the advice that Maven prints after every failure. */
  private static final Pattern NO_INFORMATION =
      Pattern.compile(
          "(\\[ERROR])?\\s*((-> )?\\[Help \\d].*|To see the full stack trace .*"
              + "|Re-run Maven using the -X switch .*|For more information about the errors .*)?");

  private static final Pattern KIT_MISSING =
      Pattern.compile("Could not find artifact io\\.mycelium:|io\\.mycelium:\\S+ was not found");

  private final Path module;
  private final List<String> arguments;
  private final Consumer<String> lines;
  private volatile @Nullable Process running;
  private volatile String remedy = "";

  /** A build that has not started. */
  public MavenBuild(Path module, List<String> arguments, Consumer<String> lines) {
    this.module = module;
    this.arguments = List.copyOf(arguments);
    this.lines = lines;
  }

  /** Returns the prepared bundle; a failure is thrown as a refusal. */
  public PreparedBundle run() {
    lines.accept("building " + module);
    Path bundle = module.resolve("target/bundle");
    try {
      // Maven keeps the copies of deleted resources, and the result of an earlier build.
      FileTree.delete(module.resolve("target/classes"));
      Files.deleteIfExists(bundle.resolve(PreparedBundle.DECLARATION));
      Process maven = start();
      int code =
          Ticker.during(status -> await(maven), text -> lines.accept("still building"), PROGRESS);
      if (code != 0) {
        throw new RefusedException(
            "the build failed (Maven's exit code is %d); nothing was published%s"
                .formatted(code, remedy));
      }
      if (Files.notExists(bundle.resolve(PreparedBundle.DECLARATION))) {
        throw new RefusedException(
            "the build did not write %s: add the goal 'bundle' of component-kit to pom.xml"
                .formatted(bundle));
      }
      Refusals.ifAny(PreparedFolder.refusal(bundle));
      return PreparedBundle.read(bundle);
    } catch (IOException e) {
      throw Refusals.cannotBe("built", module, e);
    }
  }

  /** Ends a running build. */
  public void cancel() {
    Process maven = running;
    if (maven != null) {
      maven.descendants().forEach(ProcessHandle::destroy);
      maven.destroy();
    }
  }

  private Process start() {
    Path wrapper = module.resolve("mvnw");
    List<String> command = new ArrayList<>();
    command.add(Files.isExecutable(wrapper) ? wrapper.toString() : "mvn");
    command.addAll(
        List.of(
            "--batch-mode",
            "-Dstyle.color=never",
            "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn",
            "-Dmaven.test.skip=true"));
    command.addAll(arguments);
    command.add("package");
    try {
      Process maven =
          new ProcessBuilder(command).directory(module.toFile()).redirectErrorStream(true).start();
      running = maven;
      maven.getOutputStream().close();
      return maven;
    } catch (IOException e) {
      throw new RefusedException(
          "'%s' can't be started (%s): install Maven 3.10 or later and put it on the PATH"
              .formatted(command.getFirst(), e.getMessage()),
          e);
    }
  }

  /** Maven finds the other modules of a project only in a build of the whole, or once installed. */
  private String siblingRemedy() {
    return Stream.iterate(module.getParent(), Objects::nonNull, Path::getParent)
        .filter(folder -> Files.exists(folder.resolve("pom.xml")))
        .reduce((_, outer) -> outer)
        .map(
            project ->
                ". If it needs other modules of its project, first run 'mvn -DskipTests -pl %s -am install' in %s"
                    .formatted(project.relativize(module), project))
        .orElse("");
  }

  private int await(Process maven) {
    try (BufferedReader output = maven.inputReader()) {
      for (String line = output.readLine(); line != null; line = output.readLine()) {
        // Maven ends its lines with color resets even in batch mode.
        String plain = line.replaceAll("\u001b\\[[0-9;]*m", "");
        if (KIT_MISSING.matcher(plain).find()) {
          remedy =
              ". Maven lacks Mycelium's own jars: run 'tar -xzf maven-repository-VERSION.tar.gz -C ~/.m2/repository --strip-components=2' with the archive of Mycelium's release, or that of './mycelium package'";
        } else if (remedy.isEmpty() && plain.contains("Could not resolve dependencies")) {
          remedy = siblingRemedy();
        }
        if (!NO_INFORMATION.matcher(plain).matches()) {
          lines.accept(plain);
        }
      }
    } catch (IOException e) {
      cancel();
      throw new RefusedException("Maven's output can't be read: " + RefusedException.reason(e), e);
    }
    return maven.onExit().join().exitValue();
  }
}
