package io.mycelium.benchmarks.host;

import io.mycelium.api.Component;
import io.mycelium.benchmarks.measure.BenchOptions;
import io.mycelium.benchmarks.measure.Samples;
import io.mycelium.cli.startup.RunFailedException;
import io.mycelium.runtime.OwnCode;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/** Makes the jars of the measuring JVMs, runs those JVMs, and keeps their samples. */
final class ApplicationJvms {
  private static final long LIMIT_MINUTES = 30;

  /** Notices that there is no logging library, and of Felix's use of {@code Unsafe}. */
  private static final Pattern NOISE =
      Pattern.compile("SLF4J|NOTE: Picked up|WARNING: .*(sun.misc.Unsafe|org.apache.felix)");

  private final Path home;
  private final Path folder;
  private final PrintWriter progress;
  private final Path application;
  private final Map<String, List<Double>> samples = new HashMap<>();

  ApplicationJvms(Path home, Path folder, PrintWriter progress) throws IOException {
    this.home = home;
    this.folder = folder;
    this.progress = progress;
    this.application = jar("application.jar", entry -> !is(entry, EchoComponent.class));
  }

  /** The component, with its own copy of the contract. */
  Path componentJar() throws IOException {
    return jar("echo.jar", entry -> is(entry, EchoComponent.class) || is(entry, Echo.class));
  }

  /** The plug-in of PF4J and Felix, which shares the application's contract. */
  Path pluginJar() throws IOException {
    return jar("plugin.jar", entry -> is(entry, EchoComponent.class));
  }

  private static boolean is(String entry, Class<?> type) {
    return entry.equals(type.getName().replace('.', '/') + ".class");
  }

  /** A jar with some classes of the benchmarks. */
  private Path jar(String name, Predicate<String> wanted) throws IOException {
    Path jar = folder.resolve(name);
    try (ZipFile all = new ZipFile(jarOf(Echo.class).toFile());
        JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar), new Manifest())) {
      for (ZipEntry entry : Collections.list(all.entries())) {
        if (entry.getName().endsWith(".class") && wanted.test(entry.getName())) {
          out.putNextEntry(new ZipEntry(entry.getName()));
          try (InputStream in = all.getInputStream(entry)) {
            in.transferTo(out);
          }
        }
      }
    }
    return jar;
  }

  private Path jarOf(Class<?> type) throws IOException {
    return OwnCode.of(type, folder.resolve(type.getName() + ".jar"));
  }

  /** The jars that an application gets with its dependency on the host. */
  List<Path> hostJars() throws IOException {
    Path target = home.resolve("component-host/target");
    Path list = target.resolve("class-path.txt");
    if (!Files.exists(list)) {
      throw new RunFailedException(list + " is missing: build the project first");
    }
    List<Path> jars = new ArrayList<>();
    try (Stream<Path> files = Files.list(target)) {
      files
          .filter(
              file -> String.valueOf(file.getFileName()).matches("component-host-[\\d.]+\\.jar"))
          .max(Path::compareTo)
          .ifPresent(jars::add);
    }
    Stream.of(Files.readString(list).strip().split(File.pathSeparator, -1))
        .map(Path::of)
        .forEach(jars::add);
    return jars;
  }

  List<Path> felixJars() throws IOException {
    return List.of(jarOf(org.osgi.framework.Bundle.class));
  }

  List<Path> pf4jJars() throws IOException {
    return List.of(
        jarOf(org.pf4j.Plugin.class),
        jarOf(com.github.zafarkhaja.semver.Version.class),
        jarOf(org.slf4j.Logger.class));
  }

  /** Runs a JVM to its end, and adds its samples to those of a group. */
  void run(String group, List<Path> jars, Class<?> main, List<Object> arguments)
      throws IOException, InterruptedException {
    run(group, List.of(), jars, main, arguments);
  }

  /** The same with flags for the JVM. */
  void run(String group, List<String> flags, List<Path> jars, Class<?> main, List<Object> arguments)
      throws IOException, InterruptedException {
    String classPath =
        Stream.of(List.of(application), jars, List.of(jarOf(Component.class)))
            .flatMap(List::stream)
            .map(Path::toString)
            .collect(Collectors.joining(File.pathSeparator));
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    List<String> command = new ArrayList<>(List.of(java, "-cp", classPath, main.getName()));
    command.addAll(1, flags);
    arguments.forEach(argument -> command.add(argument.toString()));
    Path output = folder.resolve("output.txt");
    Process process =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      if (!process.waitFor(LIMIT_MINUTES, TimeUnit.MINUTES) || process.exitValue() != 0) {
        throw new RunFailedException(
            "%s has failed: %s".formatted(group, Files.readString(output)));
      }
    } finally {
      process.destroyForcibly();
    }
    Files.readAllLines(output).forEach(line -> read(group, line));
  }

  private void read(String group, String line) {
    if (line.startsWith(Application.SAMPLE)) {
      String[] words = line.split("\t", -1);
      samples
          .computeIfAbsent(group + "/" + words[1], _ -> new ArrayList<>())
          .add(Double.valueOf(words[2]));
    } else if (!NOISE.matcher(line).lookingAt()) {
      BenchOptions.say(progress, line);
    }
  }

  double median(String group, String quantity) {
    return Samples.of(samples.getOrDefault(group + "/" + quantity, List.of())).median();
  }
}
