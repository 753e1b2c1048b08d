package io.mycelium.machine.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.mycelium.api.ComponentId;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.runtime.exec.HostOffer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class HostOfferSettingsTest {
  @Test
  void offers_comeOnlyFromTheMachinesOwnFile(@TempDir Path fleet) throws IOException {
    String offer = "programs.folders.%s { path = /srv, components = [a] }\n";
    Files.writeString(
        fleet.resolve(FleetDirectory.FLEET_SETTINGS),
        "mycelium." + offer.formatted("all") + "mycelium.nodes.n." + offer.formatted("one"));
    Path own =
        Files.writeString(
            fleet.resolve(FleetDirectory.OPERATOR_FILE), "mycelium." + offer.formatted("own"));
    assertThat(HostOfferSettings.from(MemberSettings.forNode("n", OperatorFile.read(own))))
        .extracting(HostOffer::name)
        .containsExactly("own");
  }

  private static List<HostOffer> gpu(String fields) {
    return HostOfferSettings.from(
        ConfigFactory.parseString(
                "mycelium.programs.devices.gpu { path = /dev/a, components = [a], " + fields + " }")
            .withFallback(ConfigFactory.load()));
  }

  @Test
  void device_mayHaveOtherPathsAndLibraries_andBeExclusive() {
    var driver = new HostOffer.Driver(List.of(Path.of("/dev/b")), List.of(Path.of("/opt/l")));
    assertThat(gpu("other-paths = [/dev/b], libraries = [/opt/l/], exclusive = true"))
        .containsExactly(
            new HostOffer(
                HostOffer.Kind.DEVICES,
                "gpu",
                Path.of("/dev/a"),
                false,
                List.of(new ComponentId("a")),
                driver,
                true,
                false));
    assertThatThrownBy(() -> gpu("other-paths = [b]"))
        .hasMessageContainingAll("devices.gpu", "'b' is no absolute");
    assertThatThrownBy(() -> gpu("libraries = [\"/a:/b\"]"))
        .hasMessageContaining("/a:/b may not have ':'");
  }

  private static List<HostOffer> atSamePath(String path) {
    return HostOfferSettings.from(
        ConfigFactory.parseString(
                "mycelium.programs.folders.a { path = \"%s\", components = [a], same-path = true }"
                    .formatted(path))
            .withFallback(ConfigFactory.load()));
  }

  @ParameterizedTest
  @ValueSource(strings = {"/data", "/home", "/tmp/work", "/usr/local/data", "/opt/data"})
  void folder_mayBeAtTheSamePath(String path) {
    assertThat(atSamePath(path)).singleElement().matches(HostOffer::samePath);
  }

  @ParameterizedTest
  @CsvSource({
    "/, /mycelium",
    "/srv/../tmp, /tmp",
    "/usr, /usr",
    "/usr/lib, /usr/lib",
    "/etc/a, /etc",
    "/opt, /opt/env",
    "/mycelium/inputs, /mycelium",
    "/dev/shm/a, /dev/shm"
  })
  void samePath_thatHidesAFolderOfTheSandbox_isRefused(String path, String hidden) {
    assertThatThrownBy(() -> atSamePath(path))
        .hasMessageContainingAll("folders.a", "would hide the sandbox's own " + hidden + ":");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "mycelium.programs = ${pekko.x.programs}",
        "mycelium.nodes.n = ${pekko.x}",
        "mycelium = ${pekko.x}",
        "mycelium.programs.folders = ${pekko.x.programs.folders}"
      })
  void substitution_inTheFleetsSettings_makesNoOffer(String line, @TempDir Path fleet)
      throws IOException {
    Files.writeString(
        fleet.resolve(FleetDirectory.FLEET_SETTINGS),
        "pekko.x.programs.folders.a { path = /srv, components = [a] }\n"
            + line
            + "\nmycelium.zone = here");
    Path own = Files.writeString(fleet.resolve(FleetDirectory.OPERATOR_FILE), "");
    Config config = MemberSettings.forNode("n", OperatorFile.read(own));
    assertThat(HostOfferSettings.from(config)).isEmpty();
    assertThat(config.getString("mycelium.zone")).isEqualTo("here");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "a { path = srv, components = [a] } | absolute path",
        "a { path = /srv } | components",
        "a { path = /srv, components = [a], exclusive = true } | is unknown",
        "a = /srv | write it like",
        "a { path = /srv, components = [a], writeable = true } | is unknown",
        "a { path = /srv, components = [a], writable = true }, b { path = /srv/b, components = [a] } | inside the writable"
      })
  void wrongOffer_isRefusedWithItsKey(String offers, String reason) {
    Config config =
        ConfigFactory.parseString("mycelium.programs.folders { " + offers + " }")
            .withFallback(ConfigFactory.load());
    assertThatThrownBy(() -> NodeSettings.from(config))
        .hasMessageContainingAll("mycelium.programs.folders.a", reason);
  }
}
