package io.mycelium.storage.csi;

import io.grpc.StatusRuntimeException;
import io.mycelium.api.ComponentContext;
import io.mycelium.api.Registration;
import io.mycelium.storage.volume.Volume;
import io.mycelium.storage.volume.VolumeException;
import io.mycelium.storage.volume.VolumeException.Reason;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;

/**
 * Freezes a mounted file system while its volume is copied.
 *
 * <p>A frozen file system stays frozen if the node dies. So a marker file is locked meanwhile, and
 * the driver thaws each volume whose marker nobody has locked.
 */
record Freezer(
    ComponentContext context, Programs programs, Attachments attachments, Pending pending) {
  private static final String MARKER = ".frozen";

  /** Also keeps this driver from mounting or unmounting the volume until the result is closed. */
  Registration freeze(Volume volume) throws InterruptedException {
    String name = volume.name();
    Registration turn =
        pending.tryBegin(name).orElseThrow(() -> busy(name, "it is being copied or mounted"));
    try {
      Registration frozen = freeze(name, volume.replicas() > 1);
      return () -> {
        try (turn) {
          frozen.close();
        }
      };
    } catch (IOException | StatusRuntimeException e) {
      turn.close();
      throw busy(name, String.valueOf(e.getMessage()));
    } catch (InterruptedException | RuntimeException e) {
      turn.close();
      throw e;
    }
  }

  private Registration freeze(String volume, boolean isReplicated)
      throws IOException, InterruptedException {
    Path marker = attachments.folder().resolve(volume + MARKER);
    List<Mount> mounts = attachments.mounts(volume);
    // The primary holds back the writes to a replicated volume, wherever they come from.
    if (mounts.isEmpty() || (isReplicated && mounts.getFirst().isBlock())) {
      return () -> {};
    }
    if (mounts.getFirst().isBlock()) {
      throw new VolumeException(
          Reason.IN_USE,
          "volume %s is a staged block device, which can't be frozen; stop its user first"
              .formatted(volume));
    }
    FileChannel lock = lock(marker).orElseThrow(() -> busy(volume, "it is being copied"));
    Registration frozen = () -> thaw(volume, lock);
    try {
      var _ = programs.done("fsfreeze", "--freeze", mounts.getFirst().point());
      return frozen;
    } catch (IOException | InterruptedException | RuntimeException e) {
      frozen.close();
      throw e;
    }
  }

  void thawAbandoned() throws IOException {
    try (var markers = Files.newDirectoryStream(attachments.folder(), "*" + MARKER)) {
      for (Path marker : markers) {
        String volume = marker.getFileName().toString().replace(MARKER, "");
        Optional<Registration> turn = pending.tryBegin(volume);
        if (turn.isPresent()) {
          try (Registration _ = turn.get()) {
            lock(marker).ifPresent(lock -> thaw(volume, lock));
          }
        }
      }
    }
  }

  /** Works on an interrupted thread too. If it fails, the marker stays for the next attempt. */
  private void thaw(String volume, FileChannel lock) {
    boolean interrupted = Thread.interrupted();
    try (lock) {
      for (Mount mount : attachments.mounts(volume).stream().limit(1).toList()) {
        Programs.Ended ended = programs.run("fsfreeze", "--unfreeze", mount.point());
        // That is the kernel's answer for a file system that is not frozen.
        if (ended.status() != 0 && !ended.output().contains("Invalid argument")) {
          throw ended.failure();
        }
      }
      Files.deleteIfExists(attachments.folder().resolve(volume + MARKER));
    } catch (IOException | InterruptedException | RuntimeException e) {
      interrupted |= e instanceof InterruptedException;
      context.log().error("volume %s may still be frozen".formatted(volume), e);
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private static Optional<FileChannel> lock(Path marker) throws IOException {
    FileChannel file =
        FileChannel.open(marker, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    boolean isLocked = false;
    try {
      isLocked = file.tryLock() != null;
      return isLocked ? Optional.of(file) : Optional.empty();
    } catch (OverlappingFileLockException e) {
      return Optional.empty();
    } finally {
      if (!isLocked) {
        file.close();
      }
    }
  }

  private static VolumeException busy(String volume, String why) {
    return new VolumeException(
        Reason.UNAVAILABLE, "volume %s can't be frozen now; try again: %s".formatted(volume, why));
  }
}
