package io.mycelium.storage.csi;

import static io.grpc.Status.Code.ALREADY_EXISTS;
import static io.grpc.Status.Code.FAILED_PRECONDITION;
import static io.grpc.Status.Code.OUT_OF_RANGE;
import static io.grpc.Status.Code.UNAVAILABLE;
import static io.mycelium.storage.csi.Calls.refusal;

import io.grpc.StatusRuntimeException;
import io.mycelium.storage.csi.Csi.CapacityRange;
import io.mycelium.storage.csi.Csi.VolumeCapability.AccessMode.Mode;
import io.mycelium.storage.volume.NodeVolumes;
import io.mycelium.storage.volume.Sizes;
import io.mycelium.storage.volume.VolumeException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Stages and publishes volumes. It never unmounts or removes what belongs to anything else. */
record Mounter(NodeVolumes volumes, Attachments attachments, Programs programs) {
  /** The file in a staging folder to which a block volume's device is bound. */
  private static final String DEVICE = "device";

  FileSystems fileSystems() {
    return new FileSystems(programs, attachments);
  }

  void stage(String volume, Path staging, Access access) throws IOException, InterruptedException {
    List<Mount> mounts = mounts(volume);
    if (!mounts.isEmpty()) {
      Mount staged = staged(mounts, staging).orElseThrow(() -> inUse(volume, mounts.getFirst()));
      if (!access.matches(staged)
          || (!staged.isBlock() && staged.isReadOnly() != access.flags().contains("ro"))) {
        throw incompatible(volume, staging);
      }
      attachments.requireConnected(volume);
      return;
    }
    Programs.requireMounting();
    Path point = access.isBlock() ? staging.resolve(DEVICE) : staging;
    requireUnmounted(staging, staging.resolve(DEVICE));
    Files.createDirectories(staging);
    try {
      String device = attach(volume);
      if (!fileSystems().undoFormatting(volume, device)) {
        throw refusal(
            UNAVAILABLE,
            "volume %s can't be written; see 'mycelium volume list'".formatted(volume));
      }
      if (access.isBlock()) {
        bind(device, point, true, List.of("rw"));
      } else {
        fileSystems().mount(volume, device, point, access);
      }
    } catch (IOException | RuntimeException e) {
      try {
        unstage(volume, staging);
      } catch (IOException | RuntimeException later) {
        e.addSuppressed(later);
      }
      throw e;
    }
  }

  private String attach(String volume) throws IOException, InterruptedException {
    attachments.detach(volume);
    // Others may have filled the volume since this node left a format unfinished.
    if (volumes.find(volume).filter(it -> it.user().equals(attachments.user())).isEmpty()) {
      attachments.forget(volume);
    }
    return attachments.attach(volume, volumes.attach(volume, attachments.user()));
  }

  void unstage(String volume, Path staging) throws IOException, InterruptedException {
    List<Mount> mounts = mountsToRemove(volume, staging);
    if (!mounts.isEmpty()) {
      Optional<Mount> staged = staged(mounts, staging);
      if (staged.isEmpty()) {
        return;
      }
      requireOnly(volume, mounts, staged.get());
      unmount(staged.get().point());
      if (staged.get().isBlock()) {
        removeIfEmpty(staged.get().point());
      }
    }
    Optional<String> device = attachments.device(volume);
    if (device.isPresent()) {
      // If the device is dead, the remains count as data from now on.
      var _ = fileSystems().undoFormatting(volume, device.get());
    }
    attachments.detach(volume);
    attachments.forget(volume);
    volumes.detach(volume, attachments.user());
  }

  void publish(String volume, Path staging, Path target, Access access, boolean readOnly)
      throws IOException, InterruptedException {
    List<Mount> mounts = mounts(volume);
    Optional<Mount> published = mounts.stream().filter(it -> it.isAt(target)).findFirst();
    if (published.isPresent()) {
      if (!access.matches(published.get()) || published.get().isReadOnly() != readOnly) {
        throw incompatible(volume, target);
      }
      return;
    }
    Mount staged =
        staged(mounts, staging)
            .filter(access::matches)
            .orElseThrow(
                () ->
                    refusal(
                        FAILED_PRECONDITION,
                        "volume %s is not staged at %s with this capability; stage it first"
                            .formatted(volume, staging)));
    if (access.mode() != Mode.SINGLE_NODE_MULTI_WRITER) {
      requireOnly(volume, mounts, staged);
    }
    attachments.requireConnected(volume);
    requireUnmounted(target);
    List<String> flags = new ArrayList<>(access.flags());
    flags.add(readOnly ? "ro" : "rw");
    String source =
        staged.isBlock() && readOnly
            ? attachments.readOnlyDevice(staged.device())
            : staged.point().toString();
    bind(source, target, staged.isBlock(), flags);
  }

