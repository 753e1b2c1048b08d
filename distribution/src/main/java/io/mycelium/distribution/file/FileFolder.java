package io.mycelium.distribution.file;

import io.mycelium.distribution.AtomicFile;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.DurableFile;
import io.mycelium.distribution.FileTree;
import io.mycelium.distribution.bundle.ContentLayout;
import io.mycelium.distribution.cache.FreeSpace;
import io.mycelium.distribution.cache.SharedContent;
import io.mycelium.distribution.download.Progress;
import io.mycelium.distribution.file.FileStoreException.Reason;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/**
 * The complete files on the disk of one node. Thread-safe.
 *
 * <p>The file system is the only index, so memory does not grow with the files. A file is {@code
 * XX/DIGEST}; its modification time is the start of its retention, and its access time its last
 * use. A large file has {@link ChunkList}s beside it, which can be rebuilt. Where {@link
 * FileCopy#lastStoredMs} differs, it is the time of the empty {@code DIGEST.stored}.
 */
public final class FileFolder {
  /** How many groups of files there are: one for each first byte of a digest. */
  public static final int GROUPS = 256;

  /** How long a file stays after a use, whatever else holds. */
  public static final Duration IN_USE = Duration.ofMinutes(1);

  /** Every node has the empty file, and none stores it. */
  public static final StoredFile EMPTY = new StoredFile(Digest.of(new byte[0]), 0);

  /** How much of small files one caller holds in memory, to force them together. */
  private static final int MAX_HELD_BYTES = 2 << 20;

  static final Pattern NAME = Pattern.compile("[0-9a-f]{64}");

  private final Path root;
  private final InstantSource clock;
  private final FileQuota quota;
  private final FileDeletions deletions;
  private final FileClaims claims = new FileClaims(this::nowMs);
  private final FileChecks checks = new FileChecks(this);
  private final SharedForces forces = new SharedForces(FolderForce::force, FolderForce::mayShare);
  private final boolean forcesGroups;
  private final String draftPrefix = "drafts/" + UUID.randomUUID() + "-";
  private final AtomicLong draftCount = new AtomicLong();
  private volatile Consumer<BooleanSupplier> makeRoom = _ -> {};

  /** Opens the folder, and deletes the drafts that a crash has left. */
  public FileFolder(Path root, FileLimits limits, FreeSpace freeSpace, InstantSource clock) {
    this.root = root;
    this.clock = clock;
    this.quota = new FileQuota(root, limits, freeSpace);
    this.deletions = new FileDeletions(root);
    try {
      deletions.forgetErasuresIfTimesChanged();
      FileTree.delete(root.resolve("drafts"));
      Files.createDirectories(root.resolve("drafts"));
      Files.write(root.resolve("drafts/empty"), new byte[0]);
      DurableFile.force(root.toAbsolutePath().resolveSibling(""));
    } catch (IOException e) {
      throw FileStoreException.io("open " + root, e);
    }
    this.forcesGroups = FolderForce.isSafe(root);
    for (int group = 0; group < GROUPS; group++) {
      listAccessible(group).forEach(copy -> quota.added(copy.file().sizeBytes()));
    }
  }

  /** Sets the action that deletes unneeded files until the condition that it is given holds. */
  public void whenFull(Consumer<BooleanSupplier> delete) {
    makeRoom = delete;
  }

  /** The time by this folder's clock, in milliseconds since the epoch. */
  public long nowMs() {
    return clock.millis();
  }

  Path root() {
    return root;
  }

  Path newDraft() {
    return root.resolve(draftPrefix + draftCount.incrementAndGet());
  }

  /** A node that forms no groups makes no native calls. */
  FolderForce forceOf(int files) {
    return forcesGroups && (files >= FolderForce.MIN_FILES || forces.wasBusy())
        ? FolderForce.open(root)
        : FolderForce.EACH;
  }

  Path path(Digest digest) {
    return digest.equals(EMPTY.digest())
        ? root.resolve("drafts/empty")
        : root.resolve(digest.hex().substring(0, 2)).resolve(digest.hex());
  }

  private Path storedPath(Digest digest) {
    return path(digest).resolveSibling(digest.hex() + ".stored");
  }

  /** The times of a file that a client or an attempt stores now. */
  public FileCopy newCopy(StoredFile file) {
    return FileDecisions.stored(file, nowMs(), deletions.erasedUntilMs(file.digest()));
  }

  /** The room of this folder. */
  public FileQuota quota() {
    return quota;
  }

