package io.mycelium.cli.output;

import io.mycelium.fleet.operator.RefusedException;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.nio.charset.Charset;
import java.util.function.BooleanSupplier;

/** Standard output of this process: escaped text, and exact bytes for a file or a pipe. */
public final class StandardOutput extends PrintWriter {
  /** Produces bytes. */
  @FunctionalInterface
  public interface Source {
    /** Writes all bytes, and leaves the stream open. */
    void writeTo(OutputStream target) throws IOException;
  }

  private final OutputStream stream;
  private final BooleanSupplier isTerminal;

  /** Writes to the stream, text in this charset. */
  public StandardOutput(OutputStream stream, Charset charset, BooleanSupplier isTerminal) {
    super(new TerminalWriter(stream, charset), true);
    this.stream = stream;
    this.isTerminal = isTerminal;
  }

  /** Whether the output goes to a file or a pipe, where bytes can't control a terminal. */
  public boolean isRedirected() {
    return !isTerminal.getAsBoolean();
  }

  /** Writes bytes unchanged. A failed write stops the source, and sets {@link #checkError}. */
  public void writeExactly(Source source) {
    flush();
    try {
      source.writeTo(
          new FilterOutputStream(stream) {
            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
              try {
                stream.write(bytes, offset, length);
              } catch (IOException e) {
                setError();
                throw e;
              }
            }
          });
    } catch (IOException e) {
      setError();
    } catch (RefusedException e) {
      if (!checkError()) {
        throw e;
      }
    }
  }
}
