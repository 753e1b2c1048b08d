package io.mycelium.node.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.mycelium.distribution.TextFile;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.operator.OperatorWords;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The current context of a kubeconfig. Authority, certificate and key are PEM text; missing values
 * are empty.
 */
record Kubeconfig(
    String server,
    String namespace,
    String authority,
    String certificate,
    String key,
    String token) {
  private static final int MAX_BYTES = 1024 * 1024;
  private static final YAMLMapper YAML = new YAMLMapper();
  private static final Pattern SERVER =
      Pattern.compile("https://([A-Za-z0-9.-]+|\\[[0-9A-Fa-f:]+])(:\\d{1,5})?(/[\\w./-]*)?");

  /** Ignoring one of these would connect in another way, or as another user, than was meant. */
  private static final List<String> UNSUPPORTED =
      List.of(
          "exec",
          "auth-provider",
          "username",
          "as",
          "insecure-skip-tls-verify",
          "proxy-url",
          "tls-server-name");

  /** Reads a file, and the files that it names. */
  static Kubeconfig read(Path file) {
    return parse(bytesOf(file), file.toString(), file);
  }

  /**
   * Reads a secret. It may name no file, since a user who sets secrets could else read the node's.
   */
  static Kubeconfig ofSecret(byte[] value, String name) {
    return parse(value, "the secret '%s'".formatted(name), null);
  }

  private static Kubeconfig parse(byte[] bytes, String source, @Nullable Path file) {
    try {
      JsonNode top = YAML.readTree(TextFile.lenient(bytes));
      JsonNode context = named(top, "context", top.path("current-context"));
      JsonNode cluster = named(top, "cluster", context.path("cluster"));
      JsonNode user = named(top, "user", context.path("user"));
      return new Kubeconfig(
              cluster.path("server").asText("").replaceFirst("/+$", ""),
              context.path("namespace").asText(""),
              pem(cluster, "certificate-authority", file),
              pem(user, "client-certificate", file),
              pem(user, "client-key", file),
              (user.hasNonNull("tokenFile")
                      ? beside(file, user, "tokenFile")
                      : user.path("token").asText(""))
                  .strip())
          .checked();
    } catch (JsonProcessingException e) {
      // The parser's message would quote credentials.
      JsonLocation at = e.getLocation();
      throw refused(source, "it is not YAML" + (at == null ? "" : " at line " + at.getLineNr()));
    } catch (KubernetesException e) {
      throw refused(source, String.valueOf(e.getMessage()));
    }
  }

  private static KubernetesException refused(String source, String why) {
    return new KubernetesException(
        "%s can't be used: %s; it must be like the output of 'kubectl config view --minify --flatten', with a token or a client certificate"
            .formatted(source, why));
  }

  private static JsonNode named(JsonNode top, String kind, JsonNode name) {
    JsonNode found =
        top.path(kind + "s")
            .valueStream()
            .filter(each -> each.path("name").equals(name))
            .findFirst()
            .orElseThrow(() -> new KubernetesException("it has no current " + kind))
            .path(kind);
    for (String key : UNSUPPORTED) {
      if (found.hasNonNull(key) && !List.of("false", "\"\"").contains(found.get(key).toString())) {
        throw new KubernetesException("'%s' is not supported".formatted(key));
      }
    }
    return found;
  }

  private static String pem(JsonNode parent, String key, @Nullable Path file) {
    String data = parent.path(key + "-data").asText("");
    if (data.isEmpty()) {
      return parent.hasNonNull(key) ? beside(file, parent, key) : "";
    }
    try {
      return new String(Base64.getDecoder().decode(data.replaceAll("\\s", "")), UTF_8);
    } catch (IllegalArgumentException e) {
      throw new KubernetesException("'%s-data' is not Base64".formatted(key));
    }
  }

  private static String beside(@Nullable Path file, JsonNode parent, String key) {
    if (file == null) {
      throw new KubernetesException("'%s' names a file".formatted(key));
    }
    return TextFile.lenient(bytesOf(file.resolveSibling(parent.path(key).asText())));
  }

  /** The content of a small file. */
  static byte[] bytesOf(Path file) {
    try (InputStream in = Files.newInputStream(file)) {
      byte[] bytes = in.readNBytes(MAX_BYTES + 1);
      if (bytes.length > MAX_BYTES) {
        throw new KubernetesException("%s has more than %d bytes".formatted(file, MAX_BYTES));
      }
      return bytes;
    } catch (IOException e) {
      throw new KubernetesException(
          "%s can't be read: %s".formatted(file, OperatorWords.reason(e)));
    }
  }

  private Kubeconfig checked() {
    if (!SERVER.matcher(server).matches()) {
      throw new KubernetesException("its server is not like https://HOST:PORT");
    }
    if (certificate.isEmpty() != key.isEmpty() || (token.isEmpty() && key.isEmpty())) {
      throw new KubernetesException("its user has neither a token nor a certificate with its key");
    }
    if (!token.matches("\\p{Graph}*")) {
      throw new KubernetesException("its token has spaces or other than ASCII characters");
    }
    return this;
  }

  /** The same for another server of the cluster. */
  Kubeconfig at(String otherServer) {
    return new Kubeconfig(otherServer, namespace, authority, certificate, key, token);
  }

  /** As a kubeconfig that names no files. */
  String text() {
    ObjectNode top = Json.MAPPER.createObjectNode();
    top.put("apiVersion", "v1").put("kind", "Config").put("current-context", "default");
    ObjectNode context = entry(top, "context").put("cluster", "default").put("user", "default");
    ObjectNode cluster = entry(top, "cluster").put("server", server);
    ObjectNode user = entry(top, "user");
    putPresent(context, "namespace", namespace);
    putPresent(cluster, "certificate-authority-data", encoded(authority));
    putPresent(user, "client-certificate-data", encoded(certificate));
    putPresent(user, "client-key-data", encoded(key));
    putPresent(user, "token", token);
    return Json.write(top);
  }

  private static ObjectNode entry(ObjectNode top, String kind) {
    return top.putArray(kind + "s").addObject().put("name", "default").putObject(kind);
  }

  private static void putPresent(ObjectNode parent, String key, String value) {
    if (!value.isEmpty()) {
      parent.put(key, value);
    }
  }

  private static String encoded(String pem) {
    return Base64.getEncoder().encodeToString(pem.getBytes(UTF_8));
  }

  @Override
  public String toString() {
    return "Kubeconfig[" + server + "]";
  }
}
