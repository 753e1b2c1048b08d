package io.mycelium.node.address;

import java.io.Closeable;
import java.io.IOException;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The listening sockets of one service on this member. One thread at a time changes them. */
final class Listeners {
  private static final Logger LOG = LoggerFactory.getLogger(Listeners.class);

  private final List<SharedPorts> addresses;
  private final Consumer<Socket> accepted;
  private final Map<SharedPorts, Closeable> open = new ConcurrentHashMap<>();
  private int port;
  private String problem = "";

  /** Only a failure on the first address is a problem. */
  Listeners(List<SharedPorts> addresses, Consumer<Socket> accepted) {
    this.addresses = addresses;
    this.accepted = accepted;
  }

  /** Listens on this port wherever it does not yet, and on no other; 0 closes all sockets. */
  void listenOn(int wanted) {
    if (wanted != port) {
      open.values().forEach(Listeners::close);
      open.clear();
      port = wanted;
    }
    String before = problem;
    problem = "";
    for (SharedPorts address : addresses) {
      try {
        if (port != 0 && !open.containsKey(address)) {
          open.put(address, address.listen(port, accepted));
        }
      } catch (IOException e) {
        if (address.equals(addresses.getFirst())) {
          problem = address.problem(port, e);
        } else {
          LOG.debug("a service {}", address.problem(port, e));
        }
      }
    }
    if (!problem.isEmpty() && !problem.equals(before)) {
      LOG.warn("a service {}", problem);
    }
  }

  boolean isListening() {
    return open.containsKey(addresses.getFirst());
  }

  /** Why the member does not listen though it should; otherwise empty. */
  String problem() {
    return problem;
  }

  static void close(Closeable listener) {
    try {
      listener.close();
    } catch (IOException e) {
      LOG.warn("cannot close the port of a service: {}", e.toString());
    }
  }
}
