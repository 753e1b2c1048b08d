package io.mycelium.runtime.exec;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A way to mount an image so that an attempt's changes go to a folder of its own. */
sealed interface Overlay {
  /** The folder of the changed files, in that of an overlay. */
  String UPPER = "upper";

  /**
   * The parts of a command line that mount an image.
   *
   * @param launcher the words before bubblewrap
   * @param words bubblewrap's own
   */
  record Mount(List<String> launcher, List<String> words) {}

  /** The ways that a node with this {@code PATH} may have, the best first. */
  static List<Overlay> candidates(String searchPath) {
    List<Overlay> all = new ArrayList<>();
    Executables.onPath("unshare", searchPath)
        .findFirst()
        .flatMap(
            unshare ->
                Executables.onPath("mount", searchPath)
                    .findFirst()
                    .map(mount -> new Volatile(unshare, mount)))
        .ifPresent(all::add);
    all.add(new OfBubblewrap());
    return all;
  }

  /** Creates the overlay's folders in {@code changes}, and returns how to mount it. */
  Mount over(Path tree, Path changes, String at) throws IOException;

  /**
   * Mounted in a namespace around the sandbox, with an option that bubblewrap lacks. Without that
   * option, the unmount waits until all files of the node's file system are written to disk.
   */
  record Volatile(Path unshare, Path mount) implements Overlay {
    /** The paths are relative, since the options can't hold every character of a path. */
    private static final String SCRIPT =
        "\"$0\" -cin -t overlay -o lowerdir=lower,upperdir=upper,workdir=work,userxattr,volatile"
            + " overlay upper && exec \"$@\"";

    @Override
    public Mount over(Path tree, Path changes, String at) throws IOException {
      Path upper = Files.createDirectories(changes.resolve(UPPER));
      Files.createDirectory(changes.resolve("work"));
      Files.createSymbolicLink(changes.resolve("lower"), tree);
      return new Mount(
          List.of(
              unshare.toString(),
              "-Urm",
              "--wd=" + changes,
              "/bin/sh",
              "-c",
              SCRIPT,
              mount.toString()),
          List.of("--bind", upper.toString(), at));
    }
  }

  /** For a system that gives user namespaces only to bubblewrap, from its version 0.11. */
  record OfBubblewrap() implements Overlay {
    @Override
    public Mount over(Path tree, Path changes, String at) throws IOException {
      return new Mount(
          List.of(),
          List.of(
              "--overlay-src",
              tree.toString(),
              "--overlay",
              Files.createDirectories(changes.resolve(UPPER)).toString(),
              Files.createDirectory(changes.resolve("work")).toString(),
              at));
    }
  }

  /** The image is read-only; the remedy begins with the cause. */
  record None(String remedy) implements Overlay {
    @Override
    public Mount over(Path tree, Path changes, String at) {
      return new Mount(List.of(), List.of("--ro-bind", tree.toString(), at));
    }
  }
}
