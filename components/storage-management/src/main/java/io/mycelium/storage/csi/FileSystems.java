package io.mycelium.storage.csi;

import static io.grpc.Status.Code.FAILED_PRECONDITION;
import static io.mycelium.storage.csi.Calls.refusal;

import io.mycelium.storage.csi.Csi.VolumeUsage;
import io.mycelium.storage.volume.Sizes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Makes, mounts, grows and measures ext4 and XFS. Only programs touch a device: a virtual thread
 * that waits for one blocks its carrier, which may be needed to serve a replicated volume.
 */
record FileSystems(Programs programs, Attachments attachments) {
  /** Mounts a volume, after making a file system if the volume is blank. */
  void mount(String volume, String device, Path point, Access access)
      throws IOException, InterruptedException {
    String type = isBlank(device) ? format(volume, device, access) : typeOf(volume, device, access);
    boolean isWritable = !access.flags().contains("ro");
    List<String> flags = new ArrayList<>(access.flags());
    // A copy of a volume has the UUID of the original, which XFS would refuse.
    flags.addFirst(type.equals("xfs") ? "nouuid" : "defaults");
    Object[] arguments = {"-t", type, "-o", String.join(",", flags), device, point};
    if (type.equals("ext4") && isWritable) {
      check(volume, device, "-p");
    }
    var _ = programs.done("mount", arguments);
    // Growth is journalled only in a mounted file system, so offline growth is the last resort.
    if (isWritable && tryToGrow(type, device, point).status() != 0 && type.equals("ext4")) {
      var _ = programs.done("umount", point);
      check(volume, device, "-pf");
      if (programs.run("resize2fs", device).status() != 0) {
        check(volume, device, "-pf");
      }
      var _ = programs.done("mount", arguments);
    }
  }

  /** Any content counts as data, since it may be raw blocks or a damaged file system. */
  private boolean isBlank(String device) throws IOException, InterruptedException {
    Programs.Ended compared = programs.run("cmp", "-n", Sizes.MIB, device, "/dev/zero");
    if (compared.status() > 1) {
      throw compared.failure();
    }
    return compared.status() == 0;
  }

  private String format(String volume, String device, Access access)
      throws IOException, InterruptedException {
    if (Attachments.sizeBytes(device) < access.minBytes()) {
      throw refusal(
          FAILED_PRECONDITION,
          "%s needs %s; expand volume %s"
              .formatted(access.fileSystem(), Sizes.text(access.minBytes()), volume));
    }
    String type = access.fileSystem().isEmpty() ? "ext4" : access.fileSystem();
    attachments.setFormatting(volume, true);
    var _ =
        type.equals("xfs")
            ? programs.done("mkfs.xfs", "-q", "-f", device)
            : programs.done("mkfs.ext4", "-q", "-F", "-m0", "-b4096", device);
    attachments.setFormatting(volume, false);
    return type;
  }

  /** Makes a volume blank again after an unfinished {@code mkfs}; false if it can't be written. */
  boolean undoFormatting(String volume, String device) throws IOException, InterruptedException {
    if (attachments.isFormatting(volume)
        && programs
                .run("dd", "if=/dev/zero", "of=" + device, "bs=1M", "count=1", "conv=fsync")
                .status()
            == 0) {
      attachments.setFormatting(volume, false);
    }
    return !attachments.isFormatting(volume);
  }

  private String typeOf(String volume, String device, Access access)
      throws IOException, InterruptedException {
    Programs.Ended probe = programs.run("blkid", "-p", "-s", "TYPE", "-o", "value", device);
    String type = probe.status() == 0 ? probe.output() : "";
    List<String> wanted =
        access.fileSystem().isEmpty() ? List.of("ext4", "xfs") : List.of(access.fileSystem());
    if (!wanted.contains(type)) {
      throw refusal(
          FAILED_PRECONDITION,
          "volume %s holds %s, not %s, and is not formatted again; use it as what it is, or as a block volume"
              .formatted(
                  volume, type.isEmpty() ? "other data" : type, String.join(" or ", wanted)));
    }
    return type;
  }

  private void check(String volume, String device, String options)
      throws IOException, InterruptedException {
    Programs.Ended check = programs.run("e2fsck", options, device);
    if (check.status() > 1) {
      throw refusal(
          FAILED_PRECONDITION,
          "volume %s needs a repair; take a snapshot, and run e2fsck on it as a block volume. %s"
              .formatted(volume, check.summary()));
    }
  }

  private Programs.Ended tryToGrow(String type, String device, Path point)
      throws IOException, InterruptedException {
    return type.equals("xfs")
        ? programs.run("xfs_growfs", "-d", point)
        : programs.run("resize2fs", device);
  }

  /** Grows a mounted file system to the size of its device. */
  void grow(Mount staged) throws IOException, InterruptedException {
    Programs.Ended ended = tryToGrow(staged.type(), staged.device(), staged.point());
    if (ended.status() != 0) {
      throw refusal(
          FAILED_PRECONDITION,
          "the file system can't grow while it is mounted, which for ext4 needs CAP_SYS_RESOURCE; it grows when it is next staged. "
              + ended.summary());
    }
  }

  List<VolumeUsage> usage(Mount mount) throws IOException, InterruptedException {
    var bytes = VolumeUsage.newBuilder().setUnit(VolumeUsage.Unit.BYTES);
    if (mount.isBlock()) {
      return List.of(bytes.setTotal(Attachments.sizeBytes(mount.device())).build());
    }
    String output = programs.done("stat", "-f", "-c", "%S %b %f %a %c %d", mount.point());
    long[] figures = Stream.of(output.split(" ")).mapToLong(Long::parseLong).toArray();
    long blockBytes = figures[0];
    return List.of(
        bytes
            .setTotal(blockBytes * figures[1])
            .setUsed(blockBytes * (figures[1] - figures[2]))
            .setAvailable(blockBytes * figures[3])
            .build(),
        VolumeUsage.newBuilder()
            .setUnit(VolumeUsage.Unit.INODES)
            .setTotal(figures[4])
            .setUsed(figures[4] - figures[5])
            .setAvailable(figures[5])
            .build());
  }
}
