package io.mycelium.runtime.exec;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.runtime.confinement.ProcFile;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The mounts of the node, by which two unrelated paths may lead to the same files. */
public record MountTable(List<Mount> mounts) {
  private static final Pattern ESCAPE = Pattern.compile("\\\\([0-7]{3})");

  /** The folder {@code root} of a file system, shown at the path {@code at}. */
  public record Mount(String device, Path root, Path at) {}

  /** The mounts that this process sees. */
  public static MountTable read() {
    return new MountTable(
        ProcFile.read(Path.of("/proc/self/mountinfo"))
            .lines()
            .map(line -> line.split(" ", -1))
            .filter(words -> words.length > 4)
            .map(words -> new Mount(words[2], path(words[3]), path(words[4])))
            .toList());
  }

  private static Path path(String word) {
    String bytes =
        ESCAPE
            .matcher(word)
            .replaceAll(
                octal ->
                    Matcher.quoteReplacement(
                        Character.toString(Integer.parseInt(octal.group(1), 8))));
    return Path.of(new String(bytes.getBytes(ISO_8859_1), UTF_8));
  }

  /** Whether one mount has both of these paths, which have no links, as a rename requires. */
  public boolean shareAMount(Path one, Path other) {
    return mounts.stream()
        .map(Mount::at)
        .allMatch(at -> one.startsWith(at) == other.startsWith(at));
  }

  /** Whether some file is at or below both of these paths, which have no links. */
  boolean overlap(Path one, Path other) {
    List<Mount> others = partsOf(other).toList();
    return partsOf(one)
        .anyMatch(
            part ->
                others.stream()
                    .filter(each -> each.device().equals(part.device()))
                    .map(Mount::root)
                    .anyMatch(
                        root -> root.startsWith(part.root()) || part.root().startsWith(root)));
  }

  /** The folder in its own file system, and the mounts below it. */
  private Stream<Mount> partsOf(Path folder) {
    Stream<Mount> own =
        mounts.stream()
            .filter(mount -> folder.startsWith(mount.at()))
            // Of two mounts at one path, the later hides the earlier.
            .reduce((best, next) -> next.at().startsWith(best.at()) ? next : best)
            .map(
                it -> new Mount(it.device(), it.root().resolve(it.at().relativize(folder)), folder))
            .stream();
    return Stream.concat(
        own,
        mounts.stream()
            .filter(mount -> mount.at().startsWith(folder) && !mount.at().equals(folder)));
  }
}
