package io.mycelium.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.actors.event.Entities;
import io.mycelium.actors.relay.RelayEndpoint;
import io.mycelium.actors.task.TaskReply;
import io.mycelium.api.NodeId;
import io.mycelium.audit.saved.SavedFile;
import io.mycelium.distribution.download.Swarm;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.distribution.release.SignedStatement;
import io.mycelium.fleet.api.Access;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.api.Role;
import io.mycelium.fleet.routes.JobsApi;
import io.mycelium.fleet.routes.ReleasesApi;
import io.mycelium.fleet.routes.SchedulesApi;
import io.mycelium.fleet.routes.ServicesApi;
import io.mycelium.machine.settings.ViewSettings;
import io.mycelium.node.api.FakeFleet;
import io.mycelium.node.api.FleetApi;
import io.mycelium.node.api.openapi.OpenApi;
import io.mycelium.node.api.task.TaskBoard;
import io.mycelium.node.api.view.DeclaredTables;
import io.mycelium.node.api.view.JournalViews;
import io.mycelium.node.api.view.Timeline;
import io.mycelium.node.join.JoinRoutes;
import io.mycelium.persistence.JournalReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class OpenApiTest {
  private final List<Route> routes =
      OpenApi.serving(
          Stream.of(
                  FakeRemote.routes(new FakeFleet().api()),
                  JoinRoutes.refusing(),
                  Stream.of(JobsApi.SUBMIT_JOB, SchedulesApi.ADD_SCHEDULE, ServicesApi.ADD_SERVICE)
                      .map(adding -> Route.responding(adding, _ -> ApiResponse.ok(Map.of())))
                      .toList(),
                  views(),
                  ViewRoutes.over(
                      List::of, List::of, (_, _) -> new RelayEndpoint.Answer(200, "{}")))
              .flatMap(List::stream)
              .toList());
  private final JsonNode file = FakeRemote.document(routes);

  /** The routes over the views of a journal, which no test here reads. */
  private static List<Route> views() {
    FleetApi fleet = new FakeFleet().api();
    JournalReader journal = FakeRemote.port(JournalReader.class, fleet);
    Entities entities = FakeRemote.port(Entities.class, fleet);
    InstantSource clock = InstantSource.system();
    SavedFile file = new SavedFile(Path.of("unused"), journal, () -> "");
    TaskBoard tasks =
        new TaskBoard(
            journal, new ViewSettings(1, Duration.ofDays(1)), file.path(), file.basis(), clock);
    Timeline timeline = new Timeline(fleet.audit(), clock, Timeline.CAPACITY, file);
    return Stream.concat(
            new DeclaredTables(
                    Optional.<ReleaseLog>empty()::orElseThrow, entities, journal, tasks, List::of)
                .routes().stream(),
            new JournalViews(journal, entities, tasks, timeline, Map::of, List::of)
                .routes().stream())
        .toList();
  }

  @Test
  void file_comparedWithTheRoutes_saysTheSame() {
    Set<String> documented = new TreeSet<>();
    for (var path : file.path("paths").properties()) {
      path.getValue()
          .forEachEntry(
              (method, operation) ->
                  documented.add(
                      line(
                          method,
                          operation.path("x-route").asText(path.getKey()),
                          operation.path("x-access").asText(),
                          operation.has("requestBody"))));
    }
    Set<String> served = new TreeSet<>();
    for (Route route : routes) {
      String access = route.access().name().toLowerCase(Locale.ROOT);
      served.add(line(route.method(), route.template(), access, route.maxBodyBytes() > 0));
    }
    assertThat(documented).isEqualTo(served);
    assertThat(file.findPath("/v1/releases").findPath("maxLength").asInt())
        .isEqualTo(ReleasesApi.MAX_STATEMENT_BYTES);
  }

  @Test
  void operations_haveUniqueIds_andReferencesResolve() {
    assertThat(file.findValuesAsText("operationId"))
        .as("each route needs an Operation in fleet.routes")
        .hasSameSizeAs(file.findValues("x-access"))
        .contains("submitTask", "listTasks", "getNode")
        .doesNotHaveDuplicates()
        .allMatch(id -> id.matches("[a-z][A-Za-z]+"));
    assertThat(file.findValuesAsText("$ref"))
        .isNotEmpty()
        .allMatch(reference -> file.at(reference.substring(1)).isObject());
  }

  @Test
  void eachKind_isDescribedWithItsFacts() {
    for (ResourceKind kind : ResourceKind.values()) {
      assertThat(file.path("paths").has("/v1/" + kind.path() + "/{name}")).as(kind.path()).isTrue();
    }
    assertThat(file.at("/paths/~1v1~1jobs/get/responses/200").toString()).contains("Job");
  }

  @Test
  void declaredWordsAndLimits_comparedWithTheNode_areTheSame() {
    assertThat(ReleasesApi.MAX_STATEMENT_BYTES).isEqualTo(SignedStatement.MAX_BYTES);
    Map.of(
            "TaskState",
            TaskReply.Phase.values(),
            "SwarmFacts/properties/state",
            Swarm.State.values(),
            "TokenFacts/properties/role",
            Role.values())
        .forEach(
            (schema, words) ->
                assertThat(file.at("/components/schemas/" + schema + "/enum").toString())
                    .isEqualToIgnoringCase(Json.write(words).replace('_', '-')));
  }

  @Test
  void schemas_ofTheFirstRelease_keepTheirNames() {
    assertThat(file.at("/components/schemas").fieldNames())
        .toIterable()
        .contains("Error List Live Page Principal Readiness Report Resource Task".split(" "));
  }

  @Test
  void route_withoutAnOperation_isListedWithoutAnId() {
    Route added = new Route("GET", "/v1/added", Access.ADMIN, 0, _ -> ApiResponse.ok(Map.of()));

    JsonNode operation =
        FakeRemote.document(OpenApi.serving(List.of(added))).at("/paths/~1v1~1added/get");

    assertThat(operation.path("x-access").asText()).isEqualTo("admin");
    assertThat(operation.has("operationId")).isFalse();
  }

  @Test
  void schema_ofARecord_followsItsComponents() {
    JsonNode address = file.at("/components/schemas/MemberAddress");

    assertThat(address.path("properties").findValuesAsText("type"))
        .containsExactly("string", "integer", "integer");
    assertThat(address.path("required"))
        .extracting(JsonNode::asText)
        .containsExactly("host", "port");
  }

  @Test
  void parameters_comparedWithWhatRoutesRead_areTheSame() {
    for (Route route : FakeRemote.routes(new FakeFleet().api())) {
      JsonNode operation =
          file.path("paths").path(route.template()).path(route.method().toLowerCase(Locale.ROOT));
      Set<String> documented = new TreeSet<>();
      operation
          .path("parameters")
          .forEach(
              each -> documented.add(each.path("in").asText() + " " + each.path("name").asText()));
      documented.remove("header " + Traceparent.HEADER);
      assertThat(documented).as("%s %s", route.method(), route.template()).isEqualTo(readBy(route));
      operation
          .path("parameters")
          .forEach(
              each ->
                  assertThat(each.path("required").asBoolean())
                      .isEqualTo(each.path("in").asText().equals("path")));
    }
  }

  /** What the route asks its request for, seen by a request that notes it. */
  private static Set<String> readBy(Route route) {
    Set<String> read = new TreeSet<>();
    Map<String, String> path = new Noting("path", read);
    Matcher placeholder = Pattern.compile("\\{(\\w+)}").matcher(route.template());
    while (placeholder.find()) {
      String name = placeholder.group(1);
      path.put(name, name.equals("node") ? "a".repeat(NodeId.LENGTH) : "nodes");
    }
    try {
      var _ =
          route
              .handler()
              .handle(
                  new ApiRequest(
                      path,
                      new Noting("query", read),
                      "{}".getBytes(StandardCharsets.UTF_8),
                      false,
                      new Principal("test", Role.ADMIN)));
    } catch (ApiException | IllegalArgumentException e) {
      // It was asked all the same: the values are checked after they are read.
      assertThat(e.getMessage()).isNotEmpty();
    }
    return read;
  }

  private static final class Noting extends HashMap<String, String> {
    private static final long serialVersionUID = 1;
    private final String in;
    private final transient Set<String> read;

    Noting(String in, Set<String> read) {
      this.in = in;
      this.read = read;
    }

    @Override
    public @Nullable String get(Object key) {
      read.add(in + " " + key);
      return super.get(key);
    }

    @Override
    public String getOrDefault(Object key, String otherwise) {
      read.add(in + " " + key);
      return super.getOrDefault(key, otherwise);
    }
  }

  private static String line(String method, String path, String access, boolean body) {
    return "%s %s %s%s"
        .formatted(method.toUpperCase(Locale.ROOT), path, access, body ? " body" : "");
  }
}
