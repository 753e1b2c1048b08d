package io.mycelium.machine.backup;

import io.mycelium.distribution.AtomicFile;
import io.mycelium.distribution.DurableFile;
import io.mycelium.distribution.FileTree;
import io.mycelium.fleet.operator.WardenException;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.identity.PrivateFiles;
import io.mycelium.machine.settings.NodeFolders;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/**
 * The files of one component on one node, as a zip file. After a restore it waits outside the
 * node's data directory, so that the operator can still move an old data directory there.
 */
public final class ComponentArchives {
  static final String SUFFIX = ".zip";

  /** The folder of a restored node that holds the archives until the fleet starts. */
  static final String WAITING = "restored";

  /** In a component's data directory: where its operation puts the files for a backup. */
  static final String BACKUP = "mycelium-backup";

  /** In a component's data directory: where it finds those files after a restore. */
  static final String RESTORED = "mycelium-restored";

  private ComponentArchives() {}

  /** Unpacks each archive of a restore for its component. No node may have started before. */
  public static void handOver(FleetDirectory fleet) {
    for (String node : fleet.nodeNames()) {
      for (Path archive : list(fleet.node(node).resolve(WAITING))) {
        Path data = data(fleet, node).resolve(component(archive));
        try {
          if (VolumeArchives.componentOf(component(archive)).isPresent()) {
            VolumeArchives.unpack(archive, data);
          } else {
            unpack(archive, data);
          }
          Files.delete(archive);
          DurableFile.force(archive.resolveSibling(""));
        } catch (IOException | InvalidPathException e) {
          throw new WardenException(
              "%s can't be unpacked into %s (%s); correct that, or move the file away to start without it"
                  .formatted(archive, data, e),
              e);
        }
      }
    }
  }

  private static void unpack(Path archive, Path data) throws IOException {
    Path draft = data.resolve(RESTORED + AtomicFile.DRAFT_SUFFIX);
    FileTree.delete(draft);
    PrivateFiles.createDirectories(draft);
    try (ZipFile zip = new ZipFile(archive.toFile())) {
      for (ZipEntry entry : zip.stream().toList()) {
        Path file = placeOf(entry, draft);
        try (InputStream in = zip.getInputStream(entry)) {
          Files.copy(in, file);
        }
      }
    }
    try (Stream<Path> all = Files.walk(draft)) {
      for (Path each : all.toList()) {
        DurableFile.force(each);
      }
    }
    Path target = data.resolve(RESTORED);
    if (Files.exists(target)) {
      AtomicFile.rename(target, data.resolve(RESTORED + "." + InstantSource.system().millis()));
    }
    AtomicFile.rename(draft, target);
    DurableFile.force(data);
  }

  /** The path of an entry in a folder; creates its parents. */
  static Path placeOf(ZipEntry entry, Path folder) throws IOException {
    Path file = folder.resolve(entry.getName()).normalize();
    if (!file.startsWith(folder.normalize())) {
      throw new IOException("entry '%s' points outside the directory".formatted(entry.getName()));
    }
    PrivateFiles.createDirectories(file.resolveSibling(""));
    return file;
  }

  /** Packs the regular files of a folder, without the folders of backups and restores in it. */
  static void pack(DataFolder folder, Path archive) throws IOException {
    folder.pack(name -> !name.startsWith(BACKUP + "/") && !name.startsWith(RESTORED), archive);
  }

  static boolean isFile(Path file) {
    return Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS);
  }

  static Path data(FleetDirectory fleet, String node) {
    return new NodeFolders(fleet.node(node)).data();
  }

  static String component(Path archive) {
    return String.valueOf(archive.getFileName()).replaceFirst("\\.zip$", "");
  }

  static List<Path> list(Path folder) {
    if (!Files.isDirectory(folder)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(folder)) {
      return files.sorted().toList();
    } catch (IOException e) {
      throw new WardenException("%s can't be read: %s".formatted(folder, e), e);
    }
  }
}
