package io.mycelium.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.mycelium.distribution.SmallDisk;
import io.mycelium.host.HostException.Reason;
import io.mycelium.host.sample.Greeter;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A host whose directory is on a real file system that fills up. */
@Tag("disks")
final class FullDiskTest extends HostFixture {
  /** More than the cache leaves to others. */
  private static final int MEGABYTES = 72;

  private SmallDisk mount() throws IOException {
    Path folder = Files.createDirectory(home.resolve("disk"));
    directory = folder.resolve("host");
    SmallDisk disk = SmallDisk.at(folder);
    disk.grow(MEGABYTES);
    return disk;
  }

  private Path fill() {
    Path filler = directory.resolveSibling("filler");
    assertThatIOException()
        .isThrownBy(
            () -> {
              try (OutputStream out = Files.newOutputStream(filler)) {
                while (true) {
                  out.write(new byte[4096]);
                }
              }
            });
    return filler;
  }

  @Test
  void start_onAFullDisk_fails_andTheNextOneWorks() throws IOException {
    publisher.publish("greeter", "1.0.0");
    try (var _ = mount()) {
      Path filler = fill();
      assertFails(Reason.DISK, builder()::start).contains("space");

      Files.delete(filler);
      try (ComponentHost host = builder().start()) {
        assertThat(served(host)).isEqualTo("1.0.0");
      }
    }
  }

  @Test
  void download_toAFullDisk_fails_andTheNextAcquireWorks() throws IOException {
    publisher.publish("greeter", "1.0.0", "large");
    try (var _ = mount();
        ComponentHost host = builder().start()) {
      host.refresh();
      Path filler = fill();
      assertFails(Reason.DISK, () -> greeter(host)).contains("space");

      Files.delete(filler);
      assertThat(served(host)).isEqualTo("1.0.0");
    }
  }

  @Test
  void load_ofACachedBundle_copiesNothing_andSoWorksOnAFullDisk() throws IOException {
    publisher.publish("greeter", "1.0.0");
    try (var _ = mount();
        ComponentHost host = builder().grace(Duration.ZERO).start()) {
      var _ = served(host);
      awaitEvent("slot-unloaded", "greeter 1.0.0");
      var _ = fill();

      assertThat(served(host)).isEqualTo("1.0.0");
    }
  }

  @Test
  void update_onAFullDisk_fails_whileOpenLeasesGoOn_andARevocationTakesEffect() throws IOException {
    publisher.publish("greeter", "1.0.0");
    try (var _ = mount();
        ComponentHost host = builder().start();
        Lease<Greeter> lease = greeter(host)) {
      Path filler = fill();
      publisher.publish("greeter", "1.1.0", "large");
      assertFails(Reason.DISK, () -> host.update("greeter")).contains("space");
      assertThat(lease.service().greet("Ada").version()).isEqualTo("1.0.0");

      publisher.revoke("greeter", "1.0.0");
      assertFails(Reason.DISK, host::refresh).contains("space");
      assertFails(Reason.WITHDRAWN, () -> host.acquire("greeter", "1.0.0", Greeter.class));

      Files.delete(filler);
      host.update("greeter");
      assertThat(lease.service().greet("Ada").version()).isEqualTo("1.1.0");
    }
  }
}
