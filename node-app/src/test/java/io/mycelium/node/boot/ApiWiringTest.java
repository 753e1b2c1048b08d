package io.mycelium.node.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.machine.warden.KeptPort;
import io.mycelium.node.api.http.HttpApi;
import io.mycelium.node.api.http.HttpSettings;
import io.mycelium.node.api.http.Tokens;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ApiWiringTest {
  @TempDir private Path temp;

  private HttpApi start(KeptPort kept) {
    return ApiWiring.start(
        HttpSettings.loopback(0), kept, new Tokens(List::of), List.of(), _ -> {});
  }

  @Test
  void port_isKept_alsoWhileAnotherProcessHasIt() {
    KeptPort kept = new KeptPort(temp, "node-1");
    int port;
    try (HttpApi first = start(kept);
        HttpApi second = start(kept)) {
      port = first.port();
      assertThat(second.port()).isNotEqualTo(port);
    }
    try (HttpApi again = start(kept)) {
      assertThat(again.port()).isEqualTo(port);
    }
  }
}
