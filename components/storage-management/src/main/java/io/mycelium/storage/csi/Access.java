package io.mycelium.storage.csi;

import static io.grpc.Status.Code.INVALID_ARGUMENT;
import static io.mycelium.storage.csi.Calls.refusal;

import io.grpc.Status;
import io.mycelium.storage.csi.Csi.VolumeCapability;
import io.mycelium.storage.csi.Csi.VolumeCapability.AccessMode.Mode;
import io.mycelium.storage.volume.Sizes;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A volume capability that the driver supports.
 *
 * @param fileSystem empty for a block volume, and for whichever one the volume has
 */
record Access(boolean isBlock, String fileSystem, List<String> flags, Mode mode) {
  private static final long MIN_XFS_BYTES = 300L * Sizes.MIB;
  private static final Pattern FLAG = Pattern.compile("[a-z][a-z0-9_]*(=[\\w.:-]+)?");

  /** With these, {@code mount} does something other than mounting the device. */
  private static final Pattern OPERATION =
      Pattern.compile(
          "(r?bind|move|remount|loop|offset|sizelimit|u?helper|journal_dev|nofail"
              + "|r?(shared|slave|private|unbindable))(=.*)?");

  /** Refuses an incomplete capability as invalid, and an unsupported one with this code. */
  static Access of(VolumeCapability capability, Status.Code unsupported) {
    problem(capability)
        .ifPresent(
            problem -> {
              throw refusal(unsupported, problem);
            });
    return new Access(
        capability.hasBlock(),
        fileSystem(capability),
        flags(capability),
        capability.getAccessMode().getMode());
  }

  /** Why a capability is not supported; refuses an incomplete one. */
  static Optional<String> problem(VolumeCapability capability) {
    Mode mode = capability.getAccessMode().getMode();
    if (mode == Mode.UNKNOWN || !(capability.hasBlock() || capability.hasMount())) {
      throw refusal(
          INVALID_ARGUMENT, "a volume capability with an access mode and access type is required");
    }
    if (!mode.name().startsWith("SINGLE_NODE")) {
      return Optional.of(
          "the access mode %s is not supported; use a volume on one node at a time"
              .formatted(mode.name()));
    }
    if (!List.of("", "ext4", "xfs").contains(fileSystem(capability))) {
      return Optional.of(
          "the file system '%.40s' is not supported; use ext4 or xfs"
              .formatted(fileSystem(capability)));
    }
    // The specification allows secrets in the values of flags.
    return flags(capability).stream()
        .filter(flag -> !FLAG.matcher(flag).matches() || OPERATION.matcher(flag).matches())
        .findFirst()
        .map(
            flag ->
                "the mount flag '%.40s' is not supported; use options of the file system, without paths"
                    .formatted(flag.replaceFirst("(?s)=.*", "")));
  }

  private static String fileSystem(VolumeCapability capability) {
    return capability.getMount().getFsType().toLowerCase(Locale.ROOT);
  }

  private static List<String> flags(VolumeCapability capability) {
    return capability.getMount().getMountFlagsList().stream()
        .flatMap(flags -> Stream.of(flags.split(",")))
        .toList();
  }

  long minBytes() {
    return fileSystem.equals("xfs") ? MIN_XFS_BYTES : Sizes.MIB;
  }

  boolean isReadOnly() {
    return mode == Mode.SINGLE_NODE_READER_ONLY || flags.contains("ro");
  }

  boolean matches(Mount mount) {
    return isBlock == mount.isBlock() && (fileSystem.isEmpty() || fileSystem.equals(mount.type()));
  }
}
