package io.mycelium.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.machine.identity.FleetDirectory;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class UpNameTest {
  @TempDir private Path data;

  @Test
  void name_thatIsInvalidOrLacksAnAddress_isRefusedBeforeFounding() {
    assertThat(refused("--name", "first")).contains("--name needs --advertise");
    assertThat(refused("--name", "../x", "--advertise", "127.0.0.2")).contains("the name '../x'");
    assertThat(data).isEmptyDirectory();
  }

  @Test
  void name_ofAnExistingNode_canNotChange() {
    FleetDirectory fleet =
        FleetDirectory.openOrFound(data, InstantSource.system(), new SecureRandom());
    fleet.admit("first", InstantSource.system(), new SecureRandom());

    assertThat(refused("--name", "Second", "--advertise", "127.0.0.2"))
        .contains("has first, which can't be renamed to second");
    assertThat(fleet.nodeNames()).containsExactly("first");
  }

  private String refused(String... options) {
    List<String> arguments = new ArrayList<>(List.of("up", "--data", data.toString()));
    arguments.addAll(List.of(options));
    StringWriter err = new StringWriter();
    String[] all = arguments.toArray(String[]::new);
    int code = RootCommand.commandLineFor(all).setErr(new PrintWriter(err, true)).execute(all);
    assertThat(code).as(err.toString()).isOne();
    return err.toString();
  }
}
