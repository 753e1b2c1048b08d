package io.mycelium.storage.replication;

import io.mycelium.api.ComponentContext;
import io.mycelium.storage.volume.ChecksumFiles;
import io.mycelium.storage.volume.Storage;
import io.mycelium.support.Deadline;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;

/** After a reboot, this node's copies may lack unflushed writes that the other copies have. */
final class Reboots {
  private static final Duration HEAD_START = Duration.ofSeconds(30);

  private Reboots() {}

  /** How long this machine has been running, in milliseconds. */
  static long uptimeMillis() throws IOException {
    String seconds = Files.readString(Path.of("/proc/uptime")).split(" ", 2)[0];
    return (long) (Double.parseDouble(seconds) * 1000);
  }

  /** Until when this node leaves its volumes to other current copies. */
  static Deadline headStart(Storage storage) throws IOException {
    ComponentContext context = storage.context();
    String boot = Files.readString(Path.of("/proc/sys/kernel/random/boot_id"));
    Path seen = context.data().path().resolve("boot");
    Path earlier = seen.resolveSibling(ChecksumFiles.EARLIER_VERSION);
    if (Files.exists(earlier)) {
      storage.files().checksums().deleteOutdated();
      Files.move(earlier, seen, StandardCopyOption.REPLACE_EXISTING);
    }
    if (Files.notExists(seen)) {
      Files.writeString(seen, boot);
    }
    if (Files.readString(seen).equals(boot)) {
      return Deadline.after(Duration.ZERO);
    }
    Runnable remember =
        () -> {
          try {
            Files.writeString(seen, boot);
          } catch (IOException e) {
            context.log().error("%s can't be written".formatted(seen), e);
          }
        };
    var _ = context.timers().after(HEAD_START, remember);
    return Deadline.after(HEAD_START);
  }
}
