package io.mycelium.node.api.http;

import io.mycelium.api.ComponentId;
import io.mycelium.api.HttpRoutes;
import io.mycelium.fleet.api.Access;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.Principal;
import io.mycelium.runtime.port.HttpHeads;
import io.mycelium.runtime.stream.HttpCall;
import io.mycelium.runtime.stream.StreamExchange;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Passes requests below {@code /components/NAME/} to the component on this node. */
public final class ComponentRoutes {
  private static final Logger LOG = LoggerFactory.getLogger(ComponentRoutes.class);

  /** Apart from the API's own limits, so that a slow component can't use those up. */
  private static final int MAX_REQUESTS = 64;

  private final StreamExchange streams;
  private final Semaphore permits = new Semaphore(MAX_REQUESTS);

  private ComponentRoutes(StreamExchange streams) {
    this.streams = streams;
  }

  /** The route. It needs a token; the component's own route says which role. */
  public static Route over(StreamExchange streams) {
    ComponentRoutes routes = new ComponentRoutes(streams);
    return new Route(
        Route.ANY_METHOD,
        "/components/{component}" + Route.ANY_REST,
        Access.VIEWER,
        0,
        asked -> {
          ComponentId component = new ComponentId(asked.path("component"));
          return new ApiResponse.Raw(
              (request, response, callback) ->
                  routes.admit(component, asked.who(), request, response, callback));
        });
  }

  private void admit(
      ComponentId component, Principal who, Request request, Response response, Callback callback) {
    if (!permits.tryAcquire()) {
      new Answer(response, callback)
          .error(
              ApiError.OVERLOADED,
              "this node has reached its limit of %d concurrent requests to components; try again"
                  .formatted(MAX_REQUESTS));
      return;
    }
    try {
      pass(component, who, request, response, callback);
    } finally {
      permits.release();
    }
  }

  private void pass(
      ComponentId component, Principal who, Request request, Response response, Callback callback) {
    Answer answer = new Answer(response, callback);
    HttpCall started;
    try {
      started =
          HttpCall.start(
                  streams, component, head(request, who), Content.Source.asInputStream(request))
              .orElse(null);
    } catch (IOException e) {
      answer.error(
          ApiError.UNAVAILABLE, "%s did not answer: %s".formatted(component, e.getMessage()));
      return;
    }
    if (started == null) {
      answer.error(
          ApiError.NOT_FOUND,
          "%s serves no routes on this node; 'mycelium get instances' shows where it is loaded"
              .formatted(component));
      return;
    }
    try (HttpCall call = started) {
      begin(call.head(), response);
      OutputStream out = Content.Sink.asOutputStream(response);
      out.flush();
      call.writeTo(out);
      // Not closed after a failure, so that the caller can't take a part for the whole.
      out.close();
    } catch (IOException e) {
      LOG.debug("a response of {} was aborted: {}", component, e.toString());
      callback.failed(e);
      return;
    }
    callback.succeeded();
  }

  private static void begin(HttpHeads.Response head, Response response) {
    response.setStatus(head.status());
    response.getHeaders().put("Cache-Control", "no-store");
    head.headers().forEach(response.getHeaders()::put);
    response.getHeaders().put("X-Content-Type-Options", "nosniff");
    // A component's page must not act with the origin of the API.
    response.getHeaders().add("Content-Security-Policy", "sandbox allow-scripts");
  }

  private static HttpHeads.Request head(Request request, Principal who) {
    Map<String, List<String>> query = new HashMap<>();
    Request.extractQueryParameters(request)
        .forEach(field -> query.put(field.getName(), field.getValues()));
    Map<String, List<String>> headers = new HashMap<>();
    request
        .getHeaders()
        .forEach(
            field ->
                headers
                    .computeIfAbsent(field.getName(), _ -> new ArrayList<>())
                    .add(field.getValue()));
    String[] path = request.getHttpURI().getPath().split("/", 4);
    return new HttpHeads.Request(
        request.getMethod(),
        "/" + (path.length < 4 ? "" : path[3]),
        query,
        headers,
        who.name(),
        HttpRoutes.Role.valueOf(who.role().name()));
  }
}
