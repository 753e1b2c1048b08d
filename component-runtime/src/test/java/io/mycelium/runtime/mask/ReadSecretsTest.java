package io.mycelium.runtime.mask;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.mycelium.api.Audit;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class ReadSecretsTest {
  private final ReadSecrets secrets = new ReadSecrets();
  private final List<byte[]> events = new ArrayList<>();
  private final Audit audit =
      new MaskedAudit(
          (_, _, event) -> {
            events.add(event);
            return events.size();
          },
          secrets);

  @BeforeEach
  void read() {
    secrets.add("TOKEN=made-up-token\n\"user\": \"made-up-user\"".getBytes(UTF_8));
  }

  @Test
  void text_thatWasCutWithinTheValueOfASetting_isMasked() {
    String filler = ".".repeat(250);

    assertThat(secrets.masked(filler + "made-up-to")).isEqualTo(filler + "***");
  }

  @Test
  void auditEvent_ofTextOrJson_isMasked_andStaysJson() {
    audit.append("a", 1, "login made-up-token".getBytes(UTF_8));
    audit.append("a", 1, "{\"all\":[{\"user\":\"made-up-user\"},1,null]}".getBytes(UTF_8));

    assertThat(events.stream().map(event -> new String(event, UTF_8)))
        .containsExactly("login ***", "{\"all\":[{\"user\":\"***\"},1,null]}");
  }

  @Test
  void auditEvent_ofOtherBytes_isKeptAsItIs_orRefused() {
    byte[] plain = {0, -1, 'a'};

    audit.append("a", 1, plain);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> audit.append("a", 1, "\0\rmade-up-token".getBytes(UTF_8)))
        .withMessageContaining("holds a secret");

    assertThat(events).containsExactly(plain);
  }
}
