package io.mycelium.fleet.routes;

import static io.mycelium.fleet.api.ApiError.INVALID;
import static io.mycelium.fleet.api.ApiError.NOT_FOUND;
import static io.mycelium.fleet.routes.Body.json;
import static io.mycelium.fleet.routes.Body.report;
import static io.mycelium.fleet.routes.Detail.query;

import io.mycelium.fleet.api.ApiRecord;
import io.mycelium.fleet.api.Field;
import io.mycelium.fleet.api.ListPage;
import io.mycelium.fleet.api.Problem;
import io.mycelium.fleet.api.Protocol;
import io.mycelium.fleet.api.Report;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.api.ResourceKind;
import java.time.Instant;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The routes that list and describe resources. Two routes serve all kinds; each kind also has
 * operations of its own, so that a client knows its facts.
 */
public final class ResourcesApi {
  private static final Group API = new Group("resources");
  private static final Map<ResourceKind, Class<?>> BUILT_IN =
      Map.of(
          ResourceKind.NODES,
          NodeFacts.class,
          ResourceKind.INSTANCES,
          InstanceFacts.class,
          ResourceKind.TASKS,
          TaskStatusFacts.class,
          ResourceKind.SWARMS,
          SwarmFacts.class,
          ResourceKind.COMPONENTS,
          ComponentFacts.class,
          ResourceKind.RELEASES,
          ReleaseFacts.class,
          ResourceKind.STATEMENTS,
          StatementFacts.class,
          ResourceKind.KEYS,
          KeyFacts.class,
          ResourceKind.UPDATES,
          UpdateFacts.class,
          ResourceKind.PROBLEMS,
          Problem.class);

  private static final Detail TARGET =
      query(
          Protocol.TARGET,
          String.class,
          "For swarms: the id or name of the node that answers, instead of this one");
  private static final Detail WAIT =
      query(Protocol.WAIT, String.class, "For tasks. " + TasksApi.WAIT);

  public static final Operation<Void, ListPage> LIST_RESOURCES =
      API.get(
              "/v1/{kind}",
              "listResources",
              json(ListPage.class),
              "All resources of a kind: " + ResourceKind.names())
          .with(filters())
          .with(TARGET)
          .fails(INVALID, NOT_FOUND);

  public static final Operation<Void, Resource> GET_RESOURCE =
      API.get(
              "/v1/{kind}/{name}",
              "getResource",
              json(Resource.class),
              "The details of one resource")
          .with(WAIT, TARGET)
          .fails(NOT_FOUND);

  public static final Operation<Void, Report> LIST_STATEMENTS =
      API.get(
              "/v1/statements",
              "listStatements",
              report(StatementReportFacts.class, StatementFacts.class),
              "The release log's statements in readable form, with signers and times; or a page of the signed statements after an index, empty at the end of the log")
          .with(
              query(
                  "after",
                  long.class,
                  "The index of the last signed statement that the client has, 0 for none; if omitted, all statements are returned in readable form"),
              query(
                  "about",
                  String.class,
                  "With after: only the statements about these subjects, separated by commas. NAME is a component's keys and newest releases, NAME@VERSION adds a version, NAME@* all, and * is all keys"),
              query(
                  "outlines",
                  boolean.class,
                  "With after: one item with a page of the outlines that a summary signs"))
          .with(filters())
          .fails(INVALID);

  /** The end of the release log, and the index of its latest summary or 0. */
  public record StatementReportFacts(long lastIndex, long summary) implements ApiRecord {}

  /** A statement in words, or only its signed bytes. */
  public record StatementFacts(
      @Field(
              value = "Its index; with after, the signed bytes",
              of = {Long.class, byte[].class})
          Object statement,
      @Nullable Instant time,
      @Nullable List<String> signers,
      @Nullable String says)
      implements ApiRecord {}

  /** A key, and what it may sign. */
  public record KeyFacts(
      String key,
      String role,
      String signs,
      @Nullable Long rootVersion,
      @Nullable Integer threshold,
      @Field(name = "public") byte @Nullable [] publicKey,
      @Nullable Long revokedAt)
      implements ApiRecord {}

  /** A newer version of an instance, and the decision about it. */
  public record UpdateFacts(
      String update,
      String from,
      String to,
      String decision,
      String reason,
      boolean loaded,
      String component,
      String node,
      List<String> evidence)
      implements ApiRecord {}

  private ResourcesApi() {}

  /** {@link #LIST_RESOURCES} for one kind; only the OpenAPI document needs the facts. */
  public static Operation<Void, ListPage> listOf(ResourceKind kind, Class<?>... facts) {
    return API.get(
            "/v1/" + kind.path(),
            "list" + capitalized(kind.path()),
            json(ListPage.class, facts),
            "Lists the " + kind.path())
        .with(filters())
        .with(own(kind))
        .fails(INVALID);
  }

  /** {@link #GET_RESOURCE} for one kind; only the OpenAPI document needs the facts. */
  public static Operation<Void, Resource> oneOf(ResourceKind kind, Class<?>... facts) {
    return API.get(
            "/v1/" + kind.path() + "/{name}",
            "get" + capitalized(kind.singular()),
            json(Resource.class, facts),
            "The details of one of the " + kind.path())
        .with(kind == ResourceKind.TASKS ? new Detail[] {WAIT} : own(kind))
        .fails(NOT_FOUND);
  }

  private static Detail[] own(ResourceKind kind) {
    return kind == ResourceKind.SWARMS ? new Detail[] {TARGET} : new Detail[0];
  }

  static String capitalized(String word) {
    return Character.toUpperCase(word.charAt(0)) + word.substring(1);
  }

  /** The filters and the paging of lists. */
  static Detail[] filters() {
    String refused = "; refused for a kind without this filter";
    return new Detail[] {
      query("state", String.class, "Only those in this state" + refused),
      query("component", String.class, "Only those of this component" + refused),
      query(
          "node",
          String.class,
          "Only those on this node, by name or id, and without a state also the tasks that have left it"
              + refused),
      query("since", String.class, "Only those submitted or logged from this time on" + refused),
      query("until", String.class, "Only those submitted or logged before this time" + refused),
      query("search", String.class, "Only those whose name contains this text, in any case"),
      query("order", String.class, "oldest (the default) or newest"),
      query("limit", long.class, "The maximum number of items in a page, 1 to 10000"),
      query("cursor", String.class, "The field next of the page before")
    };
  }

  /** The facts of the kinds; those of a kind that users add are the answer of its operation. */
  public static Map<ResourceKind, Class<?>> facts(List<Operation<?, ?>> operations) {
    Map<ResourceKind, Class<?>> facts = new EnumMap<>(BUILT_IN);
    for (Operation<?, ?> operation : operations) {
      operation.addedKind().ifPresent(kind -> facts.put(kind, operation.answer().of().getFirst()));
    }
    return facts;
  }

  /** A call for all resources of a kind. */
  public static Call<Void, ListPage> all(ResourceKind kind) {
    return listOf(kind).at();
  }

  /** A call for one resource. */
  public static Call<Void, Resource> one(ResourceKind kind, Object name) {
    return oneOf(kind).at(name);
  }
}
