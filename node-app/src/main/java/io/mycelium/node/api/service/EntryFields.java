package io.mycelium.node.api.service;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.mycelium.actors.resident.Selector;
import io.mycelium.actors.task.body.Work;
import io.mycelium.api.NodeId;
import io.mycelium.audit.option.TaskOption;
import io.mycelium.audit.option.TaskOptionTable;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.NamedFile;
import io.mycelium.fleet.api.NodeNames;
import io.mycelium.fleet.api.TaskSubmission;
import io.mycelium.fleet.routes.FleetFile;
import io.mycelium.fleet.routes.JobsApi.TaskTemplate;
import io.mycelium.fleet.routes.TasksApi.TaskBody;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Translates the fields that services, residents and schedules share between an entry and a rule.
 *
 * @param ids the id of a node as an entry names it
 */
public record EntryFields(NodeNames names, UnaryOperator<String> ids) {
  /** The fields of a route's request, whose nodes are ids already. */
  public static final EntryFields OF_IDS =
      new EntryFields(NodeNames.NONE, UnaryOperator.identity());

  private static final Set<String> OPTIONS_WITH_NODES =
      TaskOptionTable.all().stream()
          .filter(TaskOption::namesNodes)
          .map(TaskOption::name)
          .collect(Collectors.toUnmodifiableSet());

  /** A longer or deeper input is exported as a string. */
  private static final int MAX_JSON_BYTES = 900;

  private static final int MAX_JSON_DEPTH = 16;

  /** The fields of a file, which may call nodes by their names. */
  public EntryFields(NodeNames names) {
    this(names, names::id);
  }

  public TaskTemplate template(FleetFile.TaskFields entry, List<NamedFile> files) {
    JsonNode input = entry.input();
    if (input != null && entry.inputBase64() != null) {
      throw new IllegalArgumentException(
          "it has both 'input' and 'input-base64'; give one of them");
    }
    byte[] bytes =
        input == null
            ? entry.inputBase64()
            : (input.isTextual() ? input.asText() : Json.write(input)).getBytes(UTF_8);
    Map<String, String> options = new TreeMap<>();
    entry.options().forEach((name, value) -> options.put(name, TaskBody.option(value)));
    return new TaskTemplate(
        entry.component(),
        entry.versions(),
        entry.operation(),
        bytes,
        null,
        withNodes(options, ids),
        files);
  }

  Selector selector(String on) {
    return Selector.parse(on, node -> new NodeId(ids.apply(node)));
  }

  public String on(Selector selector) {
    return selector.kind() == Selector.Kind.NODE
        ? new Selector(
                selector.kind(), selector.values().stream().map(this::name).sorted().toList())
            .toString()
        : selector.toString();
  }

  public Map<String, JsonNode> options(Work work) {
    return withNodes(TaskOptionTable.texts(work), this::name);
  }

  /** A node's name, if that leads back to the same id. */
  private String name(String id) {
    String name = names.nameOfId().getOrDefault(id, id);
    return names.find(name).equals(Optional.of(id)) ? name : id;
  }

  private static Map<String, JsonNode> withNodes(
      Map<String, String> options, UnaryOperator<String> node) {
    Map<String, JsonNode> json = new TreeMap<>();
    options.forEach(
        (name, text) ->
            json.put(
                name,
                new TextNode(
                    OPTIONS_WITH_NODES.contains(name)
                        ? TaskSubmission.items(options, name).stream()
                            .map(node)
                            .collect(Collectors.joining(","))
                        : text)));
    return json;
  }

  /** The most readable form that gives the same bytes; null if the input is empty or no text. */
  public static @Nullable JsonNode input(Work work) {
    if (work.input().length == 0 || binaryInput(work) != null) {
      return null;
    }
    String text = new String(work.input(), UTF_8);
    try {
      JsonNode json = Json.readObject(work.input(), "the input");
      boolean isSimple = work.input().length <= MAX_JSON_BYTES && isSimple(json, 0);
      return isSimple && Json.write(json).equals(text) ? json : new TextNode(text);
    } catch (ApiException notAnObject) {
      return new TextNode(text);
    }
  }

  /** The reader of fleet files reads a decimal number such as 1.10 as a string. */
  private static boolean isSimple(JsonNode json, int depth) {
    return depth <= MAX_JSON_DEPTH
        && !json.isFloatingPointNumber()
        && json.valueStream().allMatch(each -> isSimple(each, depth + 1));
  }

  public static byte @Nullable [] binaryInput(Work work) {
    return Arrays.equals(new String(work.input(), UTF_8).getBytes(UTF_8), work.input())
        ? null
        : work.input();
  }

  public static void requireAtMost(int limit, Map<String, ?> all, String what) {
    if (all.size() > limit) {
      throw new IllegalArgumentException(
          "the fleet would have %d %s, the limit is %d; remove some"
              .formatted(all.size(), what, limit));
    }
  }
}
