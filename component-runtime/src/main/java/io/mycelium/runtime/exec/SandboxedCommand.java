package io.mycelium.runtime.exec;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * One command in a {@link SharedSandbox}, as a process. It ends with the sandbox, or when process 1
 * writes a marker and the status to both pipes.
 */
final class SandboxedCommand extends Process {
  private static final int STATUS_DIGITS = 3;

  private final Process sandbox;
  private final byte[] marker;
  private final Runnable begin;
  private final CompletableFuture<Integer> status = new CompletableFuture<>();
  private final UpToMarker stdout;
  private final UpToMarker stderr;

  /**
   * A command that {@code begin} sends when its standard input is closed.
   *
   * @param exit the exit status of the sandbox
   * @param marker its first character does not occur in it again
   */
  SandboxedCommand(
      Process sandbox, CompletableFuture<Integer> exit, String marker, Runnable begin) {
    this.sandbox = sandbox;
    this.marker = marker.getBytes(UTF_8);
    this.begin = begin;
    this.stdout = new UpToMarker(sandbox.getInputStream());
    this.stderr = new UpToMarker(sandbox.getErrorStream());
    var _ = exit.thenAccept(status::complete);
  }

  /** Whether it has ended and left the sandbox ready for another. */
  boolean hasLeftSandboxIdle() {
    return stdout.isMarked && stderr.isMarked && sandbox.isAlive();
  }

  @Override
  public OutputStream getOutputStream() {
    return new ByteArrayOutputStream() {
      @Override
      public void close() {
        begin.run();
      }
    };
  }

  @Override
  public InputStream getInputStream() {
    return stdout;
  }

  @Override
  public InputStream getErrorStream() {
    return stderr;
  }

  @Override
  public int waitFor() {
    return status.join();
  }

  @Override
  public boolean waitFor(long time, TimeUnit unit) throws InterruptedException {
    try {
      status.get(time, unit);
      return true;
    } catch (TimeoutException | ExecutionException e) {
      return false;
    }
  }

  @Override
  public boolean isAlive() {
    return !status.isDone();
  }

  @Override
  public int exitValue() {
    if (isAlive()) {
      throw new IllegalThreadStateException("the command has not ended");
    }
    return status.join();
  }

  @Override
  public void destroy() {
    sandbox.destroy();
  }

  @Override
  public ProcessHandle toHandle() {
    return sandbox.toHandle();
  }

  /** The bytes of a pipe before the marker. Nothing follows that until the next command begins. */
  private final class UpToMarker extends InputStream {
    private final InputStream pipe;
    private final byte[] buffer = new byte[8 << 10];
    private int position;

    /** The bytes from here to {@link #filled} may be the beginning of the marker. */
    private int ready;

    private int filled;
    private boolean hasEnded;
    private volatile boolean isMarked;

    UpToMarker(InputStream pipe) {
      this.pipe = pipe;
    }

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
      while (position == ready) {
        if (hasEnded) {
          return -1;
        }
        fill();
      }
      int count = Math.min(length, ready - position);
      System.arraycopy(buffer, position, target, offset, count);
      position += count;
      return count;
    }

    private void fill() throws IOException {
      filled -= ready;
      System.arraycopy(buffer, ready, buffer, 0, filled);
      position = 0;
      int count = pipe.read(buffer, filled, buffer.length - filled);
      filled += Math.max(0, count);
      ready = count < 0 ? filled : Math.max(0, filled - marker.length - STATUS_DIGITS);
      while (!mayBeMarker(ready)) {
        ready++;
      }
      isMarked = filled - ready == marker.length + STATUS_DIGITS;
      hasEnded = count < 0 || isMarked;
      if (isMarked) {
        status.complete(
            Integer.parseInt(new String(buffer, filled - STATUS_DIGITS, STATUS_DIGITS, UTF_8)));
      }
    }

    private boolean mayBeMarker(int from) {
      for (int at = from; at < filled; at++) {
        if (at - from < marker.length
            ? buffer[at] != marker[at - from]
            : buffer[at] < '0' || buffer[at] > '9') {
          return false;
        }
      }
      return true;
    }
  }
}
