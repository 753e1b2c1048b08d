package io.mycelium.storage.longhorn;

import static io.mycelium.storage.volume.VolumeException.FIELDS;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.api.ComponentContext;
import io.mycelium.api.json.Json;
import io.mycelium.storage.volume.VolumeException;
import io.mycelium.storage.volume.VolumeException.Reason;
import io.mycelium.support.Fields;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Requests to the manager's API below {@code /v1/volumes}. It follows no redirects. */
final class LonghornApi implements AutoCloseable {
  private static final String SECRET = "longhorn-authorization";
  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final int MAX_ANSWER_BYTES = 16 << 20;

  private final String base;
  private final Optional<String> authorization;
  private final HttpClient http;

  LonghornApi(String url, ComponentContext context) {
    base = base(url);
    authorization = context.secrets().read(SECRET).map(LonghornApi::header);
    http =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(Duration.ofSeconds(5))
            .executor(context.executor())
            .build();
  }

  /** The message leaves out the value, which may hold a password. */
  private static String base(String url) {
    String base = url.strip().replaceFirst("(/v1)?/*$", "");
    if (!base.matches("(?i)https?://([a-z0-9.-]+|\\[[0-9a-f:]+])(:\\d{1,5})?(/[\\w.~:-]+)*")) {
      throw new VolumeException(
          Reason.INVALID,
          "the setting longhorn-url must be like http://HOST:9500, without a login or query; put a login into the secret "
              + SECRET);
    }
    return base;
  }

  private static String header(byte[] secret) {
    String value = new String(secret, UTF_8).replace("\uFEFF", "").strip();
    if (!value.matches("[ -~]+")) {
      throw new VolumeException(
          Reason.INVALID,
          "the secret %s must be one line, such as 'Bearer TOKEN'".formatted(SECRET));
    }
    return value;
  }

  List<Fields> volumes() throws InterruptedException {
    return collection(send("GET", "", Map.of()));
  }

  Optional<Fields> volume(String name) throws InterruptedException {
    try {
      return Optional.of(send("GET", path(name), Map.of()));
    } catch (VolumeException e) {
      if (e.reason() == Reason.NOT_FOUND) {
        return Optional.empty();
      }
      throw e;
    }
  }

  void create(Map<String, ?> volume) throws InterruptedException {
    var _ = send("POST", "", volume);
  }

  void delete(String name) throws InterruptedException {
    var _ = send("DELETE", path(name), Map.of());
  }

  void act(String volume, String action, Map<String, ?> input) throws InterruptedException {
    var _ = send("POST", path(volume) + "?action=" + action, input);
  }

  List<Fields> snapshots(String volume) throws InterruptedException {
    return collection(send("POST", path(volume) + "?action=snapshotCRList", Map.of()));
  }

  private List<Fields> collection(Fields answer) {
    if (!answer.text("type").equals("collection")) {
      throw notLonghorn(200);
    }
    return answer.objects("data");
  }

  private static String path(String volume) {
    return "/" + URLEncoder.encode(volume, UTF_8);
  }

  private Fields send(String method, String path, Map<String, ?> body) throws InterruptedException {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(base + "/v1/volumes" + path))
            .header("Accept", "application/json")
            .method(method, HttpRequest.BodyPublishers.noBody());
    if (method.equals("POST")) {
      request
          .header("Content-Type", "application/json")
          .POST(HttpRequest.BodyPublishers.ofByteArray(Json.bytes(body)));
    }
    authorization.ifPresent(value -> request.header("Authorization", value));
    var bytes =
        HttpResponse.BodyHandlers.limiting(
            HttpResponse.BodyHandlers.ofByteArray(), MAX_ANSWER_BYTES);
    try {
      return read(http.sendAsync(request.build(), bytes).get(LIMIT.toSeconds(), TimeUnit.SECONDS));
    } catch (ExecutionException | TimeoutException e) {
      throw new VolumeException(
          Reason.UNAVAILABLE,
          "Longhorn at %s did not answer within %d s and %d MiB; check the setting longhorn-url and that a NetworkPolicy admits this node, and repeat the command: %s"
              .formatted(
                  base,
                  LIMIT.toSeconds(),
                  MAX_ANSWER_BYTES >> 20,
                  e.getCause() == null ? e : e.getCause()));
    }
  }

  private Fields read(HttpResponse<byte[]> response) {
    int status = response.statusCode();
    if (status == 401 || status == 403) {
      throw new VolumeException(
          Reason.UNAVAILABLE,
          "%s refuses the request with status %d; run 'mycelium secret set storage-management %s'"
              .formatted(base, status, SECRET));
    }
    Fields answer;
    try {
      answer = FIELDS.read(response.body());
    } catch (IllegalArgumentException e) {
      throw notLonghorn(status);
    }
    if (status / 100 == 2) {
      return answer;
    }
    if (!answer.text("type").equals("error") && !(status == 404 && answer.values().isEmpty())) {
      throw notLonghorn(status);
    }
    // Longhorn reports every other refusal with status 500.
    throw new VolumeException(
        status == 404 ? Reason.NOT_FOUND : Reason.UNAVAILABLE,
        "Longhorn refuses with status %d: %.500s".formatted(status, answer.text("message")));
  }

  private VolumeException notLonghorn(int status) {
    return new VolumeException(
        Reason.UNAVAILABLE,
        "the answer of %s with status %d is not from Longhorn's API; check the setting longhorn-url"
            .formatted(base, status));
  }

  @Override
  public void close() {
    http.shutdownNow();
  }
}
