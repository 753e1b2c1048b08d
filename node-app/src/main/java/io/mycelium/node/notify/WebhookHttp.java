package io.mycelium.node.notify;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.distribution.source.access.Proxies;
import io.mycelium.fleet.operator.ProgramVersion;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.channels.UnresolvedAddressException;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLException;

/** Posts through the proxy that sources use. It follows no redirect, and reads no answer's body. */
public record WebhookHttp(Proxies proxies, Duration limit) implements Sender.Transport {
  @Override
  public Optional<String> post(URI url, Map<String, String> headers, String body) {
    Optional<URI> proxy;
    try {
      proxy = proxies.of(url);
    } catch (IllegalArgumentException badVariable) {
      return Optional.of(String.valueOf(badVariable.getMessage()));
    }
    String route = proxy.isPresent() ? " (through the proxy)" : "";
    // Messages are rare, so no client and none of its threads is kept between them.
    HttpClient client =
        HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).proxy(proxies).build();
    try {
      HttpResponse<InputStream> answer =
          client.send(
              request(url, headers, body, proxy), HttpResponse.BodyHandlers.ofInputStream());
      // A refused tunnel has no body.
      if (answer.body() != null) {
        answer.body().close();
      }
      return refusal(answer.statusCode(), Message.isText(body)).map(why -> why + route);
    } catch (IOException | IllegalArgumentException e) {
      return Optional.of(reason(e) + route);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Optional.of("the node is stopping");
    } finally {
      client.shutdownNow();
    }
  }

  private HttpRequest request(
      URI url, Map<String, String> headers, String body, Optional<URI> proxy) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(url).timeout(limit).POST(HttpRequest.BodyPublishers.ofString(body));
    headers.forEach(request::header);
    request.header("User-Agent", "mycelium/" + ProgramVersion.CURRENT);
    if (url.getUserInfo() != null) {
      request.header(
          "Authorization",
          "Basic " + Base64.getEncoder().encodeToString(url.getUserInfo().getBytes(UTF_8)));
    }
    // The JDK sends this header to the proxy only, never through the tunnel.
    proxy
        .flatMap(proxies::credentials)
        .ifPresent(login -> request.header("Proxy-Authorization", login.basic()));
    return request.build();
  }

  private static Optional<String> refusal(int status, boolean text) {
    String advice =
        switch (status) {
          case 301, 302, 303, 307, 308 -> "; redirects are not followed, so give the final URL";
          case 400 ->
              text
                  ? "; check the URL, which for Discord must end with /slack"
                  : "; Slack, Mattermost and other chats need --format text";
          case 407 -> "; put the proxy's USER:PASSWORD into its address in HTTPS_PROXY";
          default -> "";
        };
    return status / 100 == 2
        ? Optional.empty()
        : Optional.of("the answer had the status " + status + advice);
  }

  /** The messages of exceptions are left out, since they may quote the URL or the answer. */
  String reason(Exception failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof HttpTimeoutException) {
        return "no answer came within %d s".formatted(limit.toSeconds());
      } else if (cause instanceof UnresolvedAddressException) {
        return "the host's name is unknown";
      } else if (cause instanceof SSLException) {
        return "TLS failed; the host needs a certificate for its name that the node's JDK trusts:"
            + " for a private authority, run 'keytool -importcert -noprompt -storetype JKS"
            + " -storepass changeit -file CA.pem -keystore FILE' with a new FILE, and start the"
            + " members with MYCELIUM_TRUST_STORE=FILE";
      }
    }
    return failure instanceof ConnectException
        ? "no connection could be made"
        : "the connection ended without a valid answer";
  }
}
