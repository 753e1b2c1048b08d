package io.mycelium.runtime.exec;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the file that a command starts, and explains why it can't be started.
 *
 * @param component the folder of the component's files on the node
 * @param path the program's {@code PATH}
 * @param sandbox limits which of the node's files can be used; null for none
 */
record Executables(Path component, String path, Sandbox.@Nullable Working sandbox) {
  /** The kernel reads no more of a script's first line. */
  private static final int MAX_FIRST_LINE_BYTES = 256;

  private static final Pattern COLON = Pattern.compile(":");
  private static final Pattern INTERPRETER = Pattern.compile("#![ \t]*(\\S+)[ \t]*(\\S*)");
  private static final Pattern PLAIN_NAME = Pattern.compile("\\w[\\w.+-]*");
  private static final String BOM = "\u00ef\u00bb\u00bf";

  /** The executable files of this name in the absolute folders of a search path. */
  static Stream<Path> onPath(String name, String path) {
    return COLON
        .splitAsStream(path)
        .filter(folder -> folder.startsWith("/"))
        .map(folder -> new File(folder, name))
        .filter(file -> file.isFile() && file.canExecute())
        .map(File::toPath);
  }

  /**
   * The word to execute for the first word of a command. It has a slash, so that nothing looks it
   * up again. A bare name is the component's file if there is one.
   */
  String resolve(String word) throws AttemptException, IOException {
    boolean own = !word.contains("/") && Files.isRegularFile(component.resolve(word));
    String found = own ? "./" + word : word.contains("/") ? word : lookUp(word, "'" + word + "'");
    // A component's file may be named by its path in the sandbox.
    Path inside = ProgramFolders.SANDBOXED.component();
    Path named = Path.of(found);
    Path file = component.resolve(named.startsWith(inside) ? inside.relativize(named) : named);
    if (sandbox != null && file.startsWith(inside.resolveSibling(""))) {
      return found;
    }
    require(file, "'" + word + "'");
    if (Files.isReadable(file)) {
      requireInterpreter(file, word);
    }
    return found.startsWith("-") ? "./" + found : found;
  }

  private String lookUp(String name, String what) throws AttemptException, IOException {
    for (String folder : COLON.splitAsStream(path).toList()) {
      Path file = component.resolve(folder).resolve(name);
      if (Files.isRegularFile(file) && Files.isExecutable(file) && isVisible(file)) {
        return (folder.isEmpty() ? "." : folder) + "/" + name;
      }
    }
    throw AttemptException.notStarted(
        ("%s is not on the node's PATH for programs (%s): install it there, or add its folder to"
                + " mycelium.programs.path and visible-paths")
            .formatted(what, path));
  }

  private void require(Path file, String what) throws AttemptException, IOException {
    if (!Files.isRegularFile(file)) {
      throw AttemptException.notStarted(
          "%s does not exist on the node: install it, or correct the path".formatted(what));
    }
    if (!Files.isExecutable(file)) {
      throw AttemptException.notStarted(
          ("%s is not executable: run chmod +x on it, or put its interpreter first in the command;"
                  + " a file system mounted with noexec has the same effect")
              .formatted(what));
    }
    if (!isVisible(file)) {
      throw AttemptException.notStarted(
          "%s is outside the sandbox: add the folder of %s to mycelium.programs.visible-paths"
              .formatted(what, file.toRealPath()));
    }
  }

  private boolean isVisible(Path file) throws IOException {
    return sandbox == null || file.startsWith(component) || sandbox.shows(file);
  }

  private void requireInterpreter(Path file, String word) throws AttemptException, IOException {
    String line;
    try (InputStream in = Files.newInputStream(file)) {
      line =
          new String(in.readNBytes(MAX_FIRST_LINE_BYTES), StandardCharsets.ISO_8859_1)
              .split("\n", 2)[0];
    }
    if (line.startsWith(BOM + "#!") || (line.startsWith("#!") && line.endsWith("\r"))) {
      throw AttemptException.notStarted(
          "'%s' has %s in its first line, which the system can't start: convert it with dos2unix"
              .formatted(word, line.startsWith(BOM) ? "a byte order mark" : "a CRLF line end"));
    }
    Matcher first = INTERPRETER.matcher(line);
    if (first.lookingAt() && first.group(1).chars().allMatch(c -> c > 0 && c < 128)) {
      String what = "the interpreter '%s' of '%s'";
      require(component.resolve(first.group(1)), what.formatted(first.group(1), word));
      if (first.group(1).endsWith("/env") && PLAIN_NAME.matcher(first.group(2)).matches()) {
        var _ = lookUp(first.group(2), what.formatted(first.group(2), word));
      }
    }
  }
}
