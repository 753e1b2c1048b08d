package io.mycelium.actors.agent.slot;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.actors.agent.fetch.KeyedSerialExecutor;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.bundle.Manifest;
import io.mycelium.distribution.bundle.Unpacked;
import io.mycelium.distribution.bundle.VerifiedManifest;
import io.mycelium.distribution.cache.CacheException;
import io.mycelium.distribution.cache.CachedBundle;
import io.mycelium.distribution.cache.CachedTree;
import io.mycelium.distribution.cache.ComponentDiskCache;
import io.mycelium.runtime.AttemptFolders;
import io.mycelium.runtime.LoadException;
import io.mycelium.runtime.SlotRefusedException;
import io.mycelium.runtime.exec.ImageUnpacker;
import io.mycelium.runtime.exec.ProgramTier;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Semaphore;

/** Unpacks images into the cache, where they outlast their slots. */
final class ImageTrees {
  private static final int MAX_AT_ONCE = 2;
  private final ComponentDiskCache cache;
  private final Semaphore unpackers = new Semaphore(MAX_AT_ONCE);
  private final KeyedSerialExecutor inTurn = new KeyedSerialExecutor(Thread::startVirtualThread);

  ImageTrees(ComponentDiskCache cache) {
    this.cache = cache;
  }

  /** Begins a use of the tree of an image. Blocks while it is unpacked. */
  CachedTree of(CachedBundle bundle, VerifiedManifest image, ProgramTier tier) {
    CompletableFuture<CachedTree> tree;
    synchronized (inTurn) {
      tree = inTurn.run(image.manifest().root(), () -> tree(bundle, image, tier));
    }
    try {
      return tree.join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
  }

  private CachedTree tree(CachedBundle bundle, VerifiedManifest image, ProgramTier tier) {
    Manifest manifest = image.manifest();
    Unpacked size = Objects.requireNonNull(manifest.declaration().extras().unpacked());
    try {
      ImageUnpacker unpacker = tier.unpacker(manifest.dependencies().getFirst());
      // Any publisher can sign the same content, with another unpacker or under other names.
      String recipe =
          List.of(
                  unpacker.release(),
                  manifest.entries(),
                  size,
                  manifest.image().orElseThrow().conda())
              .toString();
      return cache.tree(
          bundle.layout(),
          Digest.of(recipe.getBytes(UTF_8)),
          manifest.treeBytes(),
          draft -> {
            AttemptFolders folders = new AttemptFolders(draft);
            var _ = bundle.extract(image, folders.inputs());
            unpackers.acquireUninterruptibly();
            try {
              unpacker.unpack(folders, size);
            } finally {
              unpackers.release();
            }
            return folders.outputs();
          });
    } catch (SlotRefusedException e) {
      throw SlotException.passing(String.valueOf(e.getMessage()));
    } catch (CacheException e) {
      // A lack of room says nothing about the image, and may pass.
      throw new LoadException(
          LoadException.Reason.STORAGE_FAILED, String.valueOf(e.getMessage()), true);
    } catch (IOException e) {
      throw new SlotException(
          "%s %s can't be unpacked: %s"
              .formatted(manifest.component(), manifest.version(), e.getMessage()));
    }
  }
}
