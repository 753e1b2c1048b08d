package io.mycelium.actors.agent.slot;

import io.mycelium.distribution.FileTree;
import io.mycelium.distribution.bundle.Manifest;
import io.mycelium.distribution.cache.CachedBundle;
import io.mycelium.distribution.cache.CachedTree;
import io.mycelium.distribution.cache.ComponentDiskCache;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;

/** The folder with the files of a loaded bundle, and its share of the cache's limit. */
final class UnpackedFolder {
  private final Path path;
  private volatile Runnable release = () -> {};

  UnpackedFolder(Path path) {
    this.path = path;
  }

  Path path() {
    return path;
  }

  /** Counts what a program's packs unpack to, until {@link #delete}. Other files are links. */
  void countIn(ComponentDiskCache cache, CachedBundle bundle, Manifest manifest) {
    if (manifest.unpackedCopyBytes() > 0) {
      release = cache.setAside(bundle.layout(), manifest.unpackedCopyBytes());
    }
  }

  /** Keeps the tree of an image in use until {@link #delete}, and returns its path. */
  Path use(CachedTree tree) {
    release = tree.release();
    return tree.path();
  }

  void delete() {
    try {
      FileTree.delete(path);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } finally {
      release.run();
    }
  }
}
