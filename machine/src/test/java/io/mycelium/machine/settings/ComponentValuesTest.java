package io.mycelium.machine.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.entry;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.mycelium.api.ComponentId;
import io.mycelium.api.Configuration;
import io.mycelium.runtime.HeldConfiguration;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ComponentValuesTest {
  private static final ComponentId MAIL = new ComponentId("acme.mail");

  @TempDir private Path directory;

  private ComponentValues of(String node, String text) throws IOException {
    Path file = Files.writeString(directory.resolve("mycelium.conf"), text);
    Config all =
        ConfigFactory.parseFile(file.toFile()).withFallback(ConfigFactory.load()).resolve();
    return NodeSettings.from(MemberSettings.forNode(node, all)).components();
  }

  @Test
  void settings_ofAComponent_areReadAsTheyWereWritten() throws IOException {
    ComponentValues values =
        of(
            "node-1",
            """
            mycelium.configuration {
              "acme.mail" {
                greeting = "Hi, you"
                retries = 007
                smtp { host = relay, timeout = 30 s }
                "smtp.tls" = true
                path = ${PATH}
              }
            }
            """);

    Configuration mail = values.of(MAIL);
    assertThat(mail.keys())
        .containsExactly("greeting", "path", "retries", "smtp.host", "smtp.timeout", "smtp.tls");
    assertThat(mail.text("greeting")).contains("Hi, you");
    assertThat(mail.text("retries")).contains("007");
    assertThat(mail.text("path")).contains(System.getenv("PATH"));
    assertThat(mail.flag("smtp.tls", false)).isTrue();
    assertThat(mail.duration("smtp.timeout", Duration.ZERO)).isEqualTo(Duration.ofSeconds(30));
    assertThat(values.of(new ComponentId("acme.other")).keys()).isEmpty();
  }

  @Test
  void settings_ofOneNode_standAboveThoseOfAllAndTakeThemAway() throws IOException {
    String text =
        """
        mycelium {
          configuration."acme.mail" { greeting = Hi, every = 1m, debug = true }
          nodes.node-2.configuration."acme.mail" { greeting = Ahoy, debug = null }
        }
        """;

    assertThat(HeldConfiguration.valuesOf(of("node-1", text).of(MAIL)))
        .isEqualTo(Map.of("greeting", "Hi", "every", "1m", "debug", "true"));
    assertThat(HeldConfiguration.valuesOf(of("node-2", text).of(MAIL)))
        .isEqualTo(Map.of("greeting", "Ahoy", "every", "1m"));
  }

  @Test
  void settings_asTheyAreShown_sayWhereAndNotWhat() throws IOException {
    ComponentValues values =
        of("node-1", "mycelium.configuration {\n  \"acme.mail\" { password = s3cret }\n}");

    assertThat(values.origins(MAIL))
        .containsExactly(entry("password", directory.resolve("mycelium.conf") + ": 2"));
    assertThat(values.toString()).contains("acme.mail", "password").doesNotContain("s3cret");
  }

  @Test
  void settings_thatCanNotBe_areRefusedByTheirKeyAndWithoutTheirValue() {
    refused("acme = s3cret", "mycelium.configuration.\"acme\": expected a component");
    refused("\"Not a name\" { a = s3cret }", "mycelium.configuration.\"Not a name\"");
    refused("acme { a = [s3cret] }", "mycelium.configuration.\"acme\": setting 'a' is a list");
    refused("acme { a.b = s3cret, \"a.b\" = s3cret }", "setting 'a.b' occurs twice");
    refused(
        "acme { a = \"%s\" }".formatted("s3cret".repeat(1000)),
        "mycelium.configuration.\"acme\": the value of setting 'a' has 6000 characters, limit"
            + " 4096");
  }

  private void refused(String settings, String why) {
    assertThatThrownBy(() -> of("node-1", "mycelium.configuration { %s }".formatted(settings)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(why)
        .hasMessageNotContaining("s3cret");
  }
}
