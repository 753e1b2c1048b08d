package io.mycelium.node.notify;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.fleet.api.Json;
import java.net.URI;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * The body of one request, which is signed as Standard Webhooks specifies.
 *
 * @param id the same for the same notices
 */
record Message(String id, String body) {
  private static final String HMAC = "HmacSHA256";
  private static final String GOOGLE_CHAT = "chat.googleapis.com";
  private static final int SHORT_FLEET_LENGTH = 12;

  static Message of(Webhook hook, URI url, String fleet, List<Notice> notices) {
    Map<String, Object> body = new LinkedHashMap<>();
    if (hook.format().equals(Webhook.TEXT)) {
      body.put(
          "text",
          ChatText.of(fleet.substring(0, Math.min(fleet.length(), SHORT_FLEET_LENGTH)), notices));
      // Slack would otherwise link host names, and fetch them. Google Chat refuses unknown fields.
      if (!GOOGLE_CHAT.equalsIgnoreCase(url.getHost())) {
        body.put("parse", "none");
        body.put("unfurl_links", false);
        body.put("unfurl_media", false);
      }
    } else {
      body.put("fleet", fleet);
      body.put("webhook", hook.name());
      body.put("events", notices.stream().map(Message::event).toList());
    }
    return new Message(
        "msg_" + Notice.idOf(hook.name(), notices.stream().map(Notice::id).toList()),
        Json.write(body));
  }

  /** Whether a body is in the format for chats. */
  static boolean isText(String body) {
    return Json.readObject(body.getBytes(UTF_8), "a message").has("text");
  }

  private static Map<String, Object> event(Notice notice) {
    Map<String, Object> fields = new LinkedHashMap<>(notice.fields());
    fields.remove("webhook");
    return fields;
  }

  /** The headers of an attempt at this time. */
  Map<String, String> headers(byte[] key, Instant time) {
    String seconds = Long.toString(time.getEpochSecond());
    try {
      Mac mac = Mac.getInstance(HMAC);
      mac.init(new SecretKeySpec(key, HMAC));
      byte[] signature = mac.doFinal(String.join(".", id, seconds, body).getBytes(UTF_8));
      return Map.of(
          "Content-Type",
          "application/json",
          "webhook-id",
          id,
          "webhook-timestamp",
          seconds,
          "webhook-signature",
          "v1," + Base64.getEncoder().encodeToString(signature));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("the JDK lacks " + HMAC, e);
    }
  }
}
