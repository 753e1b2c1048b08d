package io.mycelium.runtime.exec;

import io.mycelium.runtime.confinement.LimitedProcess;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The files of the machine that a sandbox without an image shows.
 *
 * <p>The entries of {@code /etc} come and go with the machine's packages, so each {@link #read}
 * lists them again. All other paths are resolved once, so a link that changes later shows nothing
 * new.
 */
final class SandboxLayout {
  /** The rest of {@code /etc} may hold keys and passwords that the node's user can read. */
  private static final String SETTINGS =
      "{alternatives,ld.so.cache,ld-musl-*,os-release,group,localtime,mime.types,fonts,java,java-*,"
          + "crypto-policies,matplotlibrc,R,ImageMagick-*}";

  /** Leaves descriptors for {@code hosts} and {@code passwd}. */
  private static final int MAX_COPIES = LimitedProcess.MAX_OPENED - 2;

  private final Path bwrap;
  private final Path etc;
  private final Path hidden;
  private final Map<Path, Path> system;
  private final Map<Path, Path> others;

  SandboxLayout(Path bwrap, Path etc, List<Path> visiblePaths, Path hidden) throws IOException {
    this.bwrap = bwrap;
    this.etc = etc;
    this.hidden = hidden;
    this.system = realPaths(Sandbox.SYSTEM.stream().map(Path::of).toList());
    this.others =
        realPaths(Stream.concat(Stream.of(Sandbox.JAVA_HOME), visiblePaths.stream()).toList());
  }

  /** The sandbox for the machine as it is now. */
  Sandbox.Working read() throws IOException {
    Map<Path, Path> settings;
    try (DirectoryStream<Path> files = Files.newDirectoryStream(etc, SETTINGS)) {
      settings = realPaths(files);
    }
    Map<Path, Path> wanted = new LinkedHashMap<>(system);
    wanted.putAll(settings);
    wanted.putAll(others);
    Path fleet = Files.exists(hidden) ? hidden.toRealPath() : hidden;
    List<String> words = Sandbox.namespaces(bwrap.toString());
    List<String> covers = new ArrayList<>();
    List<Path> visible = new ArrayList<>();
    List<Path> opened = new ArrayList<>();
    for (Map.Entry<Path, Path> each : wanted.entrySet()) {
      Path path = each.getKey();
      Path real = each.getValue();
      if (visible.stream().anyMatch(path::startsWith)) {
        continue;
      }
      // A link or a small copy costs less than a mount.
      if (visible.stream().anyMatch(real::startsWith)) {
        words.addAll(Sandbox.mount("--symlink", real, path));
      } else if (settings.containsKey(path) && isReadableFile(real) && opened.size() < MAX_COPIES) {
        words.addAll(Sandbox.copy(real, path, opened));
      } else {
        words.addAll(Sandbox.mount("--ro-bind", real, path));
      }
      visible.add(path);
      if (fleet.startsWith(real) && Files.exists(fleet)) {
        String inside = path.resolve(real.relativize(fleet)).toString();
        covers.addAll(List.of("--tmpfs", inside, "--remount-ro", inside));
      }
    }
    words.addAll(covers);
    return new Sandbox.Working(
        new Sandbox.Command(List.copyOf(words), List.copyOf(opened)),
        List.copyOf(visible),
        fleet,
        this);
  }

  private static boolean isReadableFile(Path path) {
    return Files.isRegularFile(path) && Files.isReadable(path);
  }

  /** The paths that exist, in their order, each with its real path. */
  private static Map<Path, Path> realPaths(Iterable<Path> paths) throws IOException {
    Map<Path, Path> found = new LinkedHashMap<>();
    for (Path each : paths) {
      if (Files.exists(each)) {
        found.put(each, each.toRealPath());
      }
    }
    return found;
  }
}
