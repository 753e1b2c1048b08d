package io.mycelium.machine.identity;

import com.fasterxml.jackson.databind.DeserializationFeature;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.client.AuthorityPin;
import io.mycelium.machine.egress.Egress;
import io.mycelium.machine.egress.ResponseHead;
import io.mycelium.machine.egress.RouteRace;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;

/** Posts JSON to a node of the fleet whose certificate authority has this digest. */
public record PinnedPost(String authority, Egress egress) {
  /** The header by which an API says that its port also takes connections of the data plane. */
  public static final String DATA_PLANE_HEADER = "Mycelium-Data-Plane";

  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(10);
  private static final int MAX_ANSWER_BYTES = 4 << 20;

  /** A client that uses no proxy. */
  public PinnedPost(String authority) {
    this(authority, Egress.DIRECT);
  }

  /** The node at an address, and whether workers can open their links there. */
  public record Greeting(X509Certificate certificate, boolean servesDataPlane) {}

  /** A response of any status. */
  public record Answer(int status, String body) {
    /** Whether the request was carried out. */
    public boolean isOk() {
      return status == 200;
    }

    /** The body as a value; fields that a newer version has added are skipped. */
    public <T> T as(Class<T> type) throws IOException {
      return Json.MAPPER
          .readerFor(type)
          .without(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .readValue(body);
    }

    /** The message of a refusal. */
    public String message() throws IOException {
      return Json.MAPPER.readTree(body).findPath("message").asText("status " + status);
    }

    /** Whether the response is a refusal with this code. */
    public boolean is(ApiError error) throws IOException {
      return Json.MAPPER.readTree(body).findPath("code").asText().equals(error.code());
    }

    @Override
    public String toString() {
      return "Answer[%d]".formatted(status);
    }
  }

  /** Sends the value and waits for the response. */
  public Answer send(URI url, Object value) throws IOException {
    return exchange("POST", url, Json.write(value));
  }

  /** Reads a route. */
  public Answer get(URI url) throws IOException {
    return exchange("GET", url, "");
  }

  private Answer exchange(String method, URI url, String json) throws IOException {
    try (SSLSocket socket = connect(url)) {
      ResponseHead head = request(socket, method, url, json);
      byte[] body = socket.getInputStream().readNBytes(MAX_ANSWER_BYTES);
      return new Answer(head.status(), new String(body, StandardCharsets.UTF_8));
    }
  }

  /** Finds out which node answers at a URL. */
  public Greeting greet(URI url) throws IOException {
    try (SSLSocket socket = connect(url)) {
      return new Greeting(
          (X509Certificate) socket.getSession().getPeerCertificates()[0],
          request(socket, "GET", url.resolve("/health/live"), "").has(DATA_PLANE_HEADER));
    }
  }

  /** An answer in HTTP/1.0 has no chunks, and ends with its connection. */
  private static ResponseHead request(SSLSocket socket, String method, URI url, String json)
      throws IOException {
    String request =
        "%s %s HTTP/1.0\r\nHost: %s\r\nContent-Type: application/json\r\nContent-Length: %d\r\n\r\n%s"
            .formatted(
                method,
                url.getRawPath(),
                url.getAuthority(),
                json.getBytes(StandardCharsets.UTF_8).length,
                json);
    socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
    return ResponseHead.read(socket.getInputStream());
  }

  private SSLSocket connect(URI url) throws IOException {
    if (url.getHost() == null) {
      throw new IOException("'%s' is not the URL of a node".formatted(url));
    }
    return RouteRace.run(egress.routes(List.of(url)), ANSWER_LIMIT, this::handshake).connection();
  }

  /** The pin identifies the fleet, and any of its nodes may answer at any address. */
  private SSLSocket handshake(Egress.Route route) throws IOException {
    SSLSocketFactory factory = AuthorityPin.context(authority).getSocketFactory();
    Socket plain = egress.open(route).socket();
    try {
      plain.setSoTimeout((int) ANSWER_LIMIT.toMillis());
      URI url = route.target();
      var socket = (SSLSocket) factory.createSocket(plain, url.getHost(), url.getPort(), true);
      socket.startHandshake();
      return socket;
    } catch (IOException e) {
      plain.close();
      throw e;
    }
  }
}
