package io.mycelium.node.api.live;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.actors.resident.ResidentRule;
import io.mycelium.actors.service.ServiceRule;
import io.mycelium.audit.replay.Trail;
import io.mycelium.audit.replay.Trails;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.NodeNames;
import io.mycelium.fleet.api.Records;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.routes.FleetFile;
import io.mycelium.fleet.routes.FleetFile.ResidentEntry;
import io.mycelium.fleet.routes.FleetFile.ServiceEntry;
import io.mycelium.fleet.routes.ServicesApi.ServiceBody;
import io.mycelium.fleet.routes.TasksApi.ResidentBody;
import io.mycelium.node.api.service.EntryFields;
import io.mycelium.node.api.service.ResidentOrders;
import io.mycelium.node.api.service.ServiceOrders;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class ResourceTypesTest {
  private static final String TASK =
      """
      "component": "web", "operation": "serve", "versions": "^1.2.0", "on": "zone=east",
      "options": {"requires": ["a", "b"]}""";

  private static <T> T read(Class<T> type, String fields) {
    return Records.readStrictly(Json.literal("{%s}".formatted(fields)), type);
  }

  @Test
  void lists_ofTheThreeModules_nameTheSameKinds() {
    List<ResourceKind> added =
        Stream.of(ResourceKind.values())
            .filter(kind -> kind.isWork() && kind != ResourceKind.TASKS)
            .toList();

    assertThat(ResourceTypes.ALL)
        .map(ResourceType::kind)
        .containsExactlyInAnyOrderElementsOf(added);
    assertThat(Trails.ALL).map(Trail::kind).containsExactlyInAnyOrderElementsOf(added);
  }

  @Test
  void service_ofARequest_hasTheRuleOfTheSameEntry() {
    String own =
        """
        , "replicas": "1..3", "port": 80, "connections": 7, "idle": "2m", "drain-timeout": "9s",
        """;
    ServiceBody body = read(ServiceBody.class, TASK + own + "\"input-json\": {\"a\": 1}");
    ServiceEntry entry = read(ServiceEntry.class, TASK + own + "\"input\": {\"a\": 1}");

    assertThat(ServiceOrders.rule(ServiceEntry.of(body), EntryFields.OF_IDS))
        .isEqualTo(ServiceOrders.rule(entry, new EntryFields(NodeNames.NONE)));
  }

  @Test
  void hostName_isTakenOnlyFromAServiceOfTheSameFile() {
    ServiceRule rule =
        ServiceOrders.rule(read(ServiceEntry.class, TASK + ", \"port\": 80"), EntryFields.OF_IDS);
    ServiceRule wanted = rule.withHosts(List.of("shop.example"));
    var rivals = Map.of("late", rule.withHosts(List.of("blog.example", "shop.example")));

    assertThat(ServiceOrders.yielded(wanted, rivals, Set.of("web", "late")))
        .isEqualTo(Map.of("late", rule.withHosts(List.of("blog.example"))));
    assertThatThrownBy(() -> ServiceOrders.yielded(wanted, rivals, Set.of("web")))
        .hasMessageContaining("shop.example belongs to service 'late'");
  }

  @Test
  void resident_ofARequest_hasTheRuleOfTheSameEntry() {
    for (String batch : List.of("", ", \"batch\": 3")) {
      ResidentBody body = read(ResidentBody.class, TASK + batch + ", \"input\": \"aGk=\"");
      ResidentEntry entry = read(ResidentEntry.class, TASK + batch + ", \"input\": \"hi\"");

      assertThat(rule(ResidentEntry.of(body))).isEqualTo(rule(entry));
    }
  }

  private static ResidentRule rule(ResidentEntry entry) {
    return ResidentOrders.rule(ResidentOrders.order("web", entry, true, EntryFields.OF_IDS));
  }

  @Test
  void file_ofSections_isWrittenAsTheirEntries() {
    Map<String, ResidentEntry> residents =
        Map.of("web", read(ResidentEntry.class, TASK + ", \"input\": {\"b\": null, \"a\": [1]}"));
    Map<String, Map<String, String>> settings = Map.of("all", Map.of("key", ""));

    assertThat(
            Json.write(LiveFleetFile.fileOf(Map.of("residents", residents, "settings", settings))))
        .isEqualTo(
            Json.write(new FleetFile(Map.of(), residents, Map.of(), Map.of(), settings, null)));
  }
}
