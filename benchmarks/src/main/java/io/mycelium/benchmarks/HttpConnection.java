package io.mycelium.benchmarks;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.cli.startup.RunFailedException;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;

/**
 * One kept-alive HTTP/1.1 connection for JSON requests. It takes less processor time from a server
 * on the same machine than the JDK's clients, which also decide themselves how many connections
 * stay open.
 */
final class HttpConnection implements AutoCloseable {
  static final Duration LIMIT = Duration.ofMinutes(5);

  private static final Duration ANSWER_LIMIT = Duration.ofMinutes(2);
  private static final Duration RETRY_AFTER = Duration.ofSeconds(1);
  private static final int OVERLOADED = 429;

  private final URI server;
  private Socket socket = new Socket(Proxy.NO_PROXY);
  private InputStream in = InputStream.nullInputStream();

  /** Connects with the first request. */
  HttpConnection(URI server) {
    this.server = server;
  }

  private record Answer(int status, byte[] body) {}

  /**
   * A POST of the body, or a GET if it is empty; repeated while the server is overloaded.
   *
   * @param headers each as {@code Name: value}
   */
  byte[] request(String path, String body, String... headers) {
    byte[] request = encode(path, body, headers);
    long begun = System.nanoTime();
    try {
      Answer answer = exchange(request);
      while (answer.status() == OVERLOADED && System.nanoTime() - begun < LIMIT.toNanos()) {
        HttpLoad.pause(RETRY_AFTER);
        answer = exchange(request);
      }
      if (answer.status() / 100 != 2) {
        throw new RunFailedException(
            "%s%s answered %d: %s"
                .formatted(server, path, answer.status(), new String(answer.body(), UTF_8)));
      }
      return answer.body();
    } catch (IOException e) {
      throw new RunFailedException("%s%s does not answer: %s".formatted(server, path, e), e);
    }
  }

  private byte[] encode(String path, String body, String... headers) {
    StringBuilder text = new StringBuilder(body.isEmpty() ? "GET " : "POST ");
    text.append(path).append(" HTTP/1.1\r\nHost: ").append(server.getAuthority()).append("\r\n");
    for (String header : headers) {
      text.append(header).append("\r\n");
    }
    if (!body.isEmpty()) {
      text.append("Content-Type: application/json\r\nContent-Length: ");
      text.append(body.getBytes(UTF_8).length).append("\r\n");
    }
    return text.append("\r\n").append(body).toString().getBytes(UTF_8);
  }

  private Answer exchange(byte[] request) throws IOException {
    if (!socket.isConnected()) {
      socket.connect(new InetSocketAddress(server.getHost(), server.getPort()));
      socket.setTcpNoDelay(true);
      socket.setSoTimeout(Math.toIntExact(ANSWER_LIMIT.toMillis()));
      in = new BufferedInputStream(socket.getInputStream());
    }
    socket.getOutputStream().write(request);
    int status = Integer.parseInt(line().split(" ", 3)[1]);
    Map<String, String> headers = new HashMap<>();
    for (String line = line(); !line.isEmpty(); line = line()) {
      String[] header = line.toLowerCase(Locale.ROOT).split(":", 2);
      headers.put(header[0], header[1].strip());
    }
    byte[] body =
        headers.containsKey("transfer-encoding")
            ? chunks()
            : in.readNBytes(Integer.parseInt(headers.getOrDefault("content-length", "0")));
    if ("close".equals(headers.get("connection"))) {
      socket.close();
      socket = new Socket(Proxy.NO_PROXY);
    }
    return new Answer(status, body);
  }

  private byte[] chunks() throws IOException {
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    int length;
    do {
      length = Integer.parseInt(line(), 16);
      body.writeBytes(in.readNBytes(length));
      String _ = line();
    } while (length > 0);
    return body.toByteArray();
  }

  private String line() throws IOException {
    StringBuilder line = new StringBuilder();
    for (int next = in.read(); next != '\n'; next = in.read()) {
      if (next < 0) {
        throw new EOFException("the server has closed the connection");
      }
      line.append((char) next);
    }
    return line.toString().strip();
  }

  @Override
  public void close() {
    try {
      socket.close();
    } catch (IOException e) {
      throw new RunFailedException(
          "the connection to %s can't be closed: %s".formatted(server, e), e);
    }
  }
}
