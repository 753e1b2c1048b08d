package io.mycelium.distribution.source;

import io.mycelium.distribution.source.access.Environment;
import java.time.Duration;

/**
 * Limits of a source on the web.
 *
 * @param connectTimeout how long a connection may take
 * @param answerTimeout how long the server may take to send the head of its answer
 * @param maxRedirects how many redirects are followed in a row
 * @param maxRestarts how often a server that ignores ranges is read again from the start
 * @param retries for answers such as 429 and 503
 * @param environment names proxies and the folders of credential helpers
 * @param isGuest whether the JVM is an application's, whose system properties must not change
 */
public record HttpSettings(
    Duration connectTimeout,
    Duration answerTimeout,
    int maxRedirects,
    int maxRestarts,
    Retries retries,
    Environment environment,
    boolean isGuest) {
  /** For a JVM of our own. */
  public HttpSettings(
      Duration connectTimeout,
      Duration answerTimeout,
      int maxRedirects,
      int maxRestarts,
      Retries retries,
      Environment environment) {
    this(connectTimeout, answerTimeout, maxRedirects, maxRestarts, retries, environment, false);
  }

  /** The same in an application's JVM. */
  public HttpSettings asGuest() {
    return new HttpSettings(
        connectTimeout, answerTimeout, maxRedirects, maxRestarts, retries, environment, true);
  }

  /** For servers on the Internet. */
  public static HttpSettings defaults() {
    return new HttpSettings(
        Duration.ofSeconds(5),
        Duration.ofSeconds(30),
        3,
        3,
        Retries.defaults(),
        Environment.SYSTEM);
  }
}
