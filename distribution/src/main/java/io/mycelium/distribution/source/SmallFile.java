package io.mycelium.distribution.source;

import io.mycelium.distribution.source.access.Environment;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

/** A file of a few bytes, on the disk or on a web server, under the rules of a source. */
public final class SmallFile {
  /** Without retries: the caller reads again every few seconds, and other files must not wait. */
  private static final HttpSettings SETTINGS =
      new HttpSettings(
          Duration.ofSeconds(5), Duration.ofSeconds(15), 3, 0, Retries.NONE, Environment.SYSTEM);

  private SmallFile() {}

  /**
   * Reads the file. Blocks: on the web up to a source's timeouts, and on disk without a limit.
   *
   * @param file its address is that of the file, with the scheme file, http or https
   * @throws SourceException if it can't be read, or is larger
   */
  public static byte[] read(SourceSettings file, int maxBytes) {
    URI address = file.address();
    if (!"file".equalsIgnoreCase(address.getScheme())) {
      return fetch(file, maxBytes, SETTINGS);
    }
    try (InputStream in = Files.newInputStream(Path.of(address))) {
      byte[] bytes = in.readNBytes(maxBytes + 1);
      if (bytes.length > maxBytes) {
        throw new SourceException(
            "%s has more than the %d bytes that are allowed".formatted(address, maxBytes));
      }
      return bytes;
    } catch (IOException e) {
      throw new SourceException("%s can't be read: %s".formatted(address, e), e);
    }
  }

  static byte[] fetch(SourceSettings file, int maxBytes, HttpSettings settings) {
    try (WebSite site = WebSite.open(file.address(), file, settings)) {
      HttpExchange exchange = new HttpExchange(site, settings);
      HttpResponse<InputStream> answer =
          exchange.send(HttpExchange.Request.get(file.address(), Map.of()));
      if (answer.statusCode() != 200) {
        throw exchange.refused(answer);
      }
      return exchange.document(answer, maxBytes);
    }
  }
}
