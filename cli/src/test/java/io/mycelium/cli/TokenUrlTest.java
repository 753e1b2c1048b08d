package io.mycelium.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.identity.Machine;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class TokenUrlTest {
  @Test
  void revoke_withTheUrlOfAnotherFleet_asksThatFleetAndNotTheDefaultDirectory(@TempDir Path temp)
      throws IOException {
    Path data = temp.resolve(".mycelium/fleet");
    var _ = FleetDirectory.openOrFound(data, InstantSource.system(), new SecureRandom());
    run(temp, "token create alice --role viewer");
    List<String> asked = new CopyOnWriteArrayList<>();
    HttpServer other =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    other.createContext(
        "/",
        exchange -> {
          asked.add(exchange.getRequestURI().getPath());
          exchange.sendResponseHeaders(404, -1);
          exchange.close();
        });
    other.start();
    try {
      run(temp, "token revoke alice --url http://127.0.0.1:" + other.getAddress().getPort());
    } finally {
      other.stop(0);
    }

    assertThat(asked).contains("/v1/tokens/alice/revoke");
    assertThat(run(temp, "token list")).contains("alice");
  }

  @Test
  void change_onAStoppedMachineOfSeveral_isNotReportedAsDone(@TempDir Path temp) {
    Path data = temp.resolve(".mycelium/fleet");
    var _ = FleetDirectory.openOrFound(data, InstantSource.system(), new SecureRandom());
    new Machine("10.0.0.1", "", "", "").write(data);

    assertThat(run(temp, "token create alice --role viewer"))
        .contains("valid on this machine only");
    assertThat(List.of(run(temp, "token revoke alice"), run(temp, "token revoke alice")))
        .allSatisfy(
            said ->
                assertThat(said)
                    .contains("revoked on this machine only")
                    .doesNotContain("revoked alice"));
    assertThat(run(temp, "token list")).doesNotContain("alice");
  }

  private static String run(Path home, String line) {
    String[] arguments = line.split(" ", -1);
    StringWriter out = new StringWriter();
    String before = System.setProperty("user.home", home.toString());
    try {
      RootCommand.commandLineFor(arguments)
          .setOut(new PrintWriter(out, true))
          .setErr(new PrintWriter(out, true))
          .execute(arguments);
    } finally {
      System.setProperty("user.home", before);
    }
    return out.toString();
  }
}