  /** Reserves room, for which it deletes unneeded files if it must. */
  public FileQuota.Room reserve(int files, long sizeBytes, long writtenBytes) {
    try {
      return quota.reserve(files, sizeBytes, writtenBytes);
    } catch (FileStoreException _) {
      makeRoom.accept(() -> quota.refusal(files, sizeBytes, writtenBytes).isEmpty());
      return quota.reserve(files, sizeBytes, writtenBytes);
    }
  }

  /** See {@link FileStore#add}. */
  public StoredFile add(Path file) {
    return addAll(List.of(file), () -> false, _ -> {}, Progress.NONE).getFirst();
  }

  /** See {@link FileStore#addAll}. {@code added} gets each file before the next one needs room. */
  public List<StoredFile> addAll(
      List<Path> files, BooleanSupplier mayMove, Consumer<StoredFile> added, Progress progress) {
    List<StoredFile> stored = new ArrayList<>();
    Map<StoredFile, byte[]> small = new HashMap<>();
    long heldBytes = 0;
    for (Path file : files) {
      try {
        long sizeBytes = FileDraft.regularSize(file);
        Optional<byte[]> content = InlineFiles.read(file, sizeBytes);
        if (content.isPresent()) {
          stored.add(InlineFiles.identify(content.get()));
          small.put(stored.getLast(), content.get());
          heldBytes += FileQuota.blocks(sizeBytes);
        } else {
          stored.add(FileDraft.store(this, file, sizeBytes, mayMove, progress));
        }
        added.accept(stored.getLast());
        if (heldBytes >= MAX_HELD_BYTES || stored.size() == files.size()) {
          InlineFiles.add(this, small);
          small.clear();
          heldBytes = 0;
        }
      } catch (IOException e) {
        throw FileStoreException.io("store " + file.getFileName(), e);
      }
    }
    return stored;
  }

  /** A complete draft, with the lists of its chunks. */
  record Verified(Path draft, FileCopy copy, ChunkHash.Lists chunks) {}

  /** Takes over a verified file. It replaces an equal one, which may be damaged. */
  void commit(Verified file) throws IOException {
    if (!file.copy().file().equals(EMPTY)) {
      var _ = file.draft().toFile().setReadOnly();
      // A large file may take long, and so joins no group.
      commit(List.of(file), DurableFile::forceAll);
    }
  }

  /** The same for small read-only drafts that are not empty, together with other callers. */
  void commit(List<Verified> files, FolderForce opened) throws IOException {
    commit(files, paths -> force(paths, opened));
  }

  void force(List<Path> paths, FolderForce opened) throws IOException {
    forces.force(paths, opened);
  }

  private interface Force {
    void force(List<Path> paths) throws IOException;
  }

  /** INVARIANT: no file has its name before it is durable. */
  private void commit(List<Verified> files, Force disk) throws IOException {
    long nowMs = nowMs();
    for (Verified file : files) {
      setTimes(file.draft(), file.copy().keptBy(nowMs).keptAtMs());
    }
    disk.force(files.stream().map(Verified::draft).toList());
    List<Path> groups =
        files.stream()
            .map(each -> path(each.copy().file().digest()).resolveSibling(""))
            .distinct()
            .toList();
    create(groups);
    for (Verified file : files) {
      place(file, file.copy().keptBy(nowMs));
    }
    disk.force(groups);
  }

  private synchronized void create(List<Path> groups) throws IOException {
    List<Path> missing = groups.stream().filter(group -> !Files.exists(group)).toList();
    try {
      for (Path group : missing) {
        Files.createDirectory(group);
      }
    } finally {
      if (!missing.isEmpty()) {
        DurableFile.force(root);
      }
    }
  }

  private synchronized void place(Verified verified, FileCopy arrived) throws IOException {
    StoredFile file = arrived.file();
    Optional<FileCopy> before = findAccessible(file.digest());
    FileCopy copy = before.map(arrived::merged).orElse(arrived);
    if (FileDecisions.isErased(copy, deletions.erasedUntilMs(file.digest()))) {
      throw new FileStoreException(
          Reason.UNAVAILABLE, "file %s was erased; upload it again".formatted(file.digest()));
    }
    deletions.forget(file.digest());
    noteStored(copy);
    if (before.isPresent()) {
      setTimes(verified.draft(), copy.keptAtMs());
    }
    AtomicFile.rename(verified.draft(), path(file.digest()));
    quota.added(file.sizeBytes());
    before.ifPresent(old -> quota.removed(old.file().sizeBytes()));
    checks.noteVerified(file, verified.chunks());
  }

