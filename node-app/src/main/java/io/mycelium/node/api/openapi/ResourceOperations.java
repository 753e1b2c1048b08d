package io.mycelium.node.api.openapi;

import static io.mycelium.fleet.api.ApiError.INVALID;
import static io.mycelium.fleet.api.ApiError.NOT_FOUND;
import static io.mycelium.node.api.openapi.Operation.get;
import static io.mycelium.node.api.openapi.Schema.ANY;
import static io.mycelium.node.api.openapi.Schema.INTEGER;
import static io.mycelium.node.api.openapi.Schema.OBJECT;
import static io.mycelium.node.api.openapi.Schema.TEXT;
import static io.mycelium.node.api.openapi.Schema.list;
import static io.mycelium.node.api.openapi.Schema.mapOf;
import static io.mycelium.node.api.openapi.Schema.report;
import static io.mycelium.node.api.openapi.Schema.resource;

import io.mycelium.fleet.api.ResourceKind;
import java.util.ArrayList;
import java.util.List;

/**
 * The operations that list and describe resources. Two routes serve all kinds; each kind also gets
 * operations of its own, so that a generated client knows its facts.
 */
final class ResourceOperations {
  private static final String LIST = "/v1/{kind}";
  private static final String ONE = "/v1/{kind}/{name}";
  private static final String OF_SWARMS =
      "For swarms: the id or name of the node that answers, instead of this one";

  private static final Schema ANY_RESOURCE = resource("Resource", mapOf(ANY));

  /** No operation names these, but released documents have them, and others may refer to them. */
  static final List<Schema> GENERIC_ANSWERS =
      List.of(
          list(ANY_RESOURCE).named("List"),
          report("Report", OBJECT, ANY_RESOURCE),
          Schema.feed(ANY_RESOURCE).named("Page"));

  private ResourceOperations() {}

  static List<Operation> all() {
    Schema statements =
        report("StatementReport", OBJECT.with("last-index", INTEGER), ReleaseSchemas.STATEMENT);
    List<Operation> all = new ArrayList<>();
    all.add(
        listing(get(LIST, "listResources", "All resources of a kind: " + ResourceKind.names()))
            .query("target", TEXT, OF_SWARMS)
            .answers(list(ANY_RESOURCE))
            .fails(NOT_FOUND));
    all.add(
        get(ONE, "getResource", "The details of one resource")
            .query("wait", TEXT, "For tasks. " + TaskOperations.WAIT)
            .query("target", TEXT, OF_SWARMS)
            .answers(ANY_RESOURCE)
            .fails(NOT_FOUND));
    all.add(
        listing(
            get(
                    "/v1/statements",
                    "listStatements",
                    "The release log's statements in readable form, with signers and times; or a page of the signed statements after an index, empty at the end of the log")
                .query(
                    "after",
                    INTEGER,
                    "The index of the last signed statement that the client has, 0 for none; if omitted, all statements are returned in readable form")
                .answers(statements)));
    for (ResourceKind kind : ResourceKind.values()) {
      String path = "/v1/" + kind.path();
      String plural = kind.name().charAt(0) + kind.path().substring(1);
      String singular = plural.substring(0, plural.length() - 1);
      if (kind != ResourceKind.STATEMENTS) {
        Operation list = get(path, "list" + plural, "Lists the " + kind.path());
        all.add(ofKind(kind, listing(list)).answers(list(schema(kind))).servedBy(LIST));
      }
      Operation one =
          get(path + "/{name}", "get" + singular, "The details of one of the " + kind.path());
      all.add(ofKind(kind, one).answers(schema(kind)).fails(NOT_FOUND).servedBy(ONE));
    }
    return all;
  }

  private static Operation ofKind(ResourceKind kind, Operation operation) {
    return kind == ResourceKind.SWARMS ? operation.query("target", TEXT, OF_SWARMS) : operation;
  }

  /** Adds the filters and the paging of lists. */
  static Operation listing(Operation list) {
    String refused = "; refused for a kind without this filter";
    return list.query("state", TEXT, "Only those in this state" + refused)
        .query("component", TEXT, "Only those of this component" + refused)
        .query("node", TEXT, "Only those on this node, by name or id" + refused)
        .query("since", TEXT, "Only those submitted or logged from this time on" + refused)
        .query("until", TEXT, "Only those submitted or logged before this time" + refused)
        .query("search", TEXT, "Only those whose name contains this text, in any case")
        .query("order", TEXT, "oldest (the default) or newest")
        .query("limit", INTEGER, "The maximum number of items in a page, 1 to 10000")
        .query("cursor", TEXT, "The field next of the page before")
        .fails(INVALID);
  }

  private static Schema schema(ResourceKind kind) {
    return switch (kind) {
      case NODES -> FleetSchemas.NODE;
      case INSTANCES -> FleetSchemas.INSTANCE;
      case TASKS -> FleetSchemas.TASK;
      case RESIDENTS -> FleetSchemas.RESIDENT;
      case SWARMS -> FleetSchemas.SWARM;
      case COMPONENTS -> ReleaseSchemas.COMPONENT;
      case RELEASES -> ReleaseSchemas.RELEASE;
      case STATEMENTS -> ReleaseSchemas.STATEMENT;
      case KEYS -> ReleaseSchemas.KEY;
      case UPDATES -> ReleaseSchemas.UPDATE;
    };
  }
}
