package io.mycelium.storage.replication;

import io.mycelium.api.Registration;
import io.mycelium.storage.replication.Nbd.Reply;
import io.mycelium.storage.volume.Blocks;
import io.mycelium.storage.volume.Sizes;
import io.mycelium.storage.volume.Storage;
import io.mycelium.storage.volume.VolumeRecord;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** The content of a volume whose writes are held back. Closing it throws if one may have passed. */
public record HeldContent(Blocks.Content content, Registration hold) implements AutoCloseable {
  /** The content of a volume that nothing serves on this node. */
  static HeldContent ofFile(Storage storage, VolumeRecord volume, Registration hold) {
    return new HeldContent(storage.content(volume, storage.files().usable(volume)), hold);
  }

  /** The content of a served volume, which is repaired as it is read. */
  static HeldContent of(Storage storage, Primary primary, long sizeBytes)
      throws InterruptedException {
    VolumeRecord volume = primary.volume();
    Blocks.Content content =
        sink -> {
          for (long offset = 0; offset < sizeBytes; offset += Sizes.MIB) {
            Blocks.ofImage(read(storage, primary, offset), offset).readInto(sink);
          }
        };
    var _ = storage.files().usable(volume);
    Registration lock = primary.ranges().lockAll();
    return new HeldContent(
        content,
        () -> {
          boolean isOpen = primary.isOpen();
          lock.close();
          requireUnchanged(volume.name(), isOpen);
        });
  }

  /** On another thread, since an interrupt would close the links of the volume. */
  private static ByteBuffer read(Storage storage, Primary primary, long offset) {
    Supplier<Reply> reading =
        () -> {
          try {
            return primary.repairs().read(offset, Sizes.MIB);
          } catch (IOException | InterruptedException e) {
            return Reply.of(Reply.LOST);
          }
        };
    Reply reply = CompletableFuture.supplyAsync(reading, storage.context().executor()).join();
    VolumeRecord volume = primary.volume();
    if (reply.error() == Nbd.DAMAGED) {
      throw primary
          .repairs()
          .reportedIn(volume.copies(), storage.clock().instant())
          .refusal(volume.name(), storage.self());
    }
    if (reply.error() != 0) {
      throw Wire.unavailable(
          "volume %s can't be read: %s; try again".formatted(volume.name(), reply.problem()));
    }
    return reply.payload();
  }

  static void requireUnchanged(String name, boolean unchanged) {
    if (!unchanged) {
      throw Wire.unavailable(
          "volume %s was reopened while it was copied; try again".formatted(name));
    }
  }

  @Override
  public void close() {
    hold.close();
  }
}
