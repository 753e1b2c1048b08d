package io.mycelium.runtime.exec;

import static io.mycelium.runtime.exec.HostOffer.Kind.DEVICES;
import static io.mycelium.runtime.exec.HostOffer.Kind.FOLDERS;
import static io.mycelium.runtime.exec.ProgramFixture.DEMO;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class HostOffersTest {
  @TempDir private Path folder;

  private HostOffer offer(String name, boolean writable) {
    return new HostOffer(FOLDERS, name, folder.resolve(name), writable, List.of(DEMO));
  }

  private HostOffers.Found inspect(HostOffer offer) {
    return offer.inspect(folder.resolve("fleet"), List.of());
  }

  private HostOffers of(HostOffer... offers) {
    return new HostOffers(List.of(offers), this::inspect, ProgramFixture.SOON);
  }

  private void link(String name, String target) throws IOException {
    Files.createSymbolicLink(folder.resolve(name), Path.of(target));
  }

  @Test
  void folder_thatAllProgramsSee_hasAWarning() {
    HostOffer system = new HostOffer(FOLDERS, "a", Path.of("/usr/share/a"), false, List.of(DEMO));
    assertThat(system.visibilityWarning(List.of()).orElseThrow()).contains("a overlaps /usr");
    assertThat(offer("data", false).visibilityWarning(List.of(folder))).isPresent();
    assertThat(offer("data", false).visibilityWarning(List.of(folder.resolve("b")))).isEmpty();
  }

  @Test
  void folder_behindALink_isWithheld_untilItsOwnPathIsNamed() throws Exception {
    Path real = Files.createDirectories(folder.resolve("disk/data")).toRealPath();
    link("disk/up", "..");
    link("data", "disk/up/disk/./data");
    assertThat(inspect(offer("data", false)).problem()).contains("through a link", real.toString());
    HostOffer named = new HostOffer(FOLDERS, "data", real, false, List.of(DEMO));
    assertThat(
            named.mount(of(named).require(FOLDERS, "data", DEMO).path().real(), named.namedPlace()))
        .containsExactly("--ro-bind", real.toString(), "/mycelium/folders/data");
  }

  @Test
  void offers_ofWhichOneLeadsThroughAWritableOne_areBothRefused() throws IOException {
    Path inner = Files.createDirectories(folder.resolve("drop/inner"));
    HostOffer data = new HostOffer(FOLDERS, "data", inner, true, List.of(DEMO));
    assertThat(of(offer("drop", true), data).problems().values())
        .hasSize(2)
        .allMatch(problem -> problem.contains("folders.data lies inside the writable"));
    assertThat(of(offer("drop", false), data).problems().values()).containsOnly("");
  }

  @Test
  void folder_thatHoldsAMovedPartOfANode_isWithheld() throws IOException {
    Files.createDirectories(folder.resolve("fleet/nodes/node-1"));
    Files.createDirectories(folder.resolve("disk/cache"));
    link("fleet/nodes/node-1/cache", "../../../disk/cache");
    assertThat(inspect(offer("disk", false)).problem()).contains("overlaps the fleet's");
  }

  @Test
  void offer_thatIsNotWhatItSays_isRefused() throws IOException {
    Files.createDirectories(folder.resolve("fleet/nodes"));
    link("loop", "loop");
    link("same", "fleet");
    link("inner", "fleet/nodes");
    link("outer", ".");
    assertThat(inspect(offer("loop", false)).problem()).contains("does not exist");
    assertThat(List.of("same", "inner", "outer"))
        .allMatch(name -> inspect(offer(name, false)).problem().contains("overlaps the fleet's"));
    Path file = Files.createFile(folder.resolve("file"));
    assertThat(inspect(new HostOffer(DEVICES, "a", file, false, List.of(DEMO))).problem())
        .contains("is no character device");
    assertThat(
            inspect(new HostOffer(DEVICES, "a", Path.of("/dev/zero"), false, List.of(DEMO)))
                .problem())
        .isEmpty();
  }

  @Test
  void device_withAWrongPart_isWithheld() throws IOException {
    Files.createDirectories(folder.resolve("fleet/lib"));
    Files.createFile(Files.createDirectory(folder.resolve("system")).resolve("libc.so.6"));
    Files.createDirectories(folder.resolve("drop/lib"));
    link("linked", "drop/lib");
    assertThat(inspect(device("/dev/zero", "drop/lib")).problem()).isEmpty();
    assertThat(inspect(device("gone", "drop/lib")).problem()).contains("gone does not exist");
    assertThat(inspect(device("drop", "drop/lib")).problem()).contains("drop is no character");
    assertThat(inspect(device("/dev/zero", "fleet/lib")).problem()).contains("overlaps the fleet");
    assertThat(inspect(device("/dev/zero", "linked")).problem()).contains("through a link");
    assertThat(inspect(device("/dev/zero", "system")).problem()).contains("holds the C library");
    assertThat(of(offer("drop", true), device("/dev/zero", "drop/lib")).problems().values())
        .allMatch(problem -> problem.contains("devices.gpu lies inside the writable"));
  }

  private HostOffer device(String other, String library) {
    var driver =
        new HostOffer.Driver(List.of(folder.resolve(other)), List.of(folder.resolve(library)));
    return new HostOffer(
        DEVICES, "gpu", Path.of("/dev/null"), false, List.of(DEMO), driver, false, false);
  }

  @Test
  void fileServer_thatDoesNotAnswer_blocksOneThread_andOnlyItsOwnOffer() throws IOException {
    HostOffer remote = offer("remote", true);
    HostOffer local = offer("local", false);
    Files.createDirectory(remote.path());
    Files.createDirectory(local.path());
    CompletableFuture<Integer> back = new CompletableFuture<>();
    AtomicInteger blocked = new AtomicInteger();
    HostOffers offers =
        new HostOffers(
            List.of(remote, local),
            offer -> {
              if (offer.equals(remote)) {
                blocked.incrementAndGet();
                var _ = back.join();
              }
              return inspect(offer);
            },
            Duration.ofMillis(100));

    awaitNoProblem(offers, local);
    assertThatThrownBy(() -> offers.require(FOLDERS, "remote", DEMO))
        .hasMessageContainingAll("has not answered", "folders.remote");
    assertThat(offers.problems().get(remote)).contains("has not answered");
    assertThat(blocked).hasValueLessThanOrEqualTo(1);

    back.complete(0);
    awaitNoProblem(offers, remote);
  }

  private static void awaitNoProblem(HostOffers offers, HostOffer offer) {
    await()
        .atMost(ProgramFixture.SOON)
        .pollInterval(Duration.ofMillis(10))
        .until(() -> "".equals(offers.problems().get(offer)));
  }
}
