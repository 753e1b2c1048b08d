package io.mycelium.distribution.software;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.distribution.SparePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Outside programs that tests run; a missing one fails the test and names its Debian package. */
public final class Software {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final int START_ATTEMPTS = 3;

  private Software() {}

  /** The path of a program. */
  public static String program(String name, String debianPackage) {
    for (String folder : (System.getenv("PATH") + ":/usr/sbin:/sbin").split(":", -1)) {
      Path program = Path.of(folder, name);
      if (Files.isExecutable(program)) {
        return program.toString();
      }
    }
    throw new AssertionError(
        "%s is missing: install it with 'apt-get install %s'".formatted(name, debianPackage));
  }

  /** Runs a program to its end and returns what it said; fails if it fails. */
  public static String run(Path folder, List<String> command) {
    try {
      Path output = Files.createTempFile(folder, "run", ".log");
      Process process =
          new ProcessBuilder(command)
              .directory(folder.toFile())
              .redirectErrorStream(true)
              .redirectOutput(output.toFile())
              .start();
      boolean ended = process.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS);
      process.destroyForcibly();
      String said = Files.readString(output);
      assertThat(ended).as("%s ends in time: %s", command, said).isTrue();
      assertThat(process.exitValue()).as("%s: %s", command, said).isZero();
      return said;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Says how a server is started that listens on a port of the loopback address. */
  @FunctionalInterface
  public interface Launch {
    /** Writes what it needs and returns its command. */
    List<String> on(int port) throws IOException;
  }

  /**
   * A server that runs until it is closed.
   *
   * @param port where it listens
   */
  public record Server(Process process, int port) implements AutoCloseable {
    /** Ends it and waits until it is gone. */
    @Override
    public void close() {
      Stream.concat(process.descendants().toList().stream(), Stream.of(process.toHandle()))
          .forEach(ProcessHandle::destroyForcibly);
      process.onExit().join();
    }
  }

  /** Starts a server and waits until it answers; another may take its port, then it tries again. */
  public static Server serve(Path folder, Launch launch) {
    try {
      Path log = folder.resolve("server.log");
      for (int attempt = 0; attempt < START_ATTEMPTS; attempt++) {
        int port = SparePorts.next();
        Process process =
            new ProcessBuilder(launch.on(port))
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        Server server = new Server(process, port);
        if (answers(server)) {
          return server;
        }
        server.close();
      }
      throw new AssertionError("the server does not start: " + Files.readString(log));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  private static boolean answers(Server server) throws InterruptedException {
    long end = System.nanoTime() + PATIENCE.toNanos();
    while (System.nanoTime() < end) {
      if (server.process().waitFor(50, TimeUnit.MILLISECONDS)) {
        return false;
      }
      try (Socket socket = new Socket()) {
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), server.port()), 500);
        return true;
      } catch (IOException e) {
        // Not yet.
      }
    }
    return false;
  }
}
