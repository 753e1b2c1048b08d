package io.mycelium.node.api.http;

import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.fleet.api.AuditException;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.routes.Body;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.eclipse.jetty.http.ByteRange;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes one answer; exactly one of its methods is called once. */
final class Answer {
  static final String EVENT_STREAM = "text/event-stream";

  private static final Logger LOG = LoggerFactory.getLogger(Answer.class);
  private static final String RETRY_AFTER_SECONDS = "1";

  private final Response response;
  private final Callback callback;

  Answer(Response response, Callback callback) {
    this.response = response;
    this.callback = callback;
  }

  void error(ApiError error, String message) {
    if (error == ApiError.OVERLOADED || error.status() == ApiError.UNAVAILABLE.status()) {
      response.getHeaders().put(HttpHeader.RETRY_AFTER, RETRY_AFTER_SECONDS);
    }
    if (error == ApiError.UNAUTHENTICATED) {
      response.getHeaders().put(HttpHeader.WWW_AUTHENTICATE, "Bearer");
    }
    text(error.status(), "application/json", body(error, message));
  }

  private static String body(ApiError error, String message) {
    return Json.write(Map.of("error", Map.of("code", error.code(), "message", message)));
  }

  void text(int status, String type, String text) {
    begin(status, type);
    response.write(true, ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)), callback);
  }

  void stream(ApiResponse.Source source) {
    begin(200, EVENT_STREAM);
    if (endsWithTheHead()) {
      return;
    }
    try (OutputStream out = Content.Sink.asOutputStream(response)) {
      source.writeTo(new Lines(out));
    } catch (IOException e) {
      LOG.debug("the reader of a stream has gone", e);
    } catch (RuntimeException e) {
      LOG.error("a stream failed", e);
      callback.failed(e);
      return;
    }
    callback.succeeded();
  }

  void ranged(ApiResponse.Ranged file) {
    long size = file.sizeBytes();
    HttpFields.Mutable headers = response.getHeaders();
    List<String> asked = response.getRequest().getHeaders().getValuesList(HttpHeader.RANGE);
    List<ByteRange> ranges = ByteRange.parse(asked, size);
    if (ranges.isEmpty() && !asked.isEmpty()) {
      headers.put(HttpHeader.CONTENT_RANGE, ByteRange.toNonSatisfiableHeaderValue(size));
      text(
          416,
          "application/json",
          body(
              ApiError.INVALID,
              "the range is not within the file's %d bytes; ask for one that is".formatted(size)));
      return;
    }
    // Several ranges get the whole, as HTTP allows.
    boolean part = ranges.size() == 1;
    long start = part ? ranges.getFirst().first() : 0;
    long end = part ? ranges.getFirst().last() + 1 : size;
    if (part) {
      headers.put(HttpHeader.CONTENT_RANGE, ranges.getFirst().toHeaderValue(size));
    }
    headers.put(HttpHeader.ACCEPT_RANGES, "bytes");
    headers.put(HttpHeader.CONTENT_LENGTH, end - start);
    download(
        part ? 206 : 200,
        new ApiResponse.Download(
            Body.BYTES.contentType(), out -> file.content().writeTo(start, end, out)));
  }

  void download(ApiResponse.Download file) {
    download(200, file);
  }

  /** A failure aborts the response, so that the caller can't take a part for the whole. */
  private void download(int status, ApiResponse.Download file) {
    begin(status, file.contentType());
    response.getHeaders().put("Content-Disposition", "attachment");
    if (endsWithTheHead()) {
      return;
    }
    try {
      OutputStream out = Content.Sink.asOutputStream(response);
      file.content().writeTo(out);
      out.close();
    } catch (IOException | RuntimeException e) {
      LOG.warn("a download was aborted", e);
      if (e instanceof AuditException refusal && !response.isCommitted()) {
        error(ApiError.of(refusal.reason()), String.valueOf(refusal.getMessage()));
      } else if (e instanceof ApiException refusal && !response.isCommitted()) {
        response.reset();
        error(refusal.error(), String.valueOf(refusal.getMessage()));
      } else {
        callback.failed(e);
      }
      return;
    }
    callback.succeeded();
  }

  /** Answers a HEAD request without making the body, and so without a length. */
  private boolean endsWithTheHead() {
    boolean head = response.getRequest().getMethod().equals("HEAD");
    if (head) {
      response.write(false, ByteBuffer.allocate(0), callback);
    }
    return head;
  }

  void raw(ApiResponse.RawHandler handler) {
    handler.handle(response.getRequest(), response, callback);
  }

  private void begin(int status, String type) {
    response.setStatus(status);
    response.getHeaders().put(HttpHeader.CONTENT_TYPE, type);
    response.getHeaders().put(HttpHeader.CACHE_CONTROL, "no-store");
    response.getHeaders().put("X-Content-Type-Options", "nosniff");
  }

  private record Lines(OutputStream out) implements ApiResponse.EventSink {
    @Override
    public void event(String id, String name, Object data) throws IOException {
      String idLine = id.isEmpty() ? "" : "id: " + id.replaceAll("[\\r\\n]", " ") + '\n';
      send(idLine + "event: " + name + "\ndata: " + Json.write(data) + "\n\n");
    }

    @Override
    public void heartbeat() throws IOException {
      send(": still here\n\n");
    }

    private void send(String text) throws IOException {
      out.write(text.getBytes(StandardCharsets.UTF_8));
      out.flush();
    }
  }
}
