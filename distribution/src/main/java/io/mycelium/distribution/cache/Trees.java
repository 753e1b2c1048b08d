package io.mycelium.distribution.cache;

import io.mycelium.distribution.AtomicFile;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.FileTree;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The trees that were unpacked from the bundles of a cache. Runs under the cache's lock. Deleting a
 * tree takes seconds, so it is only renamed here, and deleted in the background.
 */
final class Trees {
  /** Ends the name of each folder with trees, current or dropped. */
  static final String SUFFIX = ".trees";

  private static final Logger LOG = LoggerFactory.getLogger(Trees.class);

  /** A finished tree. A user removes itself without the lock. */
  private record Tree(Digest root, Digest key, long bytes, Set<Object> users) {}

  private final Path bundles;
  private final Executor behind;
  private final List<Tree> trees = new ArrayList<>();
  private final AtomicLong leavingBytes = new AtomicLong();
  private volatile CompletableFuture<Void> deletions = CompletableFuture.completedFuture(null);

  Trees(Path bundles, Executor behind, Set<Path> kept) {
    kept.stream()
        .map(path -> new Tree(rootOf(path), keyOf(path), 0, ConcurrentHashMap.newKeySet()))
        .forEach(trees::add);
    this.bundles = bundles;
    this.behind = behind;
  }

  static Digest rootOf(Path tree) {
    return new Digest(tree.getName(tree.getNameCount() - 2).toString().replace(SUFFIX, ""));
  }

  static Digest keyOf(Path tree) {
    return new Digest(String.valueOf(tree.getFileName()));
  }

  /**
   * Drops the trees of an earlier process unless they are kept: their files were not forced to
   * disk.
   */
  void dropLeftovers() throws IOException {
    List<Path> left = new ArrayList<>();
    try (DirectoryStream<Path> folders = Files.newDirectoryStream(bundles, "*" + SUFFIX)) {
      folders.forEach(left::add);
    }
    for (Tree kept : trees) {
      if (left.remove(folder(kept.root()))) {
        try (Stream<Path> beside = Files.list(folder(kept.root()))) {
          beside.forEach(left::add);
        }
      }
      left.remove(path(kept.root(), kept.key()));
    }
    for (Path folder : left) {
      discard(folder, 0);
    }
  }

  Path path(Digest root, Digest key) {
    return folder(root).resolve(key.hex());
  }

  private Path folder(Digest root) {
    return bundles.resolve(root.hex() + SUFFIX);
  }

  /** Sets the size of a tree, which is unknown for one that was kept from an earlier process. */
  void count(Digest root, Digest key, long bytes) {
    trees.replaceAll(
        tree ->
            tree.root().equals(root) && tree.key().equals(key)
                ? new Tree(root, key, bytes, tree.users())
                : tree);
  }

  /** Begins a use of a tree; empty if it has to be unpacked. */
  Optional<CachedTree> use(Digest root, Digest key) {
    return of(root)
        .filter(tree -> tree.key().equals(key) && Files.isDirectory(path(root, key)))
        .findFirst()
        .map(this::use);
  }

  private CachedTree use(Tree tree) {
    Object user = new Object();
    tree.users().add(user);
    return new CachedTree(path(tree.root(), tree.key()), () -> tree.users().remove(user));
  }

  /** Counts a tree that is at its path, and begins its first use. */
  CachedTree add(Digest root, Digest key, long bytes) {
    Tree tree = new Tree(root, key, bytes, ConcurrentHashMap.newKeySet());
    trees.removeIf(lost -> lost.root().equals(root) && lost.key().equals(key));
    trees.add(tree);
    return use(tree);
  }

  long bytes() {
    return trees.stream().mapToLong(Tree::bytes).sum();
  }

  long bytes(Digest root) {
    return of(root).mapToLong(Tree::bytes).sum();
  }

  long unusedBytes(Digest root) {
    return unused(root).mapToLong(Tree::bytes).sum();
  }

  /** The bytes of dropped trees that are still on the disk. */
  long leavingBytes() {
    return leavingBytes.get();
  }

  /** Returns when the dropped trees are off the disk. To be called without the lock. */
  void awaitDeletions() {
    deletions.join();
  }

  void dropUnused(Digest root) throws IOException {
    for (Tree tree : unused(root).toList()) {
      discard(path(root, tree.key()), tree.bytes());
      trees.remove(tree);
    }
  }

  void dropAll(Digest root) throws IOException {
    long bytes = bytes(root);
    trees.removeIf(tree -> tree.root().equals(root));
    discard(folder(root), bytes);
  }

  private Stream<Tree> of(Digest root) {
    return trees.stream().filter(tree -> tree.root().equals(root));
  }

  private Stream<Tree> unused(Digest root) {
    return of(root).filter(tree -> tree.users().isEmpty());
  }

  private void discard(Path folder, long bytes) throws IOException {
    if (Files.exists(folder)) {
      Path dropped = bundles.resolve(UUID.randomUUID() + SUFFIX);
      AtomicFile.rename(folder, dropped);
      leavingBytes.addAndGet(bytes);
      deletions = deletions.thenRunAsync(() -> delete(dropped, bytes), behind);
    }
  }

  private void delete(Path dropped, long bytes) {
    try {
      FileTree.delete(dropped);
    } catch (IOException e) {
      LOG.warn("the unused tree {} stays until the next start: {}", dropped, e.toString());
    } finally {
      leavingBytes.addAndGet(-bytes);
    }
  }
}
