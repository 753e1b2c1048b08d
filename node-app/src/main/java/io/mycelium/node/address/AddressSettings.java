package io.mycelium.node.address;

import io.mycelium.machine.settings.TlsListener;
import io.mycelium.node.api.http.HttpSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * The addresses and the limits for the connections of services on a member.
 *
 * @param host the name or address by which clients reach the member
 * @param binds the address to listen on, and then those that are used if the port is free there
 * @param locks a folder that the nodes of the machine share
 * @param maxConnections of clients and peers together; the clients of one service may have half
 * @param holdLimit how long a connection waits for a replica
 * @param stopLimit how long a member that stops waits for answers
 */
public record AddressSettings(
    String host,
    List<String> binds,
    Path locks,
    int maxConnections,
    Duration holdLimit,
    Duration stopLimit) {
  /** About three times the buffers of a connection over TLS. */
  private static final long HEAP_BYTES_PER_CONNECTION = 240 << 10;

  /** The addresses of the API, and the limits for a heap of this size. */
  public static AddressSettings of(HttpSettings api, Path locks, long heapBytes) {
    TlsListener tls = api.tls();
    return new AddressSettings(
        tls == null ? api.host() : tls.host(),
        tls == null ? List.of(api.host()) : Stream.of(tls.bind(), api.host()).distinct().toList(),
        locks,
        Math.clamp(heapBytes / HEAP_BYTES_PER_CONNECTION, 2, Integer.MAX_VALUE),
        Duration.ofSeconds(60),
        Duration.ofSeconds(2));
  }
}
