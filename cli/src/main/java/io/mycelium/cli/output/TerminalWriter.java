package io.mycelium.cli.output;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetEncoder;
import java.util.Arrays;
import java.util.stream.Collectors;

/**
 * Standard output or error of this process. Escapes control characters that a command has left in
 * its text, and characters that the terminal's charset lacks. Unlike {@code System.out}, it passes
 * write errors on.
 */
public final class TerminalWriter extends Writer {
  private final Writer target;
  private final CharsetEncoder encoder;

  /** Writes to the stream in this charset. */
  public TerminalWriter(OutputStream stream, Charset charset) {
    this.target = new OutputStreamWriter(stream, charset);
    this.encoder = charset.newEncoder();
  }

  @Override
  public void write(char[] characters, int offset, int length) throws IOException {
    // CSV ends its lines with CRLF; a carriage return alone would overwrite a line.
    String text =
        Arrays.stream(new String(characters, offset, length).split("\r\n", -1))
            .map(part -> TerminalText.escape(part, "\n\t"))
            .collect(Collectors.joining("\r\n"));
    if (encoder.charset().equals(UTF_8)) {
      target.write(text);
      return;
    }
    for (int i = 0; i < text.length(); i++) {
      char each = text.charAt(i);
      target.write(encoder.canEncode(each) ? String.valueOf(each) : TerminalText.escape(each));
    }
  }

  @Override
  public void flush() throws IOException {
    target.flush();
  }

  @Override
  public void close() throws IOException {
    target.close();
  }
}
