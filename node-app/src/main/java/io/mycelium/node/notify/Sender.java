package io.mycelium.node.notify;

import java.net.URI;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Signs messages and posts them. Calls block. */
public record Sender(Webhooks webhooks, Transport transport, String fleet, InstantSource clock) {
  static final String NO_KEY =
      "no reachable node has the key of its URL; start one that had it, or give the URL again";

  /** The network. */
  @FunctionalInterface
  public interface Transport {
    /** Posts once; returns why that failed, in words without any part of the URL or the answer. */
    Optional<String> post(URI url, Map<String, String> headers, String body);
  }

  /** Posts once; returns why that failed. */
  Optional<String> send(Webhook hook, List<Notice> notices) {
    Optional<URI> url = webhooks.url(hook);
    Optional<byte[]> key = webhooks.key(hook);
    if (url.isEmpty() || key.isEmpty()) {
      return Optional.of(NO_KEY);
    }
    try {
      Message message = Message.of(hook, url.get(), fleet, notices);
      return transport.post(url.get(), message.headers(key.get(), clock.instant()), message.body());
    } catch (RuntimeException e) {
      // Its message may quote the URL.
      return Optional.of("sending failed with " + e.getClass().getName());
    }
  }
}
