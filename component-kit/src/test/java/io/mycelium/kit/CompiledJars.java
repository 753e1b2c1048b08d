package io.mycelium.kit;

import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.jspecify.annotations.NullMarked;

/**
 * Compiles sources at test time against the JDK, the API and given jars, and packs them as jars.
 */
public final class CompiledJars {
  private CompiledJars() {}

  /** A jar with these classes, each path with its text; other files are copied. */
  public static Path jar(Path folder, String name, Map<String, String> sources, Path... libraries)
      throws IOException {
    Path home = Files.createDirectories(folder.resolve(name + ".src"));
    Path classes = Files.createDirectories(folder.resolve(name + ".classes"));
    List<Path> files = new ArrayList<>();
    for (Map.Entry<String, String> source : sources.entrySet()) {
      Path file = home.resolve(source.getKey());
      Files.createDirectories(file.resolveSibling(""));
      files.add(Files.writeString(file, source.getValue()));
    }
    compile(files, classes, sources.containsKey("module-info.java"), libraries);
    Path jar = folder.resolve(name + ".jar");
    try (OutputStream file = Files.newOutputStream(jar);
        JarOutputStream out = new JarOutputStream(file);
        Stream<Path> entries = Files.walk(classes)) {
      for (Path entry : entries.filter(Files::isRegularFile).sorted().toList()) {
        out.putNextEntry(new JarEntry(classes.relativize(entry).toString()));
        Files.copy(entry, out);
        out.closeEntry();
      }
    }
    return jar;
  }

  private static void compile(List<Path> files, Path classes, boolean named, Path... libraries)
      throws IOException {
    StringBuilder path = new StringBuilder(System.getProperty("jdk.module.path"));
    for (Path library : libraries) {
      path.append(File.pathSeparatorChar).append(library);
    }
    if (named) {
      path.append(File.pathSeparatorChar)
          .append(NullMarked.class.getProtectionDomain().getCodeSource().getLocation().getPath());
    }
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    StringWriter output = new StringWriter();
    try (StandardJavaFileManager manager = compiler.getStandardFileManager(null, null, null)) {
      List<String> options =
          List.of("-g", "-nowarn", "-d", classes.toString(), named ? "-p" : "-cp", path.toString());
      boolean compiled =
          compiler
              .getTask(
                  output, manager, null, options, null, manager.getJavaFileObjectsFromPaths(files))
              .call();
      if (!compiled) {
        throw new IllegalArgumentException(output.toString());
      }
    }
  }
}
