package io.mycelium.machine.identity;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.fleet.api.Role;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.UserPrincipal;
import java.security.SecureRandom;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Run as root, the directory is another user's. Any other user can only test its own. */
final class DirectoryOwnerTest {
  @TempDir private Path root;
  private UserPrincipal owner;

  @BeforeEach
  void found() throws IOException {
    Path fleet = Files.createFile(root.resolve("fleet.json"));
    if (DirectoryOwner.currentUser().equals(DirectoryOwner.ROOT)) {
      Files.setAttribute(fleet, "unix:uid", 65_534);
    }
    owner = Files.getOwner(fleet);
  }

  private UserPrincipal ownerOf(String name) throws IOException {
    return Files.getOwner(root.resolve(name), NOFOLLOW_LINKS);
  }

  @Test
  void tokensAndLocks_ofRoot_belongToTheOwner() throws IOException {
    var _ = new FleetTokens(root).create("other", Role.VIEWER, new SecureRandom());
    FleetLock.takeAsOwnerOrRoot(root).close();

    assertThat(ownerOf(FleetTokens.FILE)).isEqualTo(owner);
    assertThat(ownerOf(FleetTokens.LOCK_FILE)).isEqualTo(owner);
    assertThat(ownerOf("lock")).isEqualTo(owner);
  }

  @Test
  void handOver_givesAWholeFolder_butFollowsNoLink() throws IOException {
    Path kept = Files.createDirectory(root.resolve("kept"));
    UserPrincipal user = Files.getOwner(Files.createFile(kept.resolve("key")));
    Files.createFile(Files.createDirectories(root.resolve("made/inner")).resolve("file"));
    Files.createSymbolicLink(root.resolve("made/link"), kept);
    Path link = Files.createSymbolicLink(root.resolve("link"), kept);

    DirectoryOwner.handOver(root, root.resolve("made"), link, root.resolve("missing"));

    assertThat(ownerOf("made")).isEqualTo(owner);
    assertThat(ownerOf("made/inner")).isEqualTo(owner);
    assertThat(ownerOf("made/inner/file")).isEqualTo(owner);
    assertThat(ownerOf("kept")).isEqualTo(user);
    assertThat(ownerOf("kept/key")).isEqualTo(user);
  }

  @Test
  void lock_thatIsALink_isRefused_andItsTargetIsNeitherChangedNorShown() throws IOException {
    Path kept = Files.writeString(root.resolve("kept"), "private");
    Path link = Files.createSymbolicLink(root.resolve(FleetTokens.LOCK_FILE), kept);

    assertThatThrownBy(() -> new FleetTokens(root).create("a", Role.VIEWER, new SecureRandom()))
        .hasMessageContaining(link + " is a link");
    assertThatThrownBy(() -> LockFile.isHeld(link)).hasMessageContaining(link + " is a link");
    assertThat(LockFile.holder(link)).isEqualTo("unknown");
    assertThat(kept).hasContent("private");
  }

  @Test
  void owner_isNotTakenFromTheTargetOfALink() throws IOException {
    Path fleet = root.resolve("fleet.json");
    Files.delete(fleet);
    Files.createSymbolicLink(fleet, Files.createFile(root.resolve("kept")));
    Files.getFileAttributeView(fleet, PosixFileAttributeView.class, NOFOLLOW_LINKS).setOwner(owner);

    assertThat(DirectoryOwner.of(root)).contains(owner.getName());
  }
}
