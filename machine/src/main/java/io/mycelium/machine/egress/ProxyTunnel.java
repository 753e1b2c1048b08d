package io.mycelium.machine.egress;

import io.mycelium.distribution.source.access.Credentials;
import io.mycelium.distribution.source.access.Proxies;
import io.mycelium.fleet.operator.OperatorWords;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** Has an HTTP proxy connect a channel to a target (RFC 9110, section 9.3.6). */
record ProxyTunnel(URI proxy, Optional<Credentials> login) {
  /** Returns when the next byte on the channel is the target's. */
  void open(SocketChannel channel, Egress.Route route) throws IOException {
    int status;
    try {
      // TLS takes its server name from the socket's address, and proxies compare it with CONNECT.
      InetAddress named =
          InetAddress.getByAddress(
              route.target().getHost(), Egress.lookUp(proxy.getHost()).getAddress());
      Egress.connect(channel, named, Proxies.port(proxy));
      status = ask(channel.socket(), route.address());
    } catch (IOException e) {
      throw new IOException("%s does not answer: %s".formatted(this, OperatorWords.reason(e)), e);
    }
    if (status / 100 != 2) {
      throw new IOException(refusal(status, route));
    }
  }

  private int ask(Socket socket, String address) throws IOException {
    String request =
        "CONNECT %s HTTP/1.1\r\nHost: %s\r\n%s\r\n"
            .formatted(
                address,
                address,
                login.map(given -> "Proxy-Authorization: " + given.basic() + "\r\n").orElse(""));
    socket.setSoTimeout((int) Egress.CONNECT_LIMIT.toMillis());
    socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
    int status = ResponseHead.read(socket.getInputStream()).status();
    socket.setSoTimeout(0);
    return status;
  }

  private String refusal(int status, Egress.Route route) {
    // Some proxies answer a wrong password with 401.
    if (status == 407 || status == 401) {
      return ("%s %s (status %d); put USER:PASSWORD, percent-encoded, into its address, or for a"
              + " worker into the file of mycelium.link.proxy-login")
          .formatted(this, login.isPresent() ? "refuses the login" : "wants a login", status);
    }
    return status / 100 == 4
        ? "%s refuses %s (status %d); have it allow CONNECT to that port"
            .formatted(this, route.address(), status)
        : "%s can't reach %s (status %d)".formatted(this, route.address(), status);
  }

  @Override
  public String toString() {
    return "the proxy %s:%d".formatted(proxy.getHost(), Proxies.port(proxy));
  }
}