  void unpublish(String volume, Path target) throws IOException, InterruptedException {
    if (mountsToRemove(volume, target).stream().anyMatch(it -> it.isAt(target))) {
      unmount(target);
    }
    if (Mount.all().stream().noneMatch(it -> it.isAt(target))) {
      removeIfEmpty(target);
    }
  }

  /** The mount at a staging or target path. */
  Optional<Mount> mountAt(String volume, Path path) throws IOException, InterruptedException {
    return staged(mounts(volume), path);
  }

  /** Makes the devices and the file system of a mounted volume as large as its file. */
  long expand(String volume, CapacityRange range) throws IOException, InterruptedException {
    String device = attachments.device(volume).orElseThrow();
    for (String each : Attachments.stack(device).reversed()) {
      var _ = programs.done("losetup", "--set-capacity", each);
    }
    long size = Attachments.sizeBytes(device);
    if (!Requests.allows(range, size)) {
      throw refusal(
          OUT_OF_RANGE,
          "volume %s has %s; expand it with the controller first"
              .formatted(volume, Sizes.text(size)));
    }
    Mount staged = mounts(volume).getFirst();
    if (!staged.isBlock()) {
      fileSystems().grow(staged);
    }
    return size;
  }

  /** Asks the store only about a volume that is not mounted, so mounted ones work without it. */
  private List<Mount> mounts(String volume) throws IOException, InterruptedException {
    List<Mount> mounts = attachments.mounts(volume);
    if (mounts.isEmpty() && volumes.find(volume).isEmpty()) {
      throw VolumeException.noVolume(volume);
    }
    return mounts;
  }

  /** What a deleted volume has left on this node can still be removed. */
  private List<Mount> mountsToRemove(String volume, Path path)
      throws IOException, InterruptedException {
    return attachments.knows(volume) || Files.exists(path)
        ? attachments.mounts(volume)
        : mounts(volume);
  }

  private static Optional<Mount> staged(List<Mount> mounts, Path staging) {
    return mounts.stream()
        .filter(it -> it.isAt(staging) || (it.isBlock() && it.isAt(staging.resolve(DEVICE))))
        .findFirst();
  }

  private void bind(String source, Path target, boolean isFile, List<String> flags)
      throws IOException, InterruptedException {
    Files.createDirectories(isFile ? target.resolveSibling("") : target);
    if (!Files.exists(target, LinkOption.NOFOLLOW_LINKS)) {
      Files.createFile(target);
    }
    var _ =
        programs.done(
            "mount", "-o", "bind," + String.join(",", flags), source, Mount.resolved(target));
  }

  private void unmount(Path point) throws IOException, InterruptedException {
    Programs.Ended ended = programs.run("umount", point);
    if (ended.status() != 0) {
      throw refusal(
          FAILED_PRECONDITION,
          "stop the programs that use %s; %s".formatted(point, ended.summary()));
    }
  }

  private static void removeIfEmpty(Path path) throws IOException {
    if (Files.isDirectory(path)) {
      try (Stream<Path> entries = Files.list(path)) {
        if (entries.findAny().isEmpty()) {
          Files.delete(path);
        }
      }
    } else if (Files.isRegularFile(path) && Files.size(path) == 0) {
      Files.delete(path);
    }
  }

  private static void requireOnly(String volume, List<Mount> mounts, Mount staged) {
    for (Mount mount : mounts) {
      if (!mount.isAt(staged.point())) {
        throw inUse(volume, mount);
      }
    }
  }

  /** A folder on which other storage is mounted would be hidden by the volume. */
  private static void requireUnmounted(Path... paths) throws IOException {
    for (Mount mount : Mount.all()) {
      if (Stream.of(paths).anyMatch(mount::isAt)) {
        throw refusal(
            ALREADY_EXISTS,
            "%s is mounted at %s; choose another path".formatted(mount.device(), mount.point()));
      }
    }
  }

  private static StatusRuntimeException inUse(String volume, Mount mount) {
    return refusal(
        FAILED_PRECONDITION,
        "volume %s is mounted at %s; unmount it there first".formatted(volume, mount.point()));
  }

  private static StatusRuntimeException incompatible(String volume, Path path) {
    return refusal(
        ALREADY_EXISTS,
        "volume %s is mounted at %s with another access type, file system or read-only flag"
            .formatted(volume, path));
  }
}
