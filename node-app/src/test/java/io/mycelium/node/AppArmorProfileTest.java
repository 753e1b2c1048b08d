package io.mycelium.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The part of {@code setup} that installs the profile, on a root folder of its own. */
final class AppArmorProfileTest {
  /** Functions stand in for the programs that would change this machine. */
  private static final String SCRIPT =
      """
      set -euo pipefail
      runuser() { [[ -e sandbox-works ]]; }
      apparmor_parser() { [[ ! -e parser-fails ]] && echo "$*" >loaded; }
      source "$0"
      allow_sandbox "$PWD"
      """;

  private static final String RESTRICTION = "proc/sys/kernel/apparmor_restrict_unprivileged_userns";

  private final Path root;
  private final Path profile;
  private final BareShell shell;

  AppArmorProfileTest(@TempDir Path root) throws IOException {
    this.root = root;
    this.profile = root.resolve("etc/apparmor.d/bwrap");
    this.shell = new BareShell(root);
    write(RESTRICTION, "1\n");
  }

  private void write(String name, String text) throws IOException {
    Files.createDirectories(root.resolve(name).resolveSibling(""));
    Files.writeString(root.resolve(name), text);
  }

  private String setup() throws IOException, InterruptedException {
    return shell.done(
        List.of(
            "bash", "-c", SCRIPT, Rooms.ROOT.resolve("launcher/debian/apparmor.sh").toString()));
  }

  @Test
  void profile_whereAppArmorStopsBubblewrap_isThatOfTheManual_andIsLoaded() throws Exception {
    write(
        "etc/apparmor.d/flatpak", "profile flatpak /usr/bin/flatpak {\n  /usr/bin/bwrap ix,\n}\n");

    assertThat(setup()).contains("installed the AppArmor profile");

    assertThat(root.resolve("loaded")).content().endsWith("etc/apparmor.d/bwrap\n");
    assertThat(Rooms.ROOT.resolve("docs/authors/programs.md"))
        .content()
        .contains(Files.readString(profile).replaceFirst("#.*\n", ""));
  }

  @Test
  void profile_thatIsNotNeeded_isNotInstalled() throws Exception {
    write(RESTRICTION, "0\n");
    assertThat(setup()).isEmpty();
    write(RESTRICTION, "1\n");
    write("sandbox-works", "");
    assertThat(setup()).isEmpty();

    assertThat(profile).doesNotExist();
  }

  @Test
  void profile_ofSomeoneElse_stays() throws Exception {
    write("etc/apparmor.d/own", "profile own /usr/bin/bwrap flags=(complain) {\n}\n");
    assertThat(setup()).contains("stays as it is");
    assertThat(profile).doesNotExist();

    Files.delete(root.resolve("etc/apparmor.d/own"));
    write("etc/apparmor.d/bwrap", "");
    assertThat(setup()).contains("stays as it is");
    assertThat(profile).isEmptyFile();
  }

  @Test
  void profile_thatCantBeLoaded_isNotLeftForTheNextBoot() throws Exception {
    write("parser-fails", "");

    assertThat(setup()).contains("can't be loaded", "mycelium setup sandbox");

    assertThat(profile).doesNotExist();
  }
}
