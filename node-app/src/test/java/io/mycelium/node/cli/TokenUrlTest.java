package io.mycelium.node.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.mycelium.node.identity.FleetDirectory;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class TokenUrlTest {
  @Test
  void revoke_withTheUrlOfAnotherFleet_asksThatFleetAndLeavesTheDirectory(@TempDir Path temp)
      throws IOException {
    Path data = temp.resolve("fleet");
    var _ = FleetDirectory.openOrFound(data, InstantSource.system(), new SecureRandom());
    run(data, "token create alice --role viewer");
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
      run(data, "token revoke alice --url http://127.0.0.1:" + other.getAddress().getPort());
    } finally {
      other.stop(0);
    }

    assertThat(asked).contains("/v1/tokens/alice/revoke");
    assertThat(run(data, "token list")).contains("alice");
  }

  private static String run(Path data, String line) {
    StringWriter out = new StringWriter();
    List<String> words = new ArrayList<>(List.of(line.split(" ", -1)));
    words.add("--data=" + data);
    RootCommand.commandLine()
        .setOut(new PrintWriter(out, true))
        .setErr(new PrintWriter(out, true))
        .execute(words.toArray(String[]::new));
    return out.toString();
  }
}
