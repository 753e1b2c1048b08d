package io.mycelium.node.address;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import org.eclipse.jetty.http.HttpException;
import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpParser;
import org.eclipse.jetty.http.HttpVersion;

/**
 * Parses the bytes of a connection to tell when it is between two HTTP/1.1 requests. That never
 * holds again after another protocol, an upgrade or a {@code Connection: close}. Not thread-safe.
 */
final class HttpExchanges {
  private static final int MAX_HEAD_BYTES = 32 << 10;
  private static final int MAX_PIPELINED = 256;
  private static final char DELETE = 0x7f;

  /** For each unanswered request, whether its method is HEAD. */
  private final Deque<Boolean> unanswered = new ArrayDeque<>();

  private final HttpParser requests = new HttpParser(new Requests(), MAX_HEAD_BYTES);
  private final HttpParser responses = new HttpParser(new Responses(), MAX_HEAD_BYTES);
  private boolean following = true;
  private boolean answered;

  HttpExchanges() {
    requests.setHeaderCacheSize(0);
    responses.setHeaderCacheSize(0);
  }

  void fromClient(byte[] chunk) {
    follow(requests, chunk);
  }

  void fromReplica(byte[] chunk) {
    follow(responses, chunk);
  }

  void stopFollowing() {
    following = false;
  }

  /** Whether the connection has been kept alive after a response, and still may be. */
  boolean isKeptAlive() {
    return following && answered;
  }

  /** Whether there were requests, and all of them and their responses are complete. */
  boolean isBetweenRequests() {
    return isKeptAlive() && unanswered.isEmpty() && requests.isStart() && responses.isStart();
  }

  private void follow(HttpParser parser, byte[] chunk) {
    ByteBuffer bytes = ByteBuffer.wrap(chunk);
    while (following && bytes.hasRemaining()) {
      int before = bytes.position();
      if (parser.parseNext(bytes)) {
        parser.reset();
      } else if (bytes.position() == before) {
        following = false;
      }
    }
  }

  private abstract class Messages implements HttpParser.HttpHandler {
    @Override
    public void parsedHeader(HttpField field) {
      boolean closes = field.getHeader() == HttpHeader.CONNECTION && field.contains("close");
      // These schemes authenticate the connection instead of the request.
      boolean logsIn =
          field.getHeader() == HttpHeader.AUTHORIZATION
              && (hasScheme(field, "NTLM ") || hasScheme(field, "Negotiate "));
      following &= !closes && !logsIn;
    }

    private static boolean hasScheme(HttpField field, String scheme) {
      return scheme.regionMatches(true, 0, field.getValue(), 0, scheme.length());
    }

    @Override
    public boolean headerComplete() {
      return false;
    }

    @Override
    public boolean content(ByteBuffer content) {
      return false;
    }

    @Override
    public boolean contentComplete() {
      return false;
    }

    @Override
    public boolean messageComplete() {
      return true;
    }

    @Override
    public void earlyEOF() {
      following = false;
    }

    @Override
    public void badMessage(HttpException failure) {
      following = false;
    }
  }

  private final class Requests extends Messages implements HttpParser.RequestHandler {
    @Override
    public void startRequest(String method, String uri, HttpVersion version) {
      unanswered.add(method.equals("HEAD"));
      following &=
          version == HttpVersion.HTTP_1_1
              && !method.equals("CONNECT")
              // Jetty refuses this character only if the request's line arrives in pieces.
              && uri.indexOf(DELETE) < 0
              && unanswered.size() <= MAX_PIPELINED;
    }
  }

  private final class Responses extends Messages implements HttpParser.ResponseHandler {
    private boolean interim;

    @Override
    public void startResponse(HttpVersion version, int status, String reason) {
      following &= version == HttpVersion.HTTP_1_1 && status != 101 && !unanswered.isEmpty();
      interim = status < 200;
      responses.setHeadResponse(
          status == 204 || status == 304 || (!unanswered.isEmpty() && unanswered.getFirst()));
    }

    @Override
    public boolean messageComplete() {
      if (!interim) {
        answered = unanswered.poll() != null;
      }
      return true;
    }
  }
}
