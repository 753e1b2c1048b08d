package io.mycelium.node.secret;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.routes.FleetFileApi;
import io.mycelium.fleet.routes.JobsApi;
import io.mycelium.fleet.routes.Operation;
import io.mycelium.fleet.routes.SettingsApi;
import io.mycelium.fleet.routes.TasksApi;
import io.mycelium.node.api.http.Route;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Refuses the requests that would store a secret as an input or a live setting. It stands before
 * the routes, so that it holds for every client, and work that is stored already goes on.
 *
 * @param publicNames the arguments that may have any value
 * @param isTokenName whether a text is the name of an API token
 */
public record ArgumentGuard(
    FleetSecrets secrets, Supplier<Set<String>> publicNames, Predicate<String> isTokenName) {
  private static final String INPUT = "input";

  /** The same routes behind the check. */
  public List<Route> over(List<Route> routes) {
    return routes.stream()
        .map(
            route ->
                Optional.ofNullable(route.operation())
                    .flatMap(ArgumentGuard::checkOf)
                    .map(check -> guarded(route, check))
                    .orElse(route))
        .toList();
  }

  private Route guarded(Route route, BiConsumer<SecretArguments, JsonNode> check) {
    return route.with(
        request -> {
          check.accept(argumentsOf(request.who()), Json.readObject(request.body(), "the body"));
          return route.handler().handle(request);
        });
  }

  /** An accepted name confirms a guess, so a limited token's names are those of its components. */
  private SecretArguments argumentsOf(Principal caller) {
    return new SecretArguments(
        publicNames.get(),
        secrets.credentials()::areIn,
        name ->
            (caller.components().isEmpty() && isTokenName.test(name))
                || secrets.credentials().hasName(name, caller::mayUse));
  }

  private static Optional<BiConsumer<SecretArguments, JsonNode>> checkOf(
      Operation<?, ?> operation) {
    if (operation.equals(SettingsApi.CHANGE_SETTING)) {
      return Optional.of(
          (arguments, body) ->
              checkSetting(arguments, body.path("key").asText(), body.path("value")));
    }
    if (operation.equals(FleetFileApi.APPLY_FLEET) || operation.equals(FleetFileApi.DIFF_FLEET)) {
      return Optional.of(ArgumentGuard::checkFile);
    }
    boolean takesWork =
        List.of(TasksApi.SUBMIT_TASK, TasksApi.SUBMIT_TASKS, JobsApi.STORE_ITEMS)
                .contains(operation)
            || operation.addedKind().filter(ResourceKind::isWork).isPresent();
    return takesWork ? Optional.of(ArgumentGuard::checkWork) : Optional.empty();
  }

  private static void checkWork(SecretArguments arguments, JsonNode body) {
    body.path("tasks").forEach(task -> checkWork(arguments, task));
    JsonNode task = body.has("task") ? body.path("task") : body;
    Stream.concat(Stream.of(task), body.path("items").valueStream())
        .forEach(work -> checkInput(arguments, work.path("input-json"), work.path(INPUT)));
  }

  private static void checkFile(SecretArguments arguments, JsonNode file) {
    for (JsonNode section : file) {
      for (JsonNode entry : section) {
        checkInput(arguments, entry.path(INPUT), entry.path("input-base64"));
      }
    }
    for (JsonNode scope : file.path("settings")) {
      scope.forEachEntry((key, value) -> checkSetting(arguments, key, value));
    }
  }

  private static void checkSetting(SecretArguments arguments, String key, JsonNode value) {
    int colon = key.indexOf(':');
    if (colon > 0) {
      check(arguments, key.substring(colon + 1), value);
    }
  }

  private static void checkInput(SecretArguments arguments, JsonNode json, JsonNode base64) {
    check(arguments, INPUT, json.isTextual() ? SecretArguments.parsed(json.asText()) : json);
    if (base64.isTextual()) {
      try {
        check(arguments, INPUT, SecretArguments.parsed(new String(base64.binaryValue(), UTF_8)));
      } catch (IOException _) {
        // The route refuses a field that is not Base64.
      }
    }
  }

  private static void check(SecretArguments arguments, String name, JsonNode value) {
    arguments
        .refusal(name, value)
        .ifPresent(
            refusal -> {
              throw new ApiException(ApiError.INVALID, refusal);
            });
  }
}
