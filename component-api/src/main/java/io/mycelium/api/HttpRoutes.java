package io.mycelium.api;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;

/**
 * HTTP routes under {@code /components/<name>/}. The node has already checked the caller's token.
 */
public interface HttpRoutes {
  /** The most routes of one slot. */
  int MAX_ROUTES = 64;

  /** The largest body of a {@link Response} in bytes; {@link #serve} has no limit. */
  int MAX_RESPONSE_BYTES = 4 * 1024 * 1024;

  /**
   * A request.
   *
   * @param method the HTTP method, in upper case
   * @param path below the prefix, starting with a slash
   * @param query the decoded parameters
   * @param principal the authenticated caller
   * @param body the body, read once
   */
  record Request(
      String method,
      String path,
      Map<String, List<String>> query,
      String principal,
      InputStream body) {}

  /**
   * A response.
   *
   * @param status the HTTP status
   * @param contentType the media type of the body
   * @param body the body
   */
  record Response(int status, String contentType, byte[] body) {}

  /** Answers requests, each on a virtual thread of the slot. */
  @FunctionalInterface
  interface Handler {
    /** Handles a request. An exception becomes status 500 and goes to the component's log. */
    Response handle(Request request) throws Exception;
  }

  /**
   * Adds a route. {@code GET} and {@code HEAD} need the role viewer, other methods operator.
   *
   * @param method the HTTP method, in upper case
   * @param path starts with a slash; {@code {name}} matches one segment
   */
  Registration route(String method, String path, Handler handler);

  /** The role of an API token; each role includes the rights of those before it. */
  enum Role {
    /** May read. */
    VIEWER,
    /** May change what runs in the fleet. */
    OPERATOR,
    /** May do everything. */
    ADMIN
  }

  /** One request with its headers, and a response that is sent while it is written. */
  interface Exchange {
    /** The request. */
    Request request();

    /** The role of the caller's token. */
    Role role();

    /** The decoded values of the route's placeholders. */
    Map<String, String> pathValues();

    /** The headers, by lower-case name. Credentials and cookies are removed. */
    Map<String, List<String>> headers();

    /**
     * Starts the response; call it once. Headers that set cookies or control the connection are
     * dropped.
     *
     * @return the body; {@code flush} sends what was written, and the node closes it
     */
    OutputStream respond(int status, Map<String, String> headers) throws IOException;
  }

  /** Answers exchanges, each on a virtual thread of the slot. */
  @FunctionalInterface
  interface ExchangeHandler {
    /** Handles an exchange. An exception becomes status 500, or aborts a started response. */
    void handle(Exchange exchange) throws Exception;
  }

  /** Like {@link #route}, for callers with at least this role, with headers and streaming. */
  default Registration serve(String method, String path, Role role, ExchangeHandler handler) {
    throw new UnsupportedOperationException("serve");
  }
}