  private void noteStored(FileCopy copy) throws IOException {
    Path note = storedPath(copy.file().digest());
    if (copy.storedAtMs() != null) {
      FileDeletions.touch(note, copy.lastStoredMs());
    } else if (Files.exists(note)) {
      Files.delete(note);
    }
  }

  private void setTimes(Path file, long keptAtMs) throws IOException {
    Files.getFileAttributeView(file, BasicFileAttributeView.class)
        .setTimes(FileTime.fromMillis(keptAtMs), FileTime.fromMillis(nowMs()), null);
  }

  /** This node's copy of a file, unverified. */
  public Optional<FileCopy> find(Digest digest) {
    return digest.equals(EMPTY.digest())
        ? Optional.of(newCopy(EMPTY))
        : attributes(path(digest)).map(found -> copyOf(digest, found));
  }

  /** The same, but a copy whose attributes can't be read is absent, and {@link #unreadable}. */
  public Optional<FileCopy> findAccessible(Digest digest) {
    return checks.inspectOrSkip(digest);
  }

  private FileCopy copyOf(Digest digest, BasicFileAttributes found) {
    StoredFile file = new StoredFile(digest, Math.min(found.size(), StoredFile.MAX_BYTES));
    long keptAtMs = found.lastModifiedTime().toMillis();
    return FileCopy.of(file, keptAtMs, FileDeletions.modifiedMs(storedPath(digest), keptAtMs));
  }

  /** Whether this node has a copy of this size, unverified. */
  public boolean has(StoredFile file) {
    return find(file.digest()).filter(copy -> copy.file().equals(file)).isPresent();
  }

  /** The same without a copy that is {@link #unreadable}, which a new one should replace. */
  public boolean hasReadable(StoredFile file) {
    return !isUnreadable(file.digest()) && has(file);
  }

  static Optional<BasicFileAttributes> attributes(Path file) {
    try {
      return Optional.ofNullable(
          file.getFileSystem().provider().readAttributesIfExists(file, BasicFileAttributes.class));
    } catch (IOException e) {
      throw FileStoreException.io("inspect file " + file.getFileName(), e);
    }
  }

  /** The files of one of the {@link #GROUPS}. */
  public List<FileCopy> list(int group) {
    return copies(checks.list(folderOf(group)), checks::inspect);
  }

  /** The same by {@link #findAccessible}; none if the group is {@link #unlistable}. */
  public List<FileCopy> listAccessible(int group) {
    return copies(entries(folderOf(group)), this::findAccessible);
  }

  private Path folderOf(int group) {
    return root.resolve(HexFormat.of().toHexDigits((byte) group));
  }

  /** The entries of a folder; none if it is missing or {@link #unlistable}. */
  List<Path> entries(Path folder) {
    return checks.listOrSkip(folder);
  }

  /** The folders that could not be listed, and still can't. */
  public List<Path> unlistable() {
    return checks.unlistable();
  }

  private static List<FileCopy> copies(
      List<Path> files, Function<Digest, Optional<FileCopy>> inspect) {
    return files.stream()
        .map(file -> file.getFileName().toString())
        .filter(NAME.asMatchPredicate())
        .flatMap(name -> inspect.apply(new Digest(name)).stream())
        .toList();
  }

  /** Notes a use of a file, and lets its retention begin at this time unless it began later. */
  public Optional<FileCopy> renew(Digest digest, long keptAtMs) {
    return update(digest, own -> own.merged(FileCopy.of(own.file(), keptAtMs, 0).keptBy(nowMs())));
  }

  /** Gives this node's copy those times of another copy that are later. */
  public Optional<FileCopy> merge(FileCopy other) {
    return update(other.file().digest(), own -> own.merged(other.keptBy(nowMs())));
  }

  /** Counts a copy as stored now, because a client or new work has asked for it. */
  public Optional<FileCopy> storeAgain(Digest digest) {
    return update(digest, own -> own.storedAgain(newCopy(own.file())));
  }

  /** Notes a use of this node's copy, if it has one, and changes its times. */
  public synchronized Optional<FileCopy> update(Digest digest, UnaryOperator<FileCopy> change) {
    Optional<FileCopy> copy = find(digest).map(change);
    if (copy.isEmpty() || digest.equals(EMPTY.digest())) {
      return copy;
    }
    try {
      noteStored(copy.get());
      checks.changeMetadata(digest, () -> setTimes(path(digest), copy.get().keptAtMs()));
    } catch (IOException e) {
      throw FileStoreException.io("renew file " + digest, e);
    }
    return copy;
  }

