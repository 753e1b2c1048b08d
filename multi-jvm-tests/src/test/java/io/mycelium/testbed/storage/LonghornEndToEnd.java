package io.mycelium.testbed.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.testbed.FleetExtension;
import io.mycelium.testbed.FleetPlan;
import io.mycelium.testbed.Internals;
import io.mycelium.testbed.TestJson;
import io.mycelium.testbed.Verbs;
import io.mycelium.testbed.support.PageRun;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The volume commands against a server that follows Longhorn's API. It is not a real Longhorn. */
@Tag("csi")
final class LonghornEndToEnd {
  private static final String STORAGE = "storage-management";
  private static final LonghornServer LONGHORN = new LonghornServer();

  @RegisterExtension
  static final FleetExtension FLEET =
      FleetExtension.of(
          FleetPlan.aFleet()
              .withNodes(1)
              .publishing(STORAGE, "10m")
              .withSetting("mycelium.instance.idle-grace", "5s")
              .withSetting("mycelium.unload.collection-interval", "1s")
              .withSetting(
                  "mycelium.configuration." + STORAGE + ".longhorn-url",
                  TestJson.write(LONGHORN.url())));

  private final Verbs verbs = FLEET.fleet().verbs();

  @AfterAll
  static void stop() {
    LONGHORN.close();
  }

  @Test
  void page_works_commandsCanBeRepeated_andVolumesInUseAreKept() throws Exception {
    assertThat(verbs.refused("volume", "list")).contains("401", "longhorn-authorization");
    PageRun.run(
        FLEET.fleet(),
        "components/storage-management/longhorn.md",
        Map.of("$TOKEN", LonghornServer.TOKEN));
    assertThat(LONGHORN.names()).isEmpty();
    verbs.done("volume", "create", "grown", "--size", "2MiB");
    verbs.done("volume", "expand", "grown", "--size", "4MiB");
    verbs.done("volume", "delete", "grown");

    for (int i = 0; i < 2; i++) {
      verbs.done("volume", "create", "db", "--size", "8MiB", "--replicas", "2");
      verbs.done("volume", "snapshot", "db", "first");
      verbs.done("volume", "create", "copy", "--from-snapshot", "first");
    }
    assertThat(TestJson.write(LONGHORN.volume("db"))).contains("\"numberOfReplicas\":2");
    assertThat(TestJson.write(LONGHORN.volume("copy"))).contains("snap://db/first", "\"8388608\"");
    assertThat(verbs.refused("volume", "create", "db", "--size", "4MiB")).contains("another size");
    assertThat(verbs.refused("volume", "expand", "db", "--size", "4MiB")).contains("can't shrink");
    assertThat(verbs.refused("volume", "expand", "none", "--size", "4MiB")).contains("no volume");
    assertThat(verbs.refused("volume", "snapshot", "copy", "first")).contains("already exists");

    LONGHORN.volume("copy").putAll(Map.of("state", "attached", "robustness", "degraded"));
    assertThat(verbs.done("volume", "list")).containsPattern("copy .*degraded");
    assertThat(verbs.refused("volume", "delete", "copy")).contains("in use by a Longhorn node");
    LONGHORN.volume("db").put("kubernetesStatus", Map.of("namespace", "shop", "pvcName", "orders"));
    assertThat(verbs.refused("volume", "delete", "db")).contains("in use by claim shop/orders");
    assertThat(LONGHORN.names()).containsExactlyInAnyOrder("db", "copy");

    verbs.done("resident", "remove", "storage");
    verbs.done("wait", "instance", "node-1/" + STORAGE, "--for", "slot=unloaded");
    assertThat(Internals.wholeLog(FLEET.fleet().directory()))
        .contains("Started up successfully")
        .doesNotContain(LonghornServer.TOKEN);
  }
}
