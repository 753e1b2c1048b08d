package io.mycelium.fleet.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.fleet.operator.RefusedException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** The input and the result of a component's operation {@code mycelium.drain}. */
public final class DataSteps {
  /** The limit of the steps that copy nothing. It includes loading the component. */
  public static final Duration LIMIT = Duration.ofSeconds(60);

  private static final int MAX_NAMED = 20;

  private DataSteps() {}

  /** The input of a step. */
  public static byte[] input(String node, String step) {
    return Json.write(Map.of("node", node, "step", step)).getBytes(UTF_8);
  }

  /** Describes the last copies that a result names, if any; refuses a malformed result. */
  public static Optional<String> lastCopies(String node, String step, String task, String result) {
    JsonNode json;
    try {
      json = Json.MAPPER.readTree(result);
    } catch (JsonProcessingException e) {
      throw new RefusedException("the result of task %s is not JSON".formatted(task), e);
    }
    JsonNode last = json.path("last");
    if (!last.isArray()) {
      throw new RefusedException("the result of task %s has no list 'last'".formatted(task));
    }
    if (last.isEmpty() || step.equals("resume")) {
      return Optional.empty();
    }
    String remedy = json.path("remedy").asText();
    return Optional.of(
        "%s %s the last copy of %s%s%s"
            .formatted(
                node,
                step.equals("removed") ? "had" : "has",
                last.valueStream()
                    .limit(MAX_NAMED)
                    .map(JsonNode::asText)
                    .collect(Collectors.joining(", ")),
                last.size() > MAX_NAMED ? " and %d more".formatted(last.size() - MAX_NAMED) : "",
                remedy.isEmpty() ? "" : "; " + remedy));
  }

  /** Describes a step that has failed, with the remedy. */
  public static String failure(String component, String node, String step, RefusedException why) {
    String remedy =
        step.equals("removed")
            ? "repeat it with 'mycelium node remove %s --force'".formatted(node)
            : "see 'mycelium get residents', and repeat the command";
    return "%s did not finish the step '%s' for its data on %s: %s; %s"
        .formatted(component, step, node, why.getMessage(), remedy);
  }
}
