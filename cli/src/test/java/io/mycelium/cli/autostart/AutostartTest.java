package io.mycelium.cli.autostart;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** No test here runs a program of systemd; {@code DeployFilesTest} has it check the units. */
final class AutostartTest {
  private static final Path DATA = Path.of("/srv/fleet");
  private static final Path LAUNCHER = Path.of("/opt/mycelium/bin/mycelium");
  private static final String USER = "user-of-a-test";
  private static final String UNIT = SystemdUnit.nameOf(DATA) + ".service";

  @TempDir private Path folder;
  @TempDir private Path packages;
  @TempDir private Path needrestart;
  private final List<String> calls = new ArrayList<>();
  private final Map<String, SystemPrograms.Ended> answers = new HashMap<>();

  private Autostart as(String user) {
    return new Autostart(
        new ServiceManager(user, folder, packages, needrestart),
        command -> {
          calls.add(String.join(" ", command));
          return answers.getOrDefault(command.getFirst(), new SystemPrograms.Ended(0, ""));
        });
  }

  private List<String> enable(String user, Map<String, String> environment) {
    SystemdUnit unit = new SystemdUnit(as(user).manager(), LAUNCHER, DATA, USER, true);
    return as(user).enable(unit, List.of(UnitVariables.of(environment)));
  }

  @Test
  void unit_ofTheManualsLayout_isTheShippedFile() {
    SystemdUnit unit =
        new SystemdUnit(
            ServiceManager.SYSTEM, LAUNCHER, SystemdUnit.STANDARD_DATA, "mycelium", false);

    assertThat(Path.of("../docker/mycelium.service")).hasContent(unit.text());
    assertThat(unit.text().lines()).contains("TasksMax=infinity");
    assertThat(Path.of("../launcher/debian/needrestart.conf")).hasContent(unit.exemption());
  }

  @Test
  void enable_asRoot_runsAsTheOwner_andDisableRemovesAll() {
    enable("root", Map.of());
    as("root").linger();

    assertThat(folder.resolve(UNIT))
        .content()
        .contains("\nUser=" + USER, "WantedBy=multi-user.target", "up --data /srv/fleet\n")
        .doesNotContain("network-online", "ProtectHome");
    assertThat(calls).anyMatch(call -> call.endsWith("systemctl enable " + UNIT));
    assertThat(calls).noneMatch(call -> call.startsWith("loginctl"));

    assertThat(as("root").disable(DATA)).isTrue();
    assertThat(calls.getLast()).endsWith("systemctl disable " + UNIT);
    assertThat(folder).isEmptyDirectory();
    assertThat(as("root").disable(DATA)).isFalse();
  }

  @Test
  void unit_ofTheSystem_isExemptFromNeedrestart_untilItIsDisabled() {
    enable(USER, Map.of());
    assertThat(needrestart).isEmptyDirectory();

    enable("root", Map.of());
    assertThat(needrestart.resolve("conf.d", UNIT + ".conf"))
        .content()
        .contains("$nrconf{override_rc}{qr(^%s$)} = 0;".formatted(UNIT.replace(".", "\\.")));

    assertThat(as("root").disable(DATA)).isTrue();
    assertThat(needrestart.resolve("conf.d")).isEmptyDirectory();
  }

  @Test
  void unit_ofThePackage_isEnabledWithoutACopy_andOutlastsDisable() throws IOException {
    Path data = SystemdUnit.STANDARD_DATA;
    Autostart root = as("root");
    ServiceManager manager = root.manager();
    SystemdUnit member =
        new SystemdUnit(manager, SystemdUnit.PACKAGED_LAUNCHER, data, "mycelium", false);
    Path packaged = Files.writeString(manager.packagedUnitOf(data), member.text());
    assertThat(member.text().replace(folder.toString(), "/etc/systemd/system"))
        .isEqualTo(
            Files.readString(Path.of("../docker/mycelium.service"))
                .replace("/opt/mycelium/bin/", "/usr/bin/"));
    assertThat(new SystemdUnit(manager, member.launcher(), data, "mycelium", true).text())
        .isEqualTo(member.text().replaceAll(".*network-online.target.*\n", ""));

    root.enable(new SystemdUnit(manager, LAUNCHER, data, "mycelium", false), List.of());
    assertThat(manager.unitInUse(data)).isEqualTo(folder.resolve("mycelium.service")).exists();

    calls.clear();
    root.enable(member, List.of());
    assertThat(manager.unitInUse(data)).isEqualTo(packaged);
    assertThat(String.join("\n", calls))
        .containsSubsequence("disable mycelium.service", "enable mycelium.service");

    assertThat(root.disable(data)).isTrue();
    assertThat(calls.getLast()).endsWith("systemctl disable mycelium.service");
    assertThat(folder).isEmptyDirectory();
    assertThat(packaged).exists();
    assertThat(needrestart.resolve("conf.d")).isEmptyDirectory();
  }