  /** The path of a file that is checked now, or was just now. A damaged copy is deleted. */
  public Optional<Path> open(Digest digest) {
    return open(digest, Progress.NONE);
  }

  /** The same with the progress of the check, which concurrent callers share. */
  public Optional<Path> open(Digest digest, Progress progress) {
    return renew(digest, 0)
        .filter(copy -> checks.isSound(copy.file(), progress))
        .map(_ -> path(digest));
  }

  /** Hashes a file; false if it is missing, or damaged and therefore deleted. */
  public boolean verify(Digest digest) {
    return verify(digest, false, Progress.NONE);
  }

  /** The same with its progress; {@code digests} also lists the digests of its chunks. */
  public boolean verify(Digest digest, boolean digests, Progress progress) {
    return checks.verify(digest, digests, progress);
  }

  /** The copies whose last check could not read them. They are kept, since the fault may pass. */
  public List<Digest> unreadable() {
    return checks.unreadable();
  }

  /** Whether a copy is among the {@link #unreadable} ones. */
  public boolean isUnreadable(Digest digest) {
    return checks.isUnreadable(digest);
  }

  /** The files that work on this node is about to name. */
  public FileClaims claims() {
    return claims;
  }

  /** The links by which programs read the copies. */
  public FileLinks links() {
    return new FileLinks(this, checks);
  }

  /** The record of the copies that this node has deleted. */
  public FileDeletions deletions() {
    return deletions;
  }

  /**
   * The list of a file's chunks; empty without the file, or until {@link #verify} has built it.
   *
   * @param digests whether checksums will not do
   */
  public byte[] chunks(StoredFile file, boolean digests) {
    return checks.chunks(file, digests);
  }

  /** Opens a file for reading by chunks, unverified. */
  public Optional<SharedContent> share(Digest digest) {
    Optional<ContentLayout> layout =
        find(digest)
            .flatMap(copy -> FileChunks.layout(copy.file(), checks.builtChunks(copy.file())));
    try {
      return layout.isEmpty()
          ? Optional.empty()
          : Optional.of(SharedContent.ofBundleFile(path(digest), layout.get()));
    } catch (IOException e) {
      throw FileStoreException.io("open file " + digest, e);
    }
  }

  /** Call it before the files that were last kept up to this time are removed. */
  public void noteExpiry(long oldestMs) {
    deletions.expire(oldestMs, nowMs());
  }

  /** Like {@link #remove}, for a copy that has not expired and that the fleet can do without. */
  public synchronized void removeSurplus(FileCopy listed) {
    remove(listed);
    if (find(listed.file().digest()).isEmpty()) {
      deletions.note(listed.file().digest(), nowMs());
    }
  }

  /** Deletes a copy, unless it is in use or was renewed since it was listed. */
  public synchronized void remove(FileCopy listed) {
    Digest digest = listed.file().digest();
    Optional<BasicFileAttributes> now = attributes(path(digest));
    if (now.isPresent()
        && now.get().lastModifiedTime().toMillis() == listed.keptAtMs()
        && Math.abs(nowMs() - now.get().lastAccessTime().toMillis()) >= IN_USE.toMillis()) {
      try {
        delete(digest, now.get().size());
      } catch (IOException e) {
        throw FileStoreException.io("delete file " + digest, e);
      }
    }
  }

  /**
   * Deletes a copy, also one in use, and refuses others, unless they were stored after this time.
   */
  public synchronized void erase(Digest digest, long untilMs) {
    try {
      deletions.noteErasure(digest, untilMs);
      Optional<FileCopy> own = find(digest);
      if (own.isPresent() && !FileDecisions.isErased(own.get(), untilMs)) {
        return;
      }
      // Also without a copy, since the backups may keep one that this node has lost.
      deletions.note(digest, nowMs());
      if (own.isPresent()) {
        delete(digest, own.get().file().sizeBytes());
        DurableFile.force(path(digest).resolveSibling(""));
      }
    } catch (IOException e) {
      throw FileStoreException.io("delete file " + digest, e);
    }
  }

  synchronized void delete(Digest digest, long sizeBytes) throws IOException {
    Files.deleteIfExists(ChunkList.digests(path(digest)).path());
    Files.deleteIfExists(ChunkList.checksums(path(digest)).path());
    Files.delete(path(digest));
    quota.removed(sizeBytes);
    Files.deleteIfExists(storedPath(digest));
  }
}
