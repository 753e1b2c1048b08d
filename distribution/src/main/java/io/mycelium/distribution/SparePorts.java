package io.mycelium.distribution;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds ports for servers that are told their port before they start. A port that the kernel chose
 * would not do: it may give the same one to any connection or server as soon as it is closed.
 */
public final class SparePorts {
  /** Below the ports that Linux, macOS and Windows choose by themselves. */
  private static final int FIRST = 20_000;

  private static final int PAIRS = 6_000;

  /** For each port given out, a UDP socket at a lower one, which tells other processes so. */
  private static final List<DatagramSocket> RESERVATIONS = new ArrayList<>();

  private SparePorts() {}

  /** A free TCP port whose successor is free too, and which no running process was given before. */
  public static synchronized int next() {
    int start = new SecureRandom().nextInt(PAIRS);
    for (int i = 0; i < PAIRS; i++) {
      int port = FIRST + 2 * ((start + i) % PAIRS);
      if (reserve(port)) {
        return port;
      }
    }
    throw new IllegalStateException(
        "no port from %d to %d is free; stop servers that use them"
            .formatted(FIRST, FIRST + 2 * PAIRS));
  }

  private static boolean reserve(int port) {
    try (Socket first = new Socket();
        Socket second = new Socket()) {
      // These sockets never listen.
      first.bind(new InetSocketAddress(port));
      second.bind(new InetSocketAddress(port + 1));
      return RESERVATIONS.add(
          new DatagramSocket(port - 2 * PAIRS, InetAddress.getLoopbackAddress()));
    } catch (IOException taken) {
      return false;
    }
  }
}
