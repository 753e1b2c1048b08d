package io.mycelium.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.kit.harness.ComponentHarness;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class VolumeOperationsTest {
  @RegisterExtension
  final ComponentHarness node =
      ComponentHarness.of("io.mycelium.storage.StorageManagement").withDataQuota(41 << 20);

  private String run(String operation, String input) {
    return node.run(operation, input.replace('\'', '"')).replace('"', '\'');
  }

  private String refusal(String operation, String input) {
    return node.submit(operation, input.replace('\'', '"')).failure();
  }

  @Test
  void operations_canBeRepeated_andRefuseWhatDoesNotFit() {
    assertThat(run("create", "{'name':'Data','size':'7.5 mib'}")).contains("'size':'8 MiB'");
    assertThat(run("create", "{'name':'data','size':'8MiB'}")).contains("'state':'healthy'");
    assertThat(refusal("create", "{'name':'data','size':'9MiB'}")).contains("exists with another");
    assertThat(refusal("create", "{'name':'../x','size':'1MiB'}")).contains("'../x' must be");
    assertThat(refusal("create", "{'name':'x','size':'10'}")).contains("from 1 MiB to 16 TiB");
    assertThat(refusal("create", "{'name':'x','size':'1 GB'}")).contains("MiB, GiB or TiB");
    assertThat(refusal("create", "{'name':'x','size':'1GiB'}")).contains("room for 25 MiB");

    assertThat(run("snapshot", "{'name':'data','snapshot':'s'}")).contains("'volume':'data'");
    assertThat(run("expand", "{'name':'data','size':'16MiB'}")).contains("'size':'16 MiB'");
    assertThat(refusal("expand", "{'name':'data','size':'8MiB'}")).contains("can't shrink");
    assertThat(refusal("create", "{'name':'x','size':'18MiB','from-volume':'data'}"))
        .as("the empty snapshot takes no quota")
        .contains("room for 17 MiB");
    assertThat(run("delete", "{'name':'data'}")).isEqualTo("{'deleted':true}");
    assertThat(run("delete", "{'name':'data'}")).isEqualTo("{'deleted':false}");

    assertThat(refusal("create", "{'name':'x','size':'4MiB','from-snapshot':'s'}"))
        .contains("at least 8 MiB");
    assertThat(run("create", "{'name':'b','size':'20MiB','from-snapshot':'s'}")).contains("20 MiB");
    assertThat(refusal("snapshot", "{'name':'b','snapshot':'s'}")).contains("of volume data");
    assertThat(run("list", "{}")).contains("'name':'b'").containsOnlyOnce("'name'");
    assertThat(run("delete-snapshot", "{'name':'s'}")).isEqualTo("{'deleted':true}");
    assertThat(run("list", "{'snapshots':true}")).contains("'items':[]");
  }
}
