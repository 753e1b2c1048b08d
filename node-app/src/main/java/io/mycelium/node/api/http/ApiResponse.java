package io.mycelium.node.api.http;

import io.mycelium.audit.proof.FleetProof;
import java.io.IOException;
import java.io.OutputStream;
import java.util.function.Supplier;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;

/** A handler's answer. */
public sealed interface ApiResponse {
  /** A value as JSON. */
  record Json(int status, Object value) implements ApiResponse {}

  /** Text of some type. */
  record Text(int status, String contentType, String text) implements ApiResponse {}

  /** Server-sent events until the source has ended or the caller has gone. */
  record Stream(Source source) implements ApiResponse {}

  /** A file that is sent while it is written. */
  record Download(String contentType, FleetProof.Content content) implements ApiResponse {}

  /** Bytes of known length, of which the header {@code Range} may ask for a part. */
  record Ranged(long sizeBytes, Slices content) implements ApiResponse {}

  /** Writes any part of some bytes; may block. */
  @FunctionalInterface
  interface Slices {
    /** Writes the bytes from {@code start}, included, to {@code end}, excluded. */
    void writeTo(long start, long end, OutputStream out) throws IOException;
  }

  /**
   * An answer for which the caller waits.
   *
   * @param pause blocks until the answer is due; it is left out while too many requests wait
   */
  record Later(Runnable pause, Supplier<ApiResponse> answer) implements ApiResponse {}

  /** Leaves the request's body and the whole response to a handler, which may block. */
  record Raw(RawHandler handler) implements ApiResponse {}

  /** Answers a request and completes the callback. */
  @FunctionalInterface
  interface RawHandler {
    void handle(Request request, Response response, Callback callback);
  }

  /** Writes events; runs on a virtual thread and may block. */
  @FunctionalInterface
  interface Source {
    /** Writes until it has ended; a write throws when the caller has gone. */
    void writeTo(EventSink sink) throws IOException;
  }

  /** The receiver of a stream's events. */
  interface EventSink {
    /** One event with its id, its name and its data as JSON, sent at once. */
    void event(String id, String name, Object data) throws IOException;

    /** A comment, which keeps the connection open and tells whether the caller is there. */
    void heartbeat() throws IOException;
  }

  /** A value with status 200. */
  static ApiResponse ok(Object value) {
    return new Json(200, value);
  }
}
