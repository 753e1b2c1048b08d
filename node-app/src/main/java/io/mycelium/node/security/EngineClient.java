package io.mycelium.node.security;

import io.mycelium.api.HttpRoutes;
import io.mycelium.api.json.Json;
import io.mycelium.fleet.api.Protocol;
import io.mycelium.runtime.port.HttpHeads;
import io.mycelium.runtime.stream.HttpCall;
import io.mycelium.runtime.stream.StreamExchange;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Map;

/** Calls the route {@code /policy/check} of the component on this node, without a socket. */
public record EngineClient(StreamExchange streams, EngineLease lease)
    implements FleetPolicy.Engine {

  private static final HttpHeads.Request CHECK =
      new HttpHeads.Request(
          "POST", "/policy/check", Map.of(), Map.of(), "core:security", HttpRoutes.Role.ADMIN);

  @Override
  public FleetPolicy.Answer check(Map<String, Object> request) throws IOException {
    lease.ensure();
    ByteArrayInputStream body = new ByteArrayInputStream(Json.bytes(request));
    try (HttpCall call =
        HttpCall.start(streams, Protocol.POLICY_ENGINE, CHECK, body)
            .orElseThrow(() -> new IOException("it serves no routes"))) {
      ByteArrayOutputStream answer = new ByteArrayOutputStream();
      call.writeTo(answer);
      return new FleetPolicy.Answer(call.head().status(), answer.toByteArray());
    }
  }
}
