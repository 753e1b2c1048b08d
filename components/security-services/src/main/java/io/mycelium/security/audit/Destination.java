package io.mycelium.security.audit;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Where records are sent. */
sealed interface Destination {

  Pattern NETWORK =
      Pattern.compile(
          "(tcp|udp)://([a-z0-9._-]+|\\[[0-9a-f:.]+]):(\\d{1,5})/?", Pattern.CASE_INSENSITIVE);
  Pattern FILE = Pattern.compile("file:(\\w[\\w.-]{0,63})");

  /** Returns when the lines are delivered, as far as the transport can tell. */
  void send(List<String> lines, Format format) throws IOException;

  /**
   * A file is confined to {@code folder}, since an operator's token gives no access to machines.
   */
  static Destination parse(String text, Path folder) {
    Matcher file = FILE.matcher(text);
    if (file.matches()) {
      return new File(folder.resolve(file.group(1)));
    }
    Matcher address = NETWORK.matcher(text);
    int port = address.matches() ? Integer.parseInt(address.group(3)) : 0;
    if (port < 1 || port > 65_535) {
      throw new IllegalArgumentException(
          "destination '%.100s' is not tcp://HOST:PORT, udp://HOST:PORT or file:NAME"
              .formatted(text));
    }
    return address.group(1).equalsIgnoreCase("tcp")
        ? new Tcp(address.group(2), port)
        : new Udp(address.group(2), port);
  }

  /** One connection for each batch, so that the receiver's orderly close confirms the batch. */
  record Tcp(String host, int port) implements Destination {

    private static final int CONNECT_MS = 5_000;
    private static final int CLOSE_MS = 10_000;

    @Override
    public void send(List<String> lines, Format format) throws IOException {
      try (Socket socket = new Socket()) {
        socket.connect(new InetSocketAddress(host, port), CONNECT_MS);
        socket.setSoTimeout(CLOSE_MS);
        OutputStream out = new BufferedOutputStream(socket.getOutputStream());
        for (String line : lines) {
          // Syslog is framed by octet counting (RFC 6587).
          String framed =
              format == Format.SYSLOG ? line.getBytes(UTF_8).length + " " + line : line + "\n";
          out.write(framed.getBytes(UTF_8));
        }
        out.flush();
        socket.shutdownOutput();
        if (socket.getInputStream().read() >= 0) {
          throw new IOException("the receiver answers, so it speaks another protocol");
        }
      } catch (SocketTimeoutException e) {
        throw new IOException("the receiver did not accept or close the connection in time", e);
      }
    }

    @Override
    public String toString() {
      return "tcp://" + host + ":" + port;
    }
  }

  /** One datagram for each record (RFC 5426); nothing confirms it. */
  record Udp(String host, int port) implements Destination {

    private static final int MAX_BYTES = 65_000;

    @Override
    public void send(List<String> lines, Format format) throws IOException {
      InetSocketAddress address = new InetSocketAddress(host, port);
      if (address.isUnresolved()) {
        throw new IOException("host %s is unknown".formatted(host));
      }
      try (DatagramSocket socket = new DatagramSocket()) {
        for (String line : lines) {
          byte[] bytes = line.getBytes(UTF_8);
          socket.send(new DatagramPacket(bytes, Math.min(bytes.length, MAX_BYTES), address));
        }
      }
    }

    @Override
    public String toString() {
      return "udp://" + host + ":" + port;
    }
  }

  /** Opened for each batch, so that it can be rotated by renaming. */
  record File(Path path) implements Destination {

    @Override
    public void send(List<String> lines, Format format) throws IOException {
      Files.createDirectories(path.resolveSibling(""));
      Files.writeString(
          path,
          String.join("\n", lines) + "\n",
          StandardOpenOption.CREATE,
          StandardOpenOption.APPEND,
          StandardOpenOption.DSYNC);
    }

    @Override
    public String toString() {
      return path.toString();
    }
  }
}