  @Test
  void enable_underSeLinux_refusesAHomeFoldersLabel_onlyInAUnitOfTheSystem() {
    answers.put("getenforce", new SystemPrograms.Ended(0, "Enforcing"));
    answers.put("stat", new SystemPrograms.Ended(0, "unconfined_u:object_r:user_home_t:s0"));
    assertThatThrownBy(() -> enable("root", Map.of()))
        .hasMessageContainingAll(LAUNCHER.toString(), "user_home_t", "/opt", "restorecon");
    assertThat(folder).isEmptyDirectory();
    assertThat(enable(USER, Map.of())).isEmpty();

    answers.put("getenforce", new SystemPrograms.Ended(0, "Permissive"));
    assertThat(enable("root", Map.of())).isEmpty();

    answers.put("getenforce", new SystemPrograms.Ended(0, "Enforcing"));
    answers.put("stat", new SystemPrograms.Ended(0, "unconfined_u:object_r:bin_t:s0"));
    assertThat(enable("root", Map.of())).isEmpty();
  }

  @Test
  void enable_asAUser_lingersOrSaysHow() {
    enable(USER, Map.of());
    as(USER).linger();

    assertThat(folder.resolve(UNIT)).content().contains("=default.target").doesNotContain("User=");
    assertThat(calls).anyMatch(call -> call.endsWith("systemctl --user enable " + UNIT));
    assertThat(calls.getLast()).endsWith("enable-linger " + USER);

    answers.put("loginctl", new SystemPrograms.Ended(1, "Access denied"));
    assertThatThrownBy(as(USER)::linger)
        .hasMessageContainingAll("Access denied", "sudo loginctl enable-linger " + USER);
  }

  @Test
  void variables_areInAPrivateFile_andOutlastAShellWithoutThem() throws IOException {
    Path file = as(USER).manager().variablesOf(DATA);
    enable(
        USER,
        Map.of(
            "HTTPS_PROXY", "http://me:se\"$cret@proxy:3128",
            "no_proxy", "old",
            "MYCELIUM_JOIN_TOKEN", "token",
            "MYCELIUM_DATA", "/elsewhere",
            "MYCELIUM_DEFAULT_DATA", "/elsewhere",
            "EDITOR", "vi"));

    assertThat(enable(USER, Map.of("NO_PROXY", ".lan", "MYCELIUM_HEAP", "1g")))
        .containsExactly("HTTPS_PROXY", "MYCELIUM_HEAP", "NO_PROXY");
    assertThat(file).content().startsWith("HTTPS_PROXY=\"http://me:se\\\"\\$cret@proxy:3128\"\n");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
        .isEqualTo("rw-------");
    assertThat(folder.resolve(UNIT)).content().contains("=-" + file).doesNotContain("cret");
  }

  @Test
  void enable_withoutSystemd_orForAnOwnerWhoCannotRunIt_writesNothing() {
    answers.put("runuser", new SystemPrograms.Ended(1, ""));
    assertThatThrownBy(() -> enable("root", Map.of())).hasMessageContaining("can't run /opt/");
    answers.put("systemctl", new SystemPrograms.Ended(1, "offline"));
    assertThatThrownBy(() -> enable(USER, Map.of())).hasMessageContaining("does not run systemd");
    answers.put("systemctl", new SystemPrograms.Ended(SystemPrograms.MISSING, ""));
    assertThatThrownBy(() -> enable(USER, Map.of())).hasMessageContaining("does not run systemd");

    assertThat(folder).isEmptyDirectory();
  }

  @Test
  void enable_toRunAsRoot_refusesWhatAnotherUserCanChange() throws IOException {
    Path open = Files.createDirectory(folder.resolve("open"));
    Files.setPosixFilePermissions(open, PosixFilePermissions.fromString("rwxrwxrwx"));
    Path inside = Files.createDirectory(open.resolve("inside"));
    Path link = Files.createSymbolicLink(folder.resolve("link"), inside);
    Autostart autostart = as("root");

    for (Path path : List.of(open, inside, link)) {
      for (SystemdUnit unit :
          List.of(
              new SystemdUnit(autostart.manager(), LAUNCHER, path, "root", true),
              new SystemdUnit(autostart.manager(), path.resolve("mycelium"), DATA, "root", true))) {
        assertThatThrownBy(() -> autostart.enable(unit, List.of()))
            .hasMessageContainingAll("would run as root", folder.toString());
      }
    }
    assertThat(calls).noneMatch(call -> call.contains("enable"));
    assertThat(RootPaths.changeableByOthers(Path.of("/usr/bin/env"))).isEmpty();
  }

  @Test
  void unit_ofTheOperator_isNeitherReplacedNorDeleted() throws IOException {
    Files.writeString(folder.resolve(UNIT), "[Unit]\n");

    assertThatThrownBy(() -> enable(USER, Map.of())).hasMessageContaining("not written by");
    assertThat(as(USER).disable(DATA)).isTrue();
    assertThat(folder.resolve(UNIT)).hasContent("[Unit]");
  }

  @Test
  void paths_areQuoted_orRefused() {
    ServiceManager manager = ServiceManager.SYSTEM;

    assertThat(new SystemdUnit(manager, LAUNCHER, Path.of("/a b/5%$\"\\"), USER, false).text())
        .contains(
            " up --data \"/a b/5%%$$\\\"\\\\\"\n", "AssertPathExists=/a b/5%%$\"\\/fleet.json");
    assertThatThrownBy(() -> new SystemdUnit(manager, LAUNCHER, Path.of("/a\nb"), USER, false))
        .hasMessageContaining("control characters");
    assertThatThrownBy(() -> new SystemdUnit(manager, Path.of("/it's"), DATA, USER, false))
        .hasMessageContaining("without quotes");
  }
}
