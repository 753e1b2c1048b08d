package io.mycelium.node.api.http;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.distribution.Digest;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.Protocol;
import io.mycelium.fleet.routes.KeyReplacementApi;
import io.mycelium.fleet.routes.MachinesApi;
import io.mycelium.fleet.routes.Operation;
import io.mycelium.machine.join.JoinMessages;
import io.mycelium.machine.join.JoinTokens;
import io.mycelium.machine.rotation.Spread;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/**
 * Records the requests that admit a machine, log a person in or replace a key, since no entity
 * does.
 */
public final class RecordedRoutes {
  private RecordedRoutes() {}

  /** The same routes; {@code record} stores an event with its fields, and may block. */
  public static List<Route> over(List<Route> routes, BiConsumer<String, Map<String, ?>> record) {
    return routes.stream()
        .map(
            route ->
                type(route)
                    .map(
                        type ->
                            route.with(
                                request -> {
                                  ApiResponse answer = route.handler().handle(request);
                                  if (answer instanceof ApiResponse.Json(_, Object value)) {
                                    fields(type, request, Json.MAPPER.valueToTree(value))
                                        .ifPresent(fields -> record.accept(type, fields));
                                  }
                                  return answer;
                                }))
                    .orElse(route))
        .toList();
  }

  private static Optional<String> type(Route route) {
    if (route.template().equals(Protocol.DASHBOARD_CODES)) {
      return Optional.of("login.dashboard");
    }
    return Optional.ofNullable(route.operation())
        .map(
            Map.<Operation<?, ?>, String>of(
                    MachinesApi.CREATE_JOIN_TOKEN,
                    "join-token.created",
                    MachinesApi.REVOKE_JOIN_TOKEN,
                    "join-token.revoked",
                    JoinMessages.JOIN,
                    "join-token.used",
                    KeyReplacementApi.SPREAD,
                    "key.replacing")
                ::get);
  }

  /** Names each field, since requests and answers also hold secrets. */
  private static Optional<Map<String, String>> fields(
      String type, ApiRequest request, JsonNode answer) {
    Map<String, String> fields = new TreeMap<>();
    if (type.equals("join-token.used")) {
      JsonNode asked = Json.readObject(request.body(), "the body");
      fields.put("id", JoinTokens.idOf(asked.path("secret").asText()));
      fields.put("name", answer.path("name").asText());
      fields.put(
          "node", Digest.of(Base64.getDecoder().decode(asked.path("publicKey").asText())).hex());
      return Optional.of(fields).filter(_ -> asked.path("commit").asBoolean());
    }
    fields.put("principal", request.who().name());
    if (type.equals("key.replacing")) {
      String step = Json.readObject(request.body(), "the body").path("step").asText();
      fields.put("step", step);
      return Optional.of(fields).filter(_ -> !step.equals(Spread.Step.CHECK.text()));
    }
    Stream.of(
            "id",
            "expires",
            "uses",
            "zone",
            "authority",
            "worker",
            "promotable",
            "forget-after-seconds")
        .filter(answer.path("facts")::has)
        .forEach(name -> fields.put(name, answer.path("facts").path(name).asText()));
    return Optional.of(fields);
  }
}
