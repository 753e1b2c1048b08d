package io.mycelium.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import java.util.List;
import java.util.Map;
import org.apache.pekko.cluster.Valid$;
import org.junit.jupiter.api.Test;

class NeighbouringVersionsTest {
  private static Object check(String other, String own) {
    return new NeighbouringVersions()
        .check(
            ConfigFactory.parseMap(Map.of(NeighbouringVersions.KEY, other)),
            ConfigFactory.parseMap(Map.of(NeighbouringVersions.KEY, own)));
  }

  @Test
  void check_acceptsOneMinorVersionEitherWay_andNamesBothOtherwise() {
    assertThat(List.of(check("0.2.7", "0.3.0"), check("0.10.0", "0.9.1-rc1")))
        .containsOnly(Valid$.MODULE$);
    assertThat(check("0.2.0", "0.4.0").toString()).contains("0.4.0 and 0.2.0");
    assertThat(check("1.2.0", "0.2.0").toString()).contains("0.2.0 and 1.2.0");
  }
}
