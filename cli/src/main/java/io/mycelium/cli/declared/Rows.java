package io.mycelium.cli.declared;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.api.ComponentId;
import io.mycelium.cli.client.Answers;
import io.mycelium.distribution.extension.Table;
import io.mycelium.fleet.api.ApiRecord;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.operator.UndecidedException;
import io.mycelium.fleet.routes.ExtensionsApi;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Reads the rows of a declared table. */
public record Rows(ApiClient client, ComponentId component, Table table) {
  /** The facts that every row of a task has, beside its declared columns. */
  public record Row(String task, String node, String state, String detail, boolean ended)
      implements ApiRecord {
    /** Reads these facts from a row. */
    public static Row of(JsonNode row) {
      return Answers.facts(row, Row.class);
    }
  }

  /** The rows, and with {@code ended} also those of tasks that have ended. */
  List<JsonNode> all(boolean ended) {
    return read(Map.of("all", Boolean.toString(ended)));
  }

  /** The rows of this name or task, ended or not. */
  List<JsonNode> named(String name) {
    return name.isBlank() ? List.of() : read(Map.of("all", "true", "row", name));
  }

  /** The row of this name whose task has not ended. */
  public JsonNode open(String name) {
    return named(name).stream()
        .filter(row -> !hasEnded(row))
        .findFirst()
        .orElseThrow(
            () -> new RefusedException("no %s named '%s' runs".formatted(table.item(), name)));
  }

  /** The row of a task as it is now. */
  public JsonNode ofTask(String task) {
    return named(task).stream()
        .findFirst()
        .orElseThrow(
            () ->
                new UndecidedException(
                    "the fleet shows no %s for task %s".formatted(table.item(), task)));
  }

  /** Whether a row's task has ended. */
  public static boolean hasEnded(JsonNode row) {
    return Row.of(row).ended();
  }

  private List<JsonNode> read(Map<String, String> query) {
    List<JsonNode> rows = new ArrayList<>();
    String cursor = "";
    do {
      JsonNode page =
          client.json(
              ExtensionsApi.LIST_ROWS
                  .at(component, table.name())
                  .query(query)
                  .query("cursor", cursor.isEmpty() ? null : cursor));
      Answers.items(page).forEach(rows::add);
      cursor = Answers.next(page);
    } while (!cursor.isEmpty());
    return rows;
  }
}
