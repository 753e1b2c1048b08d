package io.mycelium.cli.fleet;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import io.mycelium.cli.client.Answers;
import io.mycelium.cli.client.TimeConverter;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.ListPage;
import io.mycelium.fleet.api.ListQuery;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.routes.Call;
import io.mycelium.fleet.routes.ResourcesApi;
import java.time.Instant;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The filters and pages of {@code get}. */
final class ListOptions {
  @Option(names = "--state", description = "Only those in this state.")
  private @Nullable String state;

  @Option(names = "--component", description = "Only those of this component.")
  private @Nullable String component;

  @Option(
      names = "--on",
      paramLabel = "NODE",
      description = "Only those on this node. Without --state, also the tasks that have left it.")
  private @Nullable String node;

  @Option(
      names = "--since",
      paramLabel = "TIME",
      converter = TimeConverter.class,
      description = "Only those submitted or published from this time on. " + TimeConverter.HELP)
  private @Nullable Instant since;

  @Option(
      names = "--until",
      paramLabel = "TIME",
      converter = TimeConverter.class,
      description = "Only those submitted or published before this time.")
  private @Nullable Instant until;

  @Option(names = "--newest-first", description = "Reverses the order.")
  private boolean newestFirst;

  @Option(names = "--limit", paramLabel = "N", description = "Shows one page of at most N.")
  private @Nullable Long limit;

  @Option(names = "--cursor", description = "Continues after the page that printed this cursor.")
  private @Nullable String cursor;

  /** The items: one page with {@code --limit}, else all pages. A hint goes to {@code hints}. */
  ArrayNode items(ApiClient client, ResourceKind kind, Consumer<String> hints) {
    ArrayNode items = Json.MAPPER.createArrayNode();
    String next = "";
    do {
      JsonNode page = client.json(call(kind, next.isEmpty() ? cursor : next));
      Answers.items(page).forEach(items::add);
      next = Answers.next(page);
    } while (!next.isEmpty() && limit == null);
    if (!next.isEmpty()) {
      hints.accept("there are more; continue with --cursor " + next);
    } else if (kind == ResourceKind.TASKS
        && call(kind, cursor).target().equals(ResourcesApi.all(kind).target())
        && items.size() >= ListQuery.MAX_LIMIT) {
      hints.accept("older finished tasks are left out; list them with --newest-first or a filter");
    }
    return items;
  }

  private Call<Void, ListPage> call(ResourceKind kind, @Nullable String after) {
    Call<Void, ListPage> all = ResourcesApi.all(kind);
    Call<Void, ListPage> some =
        all.query("state", state)
            .query("component", component)
            .query("node", node)
            .query("since", since)
            .query("until", until)
            .query("order", newestFirst ? "newest" : null)
            .query("cursor", after);
    return some.target().equals(all.target()) && limit == null
        ? all
        : some.query("limit", limit == null ? ListQuery.MAX_LIMIT : limit);
  }
}
