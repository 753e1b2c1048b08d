package io.mycelium.runtime.port;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;

/** Finds TCP ports that nothing listens on. */
public final class FreePorts {
  private FreePorts() {}

  /** The port that binding this one gives, or 0 if it is in use; port 0 takes any free one. */
  public static int tryBind(InetAddress host, int port) {
    try (ServerSocket socket = new ServerSocket(port, 1, host)) {
      return socket.getLocalPort();
    } catch (IOException inUse) {
      return 0;
    }
  }
}
