package io.mycelium.node.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.node.api.http.RefusedLogin;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class RefusedLoginsTest {

  @Test
  void add_floodOfStrangers_isCounted_andHidesNoToken() {
    List<String> records = new ArrayList<>();
    RefusedLogins logins = new RefusedLogins((type, fields) -> records.add(type + fields), () -> 0);

    for (int i = 0; i < 1_000; i++) {
      logins.add(new RefusedLogin("127.0.0.1", "GET /v1/whoami", "", "invalid"));
    }
    logins.add(new RefusedLogin("127.0.0.1", "POST /v1/policy", "olga", "role"));
    logins.summarize();
    logins.summarize();

    assertThat(records).hasSize(22).endsWith("login.omitted{count=980}");
    assertThat(records.get(20)).contains("login.refused", "principal=olga");
  }
}
