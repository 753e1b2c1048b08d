package io.mycelium.node.proof;

import io.mycelium.audit.proof.LogSealer;
import io.mycelium.audit.proof.SealEvent.Seal;
import io.mycelium.audit.proof.SealedCheck;
import io.mycelium.audit.proof.SealedFiles;
import io.mycelium.distribution.AtomicFile;
import io.mycelium.distribution.DurableFile;
import io.mycelium.distribution.download.Progress;
import io.mycelium.distribution.file.FileFolder;
import io.mycelium.distribution.file.FileStore;
import io.mycelium.distribution.file.FileStoreException;
import io.mycelium.machine.settings.RetentionSettings;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Keeps sealed files in the named folder, or else as stored files. Each stored one has a link in
 * the machine's {@code archive/}, where backups and commands without a node find it. Calls block.
 *
 * @param own the stored files of this node
 */
record SealedFileKeeper(
    Path archives,
    Path draftFile,
    FileFolder own,
    FileStore fleet,
    Supplier<RetentionSettings> settings)
    implements SealedFiles, LogSealer.Keeper {
  private static final int COPIES = 2;

  @Override
  public Optional<Path> find(Seal seal) {
    return local(seal).or(() -> fetch(seal));
  }

  /** The file, if no download is needed. */
  Optional<Path> local(Seal seal) {
    return SealedFiles.in(
            Stream.concat(Stream.of(archives), settings.get().folder().stream()).toList())
        .find(seal);
  }

  private Optional<Path> fetch(Seal seal) {
    try {
      return Optional.of(fleet.fetch(seal.file(), Progress.NONE));
    } catch (FileStoreException e) {
      return Optional.empty();
    }
  }

  /** Whether this member could read the file. */
  boolean isReachable(Seal seal) {
    return local(seal).isPresent() || holders(seal) > 0;
  }

  /** Whether the file is kept as a stored file, and not in the named folder. */
  boolean isStored(Seal seal) {
    return !settings.get().folderHas(seal.name());
  }

  private int holders(Seal seal) {
    return fleet.holders(List.of(seal.file())).size();
  }

  @Override
  public Path draft() throws IOException {
    var _ = folder();
    return draftFile;
  }

  private Optional<Path> folder() throws IOException {
    Optional<Path> folder = settings.get().folder();
    if (folder.filter(path -> !Files.isDirectory(path)).isPresent()) {
      throw new IOException("the journal.sealed-folder %s is no folder".formatted(folder.get()));
    }
    return folder;
  }

  @Override
  public void keep(Path draft, Seal seal) throws IOException {
    Optional<Path> folder = folder();
    if (folder.isPresent()) {
      copy(draft, folder.get(), seal);
    } else {
      var _ = fleet.add(draft);
      fleet.keep(List.of(seal.file()));
    }
  }

  /** Returns when the file is whole in the folder, or on as many disks as a stored file is. */
  void confirm(Seal seal) throws IOException {
    tend(seal);
    if (isStored(seal)) {
      fleet.keep(List.of(seal.file()));
    }
    if (!SealedCheck.matches(require(seal), seal)) {
      throw new IOException("the sealed file %s is damaged".formatted(require(seal)));
    }
  }

  /** Brings this machine's copy of a file to its place, as after a restore or a new setting. */
  void tend(Seal seal) throws IOException {
    Path link = archives.resolve(seal.name());
    Optional<Path> folder = folder();
    if (folder.isPresent()) {
      if (Files.exists(link) ? !Files.isSameFile(archives, folder.get()) : isStored(seal)) {
        move(seal, link, folder.get());
      }
    } else if (own.has(seal.file())) {
      if (Files.notExists(link)) {
        link(seal);
      }
    } else if (Files.exists(link) && holders(seal) < COPIES && SealedCheck.matches(link, seal)) {
      var _ = fleet.add(link);
      link(seal);
    }
  }

  private void move(Seal seal, Path link, Path folder) throws IOException {
    Optional<Path> source =
        own.open(seal.digest()).or(() -> Optional.of(link).filter(Files::exists));
    if (source.isPresent()) {
      if (!SealedCheck.matches(folder.resolve(seal.name()), seal)) {
        copy(source.get(), folder, seal);
      }
      Files.deleteIfExists(link);
    }
  }

  /** Replaces a damaged file by a stored copy; false if the fleet has none. */
  boolean repair(Path damaged, Seal seal) throws IOException {
    var _ = own.verify(seal.digest());
    Optional<Path> good = fetch(seal);
    if (good.isPresent() && damaged.startsWith(archives)) {
      link(seal);
    } else if (good.isPresent()) {
      copy(good.get(), damaged.resolveSibling(""), seal);
    }
    return good.isPresent();
  }

  private void link(Seal seal) throws IOException {
    Optional<Path> stored = own.open(seal.digest());
    if (stored.isEmpty()) {
      return;
    }
    Files.createDirectories(
        archives,
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    try {
      AtomicFile.replaceShared(
          archives.resolve(seal.name()), draft -> Files.createLink(draft, stored.get()));
    } catch (FileSystemException onAnotherDisk) {
      copy(stored.get(), archives, seal);
    }
  }

  private static void copy(Path source, Path folder, Seal seal) throws IOException {
    AtomicFile.replaceShared(
        folder.resolve(seal.name()),
        draft -> {
          try (OutputStream out =
              Files.newOutputStream(Files.createFile(draft, DurableFile.OWNER_ONLY))) {
            Files.copy(source, out);
          }
          DurableFile.force(draft);
          if (!SealedCheck.matches(draft, seal)) {
            throw new IOException("the copy of %s in %s is damaged".formatted(seal.name(), folder));
          }
        });
    DurableFile.force(folder);
  }
}
