package io.mycelium.machine.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.mycelium.actors.capability.NodeOffer;
import java.util.List;
import org.junit.jupiter.api.Test;

class OfferSettingsTest {
  private static NodeOffer offer(String text) {
    return OfferSettings.from(
        ConfigFactory.parseString("mycelium { %s }".formatted(text))
            .withFallback(ConfigFactory.defaultReference()));
  }

  @Test
  void defaults_areNoLabelsAndAllProcessors() {
    assertThat(offer(""))
        .isEqualTo(new NodeOffer(List.of(), Runtime.getRuntime().availableProcessors() * 1_000, 0));
  }

  @Test
  void labels_keepTheirText() {
    assertThat(offer("cpus = 1.5, labels { os = 1.10, gpu = no, acme.org/rack = 07 }"))
        .isEqualTo(new NodeOffer(List.of("acme.org/rack=07", "gpu=no", "os=1.10"), 1_500, 0));
  }

  @Test
  void wrongValue_isRefusedWithItsKey() {
    assertThatThrownBy(() -> offer("cpus = -1")).hasMessageContaining("mycelium.cpus is '-1'");
    assertThatThrownBy(() -> offer("labels.a = [1]")).hasMessageContaining("mycelium.labels");
    assertThatThrownBy(() -> offer("labels.a = b c"))
        .hasMessageContaining("mycelium.labels: label 'a=b c'");
  }
}
