package io.mycelium.machine.identity;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.mycelium.fleet.operator.WardenException;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SecureDirectoryStream;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Keeps other users from writing into a fleet directory, whose owner could not read their files.
 */
public final class DirectoryOwner {
  /** The name of the superuser. */
  public static final String ROOT = "root";

  private static final String FLEET = "fleet.json";

  private DirectoryOwner() {}

  /** The user who has founded or joined the fleet, or else the owner of the directory, if any. */
  public static Optional<String> of(Path root) {
    return founder(root).or(() -> ownerOf(root));
  }

  private static Optional<String> founder(Path root) {
    return ownerOf(root.resolve(FLEET), NOFOLLOW_LINKS);
  }

  /** The user of this process; a number if the system has no name for that user. */
  public static String currentUser() {
    return ownerOf(Path.of("/proc/self/task")).orElseGet(() -> System.getProperty("user.name"));
  }

  /** Refuses the directory of another user. */
  public static void require(Path root) {
    String user = currentUser();
    String owner = of(root).orElse(user);
    // Container runtimes hand an empty volume of root to a process of another user.
    boolean unclaimed = owner.equals(ROOT) && Files.notExists(root.resolve(FLEET));
    if (!owner.equals(user) && !unclaimed && !createsFilesAs(owner, root)) {
      throw new WardenException(
          ("%1$s belongs to the user %2$s, who could not use what %3$s writes there; run the"
                  + " command with 'sudo -u %2$s', or hand the stopped fleet over with"
                  + " 'chown -R %3$s %1$s'")
              .formatted(root, owner, user));
    }
  }

  /**
   * Like {@link #require}, for a step that root may take too because it ends with {@link
   * #handOver}.
   */
  public static void requireOrRoot(Path root) {
    if (!currentUser().equals(ROOT)) {
      require(root);
    }
  }

  /**
   * Keeps root from using paths in another user's directory if a link on their way leads to
   * something that is not that user's. Does nothing for other users.
   */
  public static void refuseForeignLinks(Path root, List<Path> paths) {
    String owner = of(root).orElse(ROOT);
    if (!currentUser().equals(ROOT) || owner.equals(ROOT)) {
      return;
    }
    for (Path path : paths) {
      for (Path at = path; at != null && !root.startsWith(at); at = at.getParent()) {
        if (Files.isSymbolicLink(at) && !ownerOf(at).equals(Optional.of(owner))) {
          throw new WardenException(
              ("%1$s is a link to something that does not belong to the user %2$s, so root does"
                      + " not follow it; run the command with 'sudo -u %2$s'")
                  .formatted(at, owner));
        }
      }
    }
  }

  /** The same for a folder and its entries. */
  public static void refuseForeignLinksIn(Path root, Path folder) {
    refuseForeignLinks(root, List.of(folder));
    if (Files.isDirectory(folder)) {
      try (Stream<Path> entries = Files.list(folder)) {
        refuseForeignLinks(root, entries.toList());
      } catch (IOException e) {
        throw new WardenException("%s can't be read: %s".formatted(folder, e), e);
      }
    }
  }

  /**
   * Gives the files that root has created in the directory to its owner. Does nothing for other
   * users.
   *
   * @param entries files or folders directly in the directory; they may be missing
   */
  public static void handOver(Path root, Path... entries) {
    if (!currentUser().equals(ROOT) || founder(root).orElse(ROOT).equals(ROOT)) {
      return;
    }
    try (DirectoryStream<Path> folder = Files.newDirectoryStream(root)) {
      PosixFileAttributes owner =
          Files.readAttributes(root.resolve(FLEET), PosixFileAttributes.class, NOFOLLOW_LINKS);
      for (Path entry : entries) {
        if (Files.isDirectory(entry, NOFOLLOW_LINKS)
            && folder instanceof SecureDirectoryStream<Path> secure) {
          giveContent(secure, root.relativize(entry), owner);
        }
        // By its path, since opening a file would release this process's lock on it.
        give(
            Files.getFileAttributeView(entry, PosixFileAttributeView.class, NOFOLLOW_LINKS), owner);
      }
    } catch (IOException | DirectoryIteratorException e) {
      throw new WardenException(
          "what root has written in %s can't be given to its owner (%s); run 'chown -R %s %1$s'"
              .formatted(root, e, of(root).orElse(ROOT)),
          e);
    }
  }

  /** Walks by file descriptors, because the owner can put a link in a folder's place meanwhile. */
  private static void giveContent(
      SecureDirectoryStream<Path> parent, Path name, PosixFileAttributes owner) throws IOException {
    try (SecureDirectoryStream<Path> folder = parent.newDirectoryStream(name, NOFOLLOW_LINKS)) {
      for (Path each : folder) {
        Path entry = Objects.requireNonNull(each.getFileName());
        if (Files.isDirectory(each, NOFOLLOW_LINKS)) {
          giveContent(folder, entry, owner);
        }
        give(
            folder.getFileAttributeView(entry, PosixFileAttributeView.class, NOFOLLOW_LINKS),
            owner);
      }
    }
  }

  private static void give(PosixFileAttributeView file, PosixFileAttributes owner)
      throws IOException {
    try {
      PosixFileAttributes is = file.readAttributes();
      if ((is.isRegularFile() || is.isDirectory()) && is.owner().getName().equals(ROOT)) {
        file.setGroup(owner.group());
        file.setOwner(owner.owner());
      }
    } catch (NoSuchFileException _) {
      // A missing file locks nobody out.
    }
  }

  /** Network file systems and shared folders of virtual machines may map all users to one. */
  private static boolean createsFilesAs(String owner, Path root) {
    try {
      Path probe = Files.createTempFile(root, ".owner", ".probe");
      boolean mapped = ownerOf(probe).equals(Optional.of(owner));
      Files.delete(probe);
      return mapped;
    } catch (IOException unwritable) {
      return false;
    }
  }

  /** The owner of a file; empty if the file is missing or hidden from this user. */
  public static Optional<String> ownerOf(Path file, LinkOption... options) {
    try {
      return Optional.of(Files.getOwner(file, options).getName());
    } catch (IOException missing) {
      return Optional.empty();
    }
  }
}
