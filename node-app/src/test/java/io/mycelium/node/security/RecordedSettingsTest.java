package io.mycelium.node.security;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class RecordedSettingsTest {
  @Test
  void of_namesWhatWasSet_withoutDefaultsAndSecrets() {
    Config settings =
        ConfigFactory.parseString(
                """
        mycelium { zone = north, journal.cassandra.password = s1, configuration.acme.any = s2
          witnesses = ["https://ada:s3@example.org/head"], other = [{key = s4}] }
        """)
            .withFallback(ConfigFactory.defaultReference());

    assertThat(RecordedSettings.of(settings))
        .containsExactly(
            Map.of(
                "zone",
                "north",
                "journal.cassandra.password",
                "(set)",
                "configuration.acme.any",
                "(set)",
                "witnesses",
                "(set)",
                "other",
                "(set)"));
  }
}
