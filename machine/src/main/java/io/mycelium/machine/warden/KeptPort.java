package io.mycelium.machine.warden;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.distribution.DurableFile;
import io.mycelium.distribution.FileTree;
import io.mycelium.distribution.TextFile;
import io.mycelium.runtime.confinement.DirectoryTag;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The port that a node's API had before, in the file {@code ports/NAME} of the fleet directory.
 *
 * @param root the fleet directory
 * @param node the node's name
 */
public record KeptPort(Path root, String node) {
  private static final Logger LOG = LoggerFactory.getLogger(KeptPort.class);
  private static final int MAX_PORT = 65_535;
  private static final String PLACE = "directory.path";
  private static final String COPIED_FROM = "copied-from.path";

  /**
   * Drops the ports that came with a copy of a fleet directory. The copy would take them while the
   * original is stopped, and answer the original's clients. A directory that was moved keeps them.
   *
   * @param moved receives the former place of such a directory
   */
  static void dropIfCopied(Path root, Consumer<Path> moved) {
    Path ports = root.resolve("ports");
    Path place = ports.resolve(PLACE);
    Path here = DirectoryTag.real(root);
    try {
      if (Files.exists(place)) {
        Path before = Path.of(Files.readString(place));
        if (before.equals(here)) {
          return;
        }
        if (isAnother(before, here)) {
          FileTree.delete(ports);
          Files.createDirectories(ports);
          DurableFile.replace(
              ports.resolve(COPIED_FROM),
              before.toString().getBytes(UTF_8),
              DurableFile.OWNER_ONLY);
        } else {
          moved.accept(before);
        }
      }
      Files.createDirectories(ports);
      DurableFile.replace(place, here.toString().getBytes(UTF_8), DurableFile.OWNER_ONLY);
    } catch (IOException | InvalidPathException e) {
      LOG.warn("the directory's place could not be kept in {}", place, e);
    }
  }

  /** The directory on this machine of which this one is a copy, as long as that one exists. */
  public static Optional<Path> original(Path root) {
    Path here = DirectoryTag.real(root);
    return Stream.of(PLACE, COPIED_FROM)
        .flatMap(name -> pathIn(root.resolve("ports").resolve(name)).stream())
        .filter(other -> isAnother(other, here))
        .findFirst();
  }

  private static boolean isAnother(Path other, Path here) {
    return !DirectoryTag.real(other).equals(here) && !Files.notExists(other.resolve("ports"));
  }

  private static Optional<Path> pathIn(Path file) {
    try {
      return Optional.of(Path.of(Files.readString(file)));
    } catch (IOException | InvalidPathException none) {
      return Optional.empty();
    }
  }

  /** The file. */
  public Path file() {
    return root.resolve("ports").resolve(node);
  }

  /** The port; 0 if there is none, or the file holds none. */
  public int read() {
    try {
      int port = Integer.parseInt(TextFile.read(file()).strip());
      return port > 0 && port <= MAX_PORT ? port : 0;
    } catch (IOException | NumberFormatException e) {
      return 0;
    }
  }

  /** Keeps a port. A failure is logged only, since a node must start on a full disk too. */
  public void keep(int port) {
    try {
      if (port != read()) {
        Files.createDirectories(file().getParent());
        DurableFile.replace(file(), (port + "\n").getBytes(UTF_8), DurableFile.OWNER_ONLY);
      }
    } catch (IOException e) {
      LOG.warn("the API's port {} could not be kept in {}", port, file(), e);
    }
  }
}
