package io.mycelium.machine.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.mycelium.distribution.Digest;
import io.mycelium.distribution.FileTree;
import io.mycelium.machine.identity.DirectoryOwner;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.source.FleetSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Links in a fleet directory. Run as root, it is another user's; an owner may follow them. */
final class ForeignLinksTest {
  private static final boolean IS_ROOT = DirectoryOwner.currentUser().equals(DirectoryOwner.ROOT);

  private final FleetDirectory fleet;
  private final Path outside;

  ForeignLinksTest(@TempDir Path temp) throws IOException {
    SecureRandom random = new SecureRandom();
    fleet = FleetDirectory.openOrFound(temp.resolve("fleet"), InstantSource.system(), random);
    fleet.admit("node-1", InstantSource.system(), random);
    giveAway(fleet.root().resolve("fleet.json"));
    outside = Files.createDirectory(temp.resolve("outside"));
  }

  private static void giveAway(Path file) throws IOException {
    if (IS_ROOT) {
      Files.setAttribute(file, "unix:uid", 65_534);
    }
  }

  private static Path link(Path place, Path target) throws IOException {
    FileTree.delete(place);
    Files.createDirectories(place.resolveSibling(""));
    return Files.createSymbolicLink(place, target);
  }

  private static void assertRefusedToRoot(Path link, ThrowingCallable step) {
    String failure = String.valueOf(catchThrowable(step));
    assertThat(failure.contains(link + " is a link") && failure.contains("sudo -u"))
        .as(failure)
        .isEqualTo(IS_ROOT);
  }

  private void collect() throws IOException, InterruptedException {
    try (ComponentBackup components = new ComponentBackup(fleet)) {
      var _ =
          components.collect(
              new ComponentBackup.Nodes() {
                @Override
                public boolean isRunning(String node) {
                  return false;
                }

                @Override
                public Map<ComponentBackup.Instance, String> runOperation(
                    List<ComponentBackup.Instance> instances) {
                  return Map.of();
                }
              });
    }
  }

  @Test
  void lockOfABackup_createsNothingElsewhere() throws IOException {
    Path link = link(fleet.root().resolve("backup.lock"), outside.resolve("new"));

    assertThatThrownBy(this::collect).hasMessageContaining(link + " is a link");
    assertThat(outside).isEmptyDirectory();
  }

  @Test
  void dataOfComponents_mayBeOnAnotherDisk_ifItIsTheOwners() throws Exception {
    Files.createDirectory(outside.resolve("store"));
    assertRefusedToRoot(link(ComponentArchives.data(fleet, "node-1"), outside), this::collect);

    giveAway(outside);
    collect();
  }

  @Test
  void waitingArchive_isNotCopiedFromAFileOfRoot() throws IOException {
    Path waiting = fleet.node("node-1").resolve(ComponentArchives.WAITING).resolve("store.zip");

    assertRefusedToRoot(link(waiting, Files.createFile(outside.resolve("kept"))), this::collect);
  }

  @Test
  void stoppedJournal_isNotOpenedThroughALink() throws IOException {
    assertRefusedToRoot(
        link(fleet.journal().resolve("any"), outside.resolve("new")),
        () -> FleetBackup.ofStopped(fleet.root(), outside.resolve("backup"), _ -> {}));
  }

  @Test
  void bundle_isNotPutIntoAFolderOfRoot() throws IOException {
    Path bundle = Files.createFile(outside.resolve("bundle"));

    assertRefusedToRoot(
        link(fleet.source(), outside),
        () -> new FleetSource(fleet.source()).put(bundle, Digest.of(new byte[0])));
  }
}
