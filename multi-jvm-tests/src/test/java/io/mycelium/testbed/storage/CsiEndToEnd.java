package io.mycelium.testbed.storage;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.testbed.Fleet;
import io.mycelium.testbed.FleetExtension;
import io.mycelium.testbed.FleetPlan;
import io.mycelium.testbed.TestJson;
import io.mycelium.testbed.TestPrograms;
import io.mycelium.testbed.Verbs;
import io.mycelium.testbed.Waiting;
import io.mycelium.testbed.support.PageRun;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The CSI driver in a layer on the first node and in a process on the second, under grpcurl. */
@Tag("csi")
@SuppressWarnings("NullAway.Init")
final class CsiEndToEnd {
  private static final String STORAGE = "storage-management";
  private static final String EXT4 = "{'mount':{},'access_mode':{'mode':'SINGLE_NODE_WRITER'}}";

  @RegisterExtension
  static final FleetExtension FLEET =
      FleetExtension.of(
          FleetPlan.aFleet()
              .withNodes(2)
              .publishing(STORAGE, "10m")
              .withSetting("mycelium.instance.idle-grace", "3s")
              .withSetting("mycelium.unload.collection-interval", "1s")
              .withSetting("mycelium.nodes.node-2.isolation.components." + STORAGE, "process"));

  private final Fleet fleet = FLEET.fleet();
  private final Verbs verbs = fleet.verbs();
  @TempDir private Path temp;

  @AfterEach
  void unmountWhatIsLeft() {
    for (String name : List.of("trial", "staged")) {
      TestPrograms.run(
          TestPrograms.builder(List.of("umount", "--detach-loop", temp.resolve(name).toString())));
    }
  }

  @Test
  void page_works_theControllerReachesTheOtherNode_andTheDriverUnloads() throws Exception {
    PageRun.run(
        fleet,
        "components/storage-management/csi.md",
        Map.of(
            "csi.serve --on all", "csi.serve --on node=node-1 --input '%s'".formatted(input("one")),
            "/var/lib/kubelet/plugins/csi.mycelium.io/csi.sock", temp + "/one",
            "/mnt/trial", temp + "/trial"));
    verbs.done(
        "resident",
        "add",
        "two",
        "--component",
        STORAGE,
        "--operation",
        "csi.serve",
        "--on",
        "node=node-2",
        "--input",
        input("two"));
    verbs.done("wait", "resident", "two", "--for", "state=running");
    Waiting.awaitTrue("the second socket", Waiting.LIMIT, () -> Files.exists(temp.resolve("two")));
    JsonNode there =
        TestJson.parse(done("two", "Node/NodeGetInfo", "{}")).path("accessibleTopology");
    String staged = "'volume_id':'far','staging_target_path':'%s/staged'".formatted(temp);
    String stage = "{%s,'volume_capability':%s}".formatted(staged, EXT4);

    done(
        "one",
        "Controller/CreateVolume",
        "{'name':'far','capacity_range':{'required_bytes':8388608},'volume_capabilities':[%s],'accessibility_requirements':{'requisite':[%s]}}"
            .formatted(EXT4, there));
    assertThat(call("one", "Node/NodeStageVolume", stage).output())
        .contains("FailedPrecondition", "use it there");
    done("two", "Node/NodeStageVolume", stage);
    Files.writeString(temp.resolve("staged/file"), "not yet flushed");
    done("one", "Controller/CreateSnapshot", "{'name':'s','source_volume_id':'far'}");
    done("two", "Node/NodeUnstageVolume", "{%s}".formatted(staged));
    done("one", "Controller/DeleteVolume", "{'volume_id':'far'}");
    done(
        "one",
        "Controller/CreateVolume",
        "{'name':'far','volume_capabilities':[%s],'volume_content_source':{'snapshot':{'snapshot_id':'s'}}}"
            .formatted(EXT4));
    done("two", "Node/NodeStageVolume", stage);
    assertThat(temp.resolve("staged/file")).hasContent("not yet flushed");
    done("two", "Node/NodeUnstageVolume", "{%s}".formatted(staged));

    verbs.done("resident", "remove", "storage");
    verbs.done("resident", "remove", "csi");
    verbs.done("resident", "remove", "two");
    for (String node : List.of("node-1", "node-2")) {
      verbs.done("wait", "instance", node + "/" + STORAGE, "--for", "slot=unloaded");
    }
    assertThat(temp.resolve("one")).doesNotExist();
  }

  private String input(String socket) {
    return "{\"socket\":\"%s/%s\"}".formatted(temp, socket);
  }

  private String done(String socket, String method, String request) {
    Verbs.Ended ended = call(socket, method, request);
    assertThat(ended.code()).as(ended.output()).isZero();
    return ended.output();
  }

  private Verbs.Ended call(String socket, String method, String request) {
    String proto = fleet.projectHome() + "/components/" + STORAGE + "/src/main/proto";
    return TestPrograms.run(
        TestPrograms.builder(
            List.of(
                "grpcurl",
                "-plaintext",
                "-import-path",
                proto,
                "-proto",
                "csi.proto",
                "-d",
                request.replace('\'', '"'),
                "unix://" + temp.resolve(socket),
                "csi.v1." + method)));
  }
}
