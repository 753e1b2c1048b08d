package io.mycelium.runtime.exec;

import io.mycelium.runtime.TerminalEscapes;
import io.mycelium.runtime.mask.SecretMask;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.regex.Matcher;

/** Reduces output that was written for a terminal to the text that a person would see there. */
public final class TerminalLine {
  private static final int MAX_COLUMN = 1_024;

  private final StringBuilder earlier = new StringBuilder();
  private final List<Integer> cells = new ArrayList<>();
  private int cursor;

  private TerminalLine() {}

  /** Drops colours and other escapes, and applies carriage returns, backspaces and erasures. */
  public static String shown(String text) {
    if (text.chars().allMatch(each -> each >= ' ' || each == '\t' || each == '\n')) {
      return text;
    }
    TerminalLine line = new TerminalLine();
    Matcher escape = TerminalEscapes.SEQUENCE.matcher(text);
    int from = 0;
    while (escape.find()) {
      text.substring(from, escape.start()).codePoints().forEach(line::write);
      if (escape.group(2) != null) {
        line.obey(escape.group(2).charAt(0), escape.group(1));
      }
      from = escape.end();
    }
    text.substring(from).codePoints().forEach(line::write);
    return line.flush().toString();
  }

  /** The same without secrets, also those that an escape interrupts or overwrites in part. */
  public static String masked(String text, SecretMask mask) {
    String masked = mask.apply(text);
    String shown = shown(masked);
    return shown.equals(masked) ? shown : mask.apply(shown);
  }

  private void write(int character) {
    switch (character) {
      case '\r' -> cursor = 0;
      case '\b' -> cursor = Math.max(0, cursor - 1);
      case '\n' -> flush().append('\n');
      case '\007' -> {}
      default -> {
        while (cells.size() <= cursor) {
          cells.add((int) ' ');
        }
        cells.set(cursor++, character);
      }
    }
  }

  private void obey(char command, String parameter) {
    int number = parameter.matches("\\d{1,4}") ? Integer.parseInt(parameter) : 0;
    int steps = Math.clamp(number, 1, MAX_COLUMN);
    switch (command) {
      case 'K' -> {
        int at = Math.min(cursor, cells.size());
        if (number == 1) {
          Collections.fill(cells.subList(0, at), (int) ' ');
        } else {
          cells.subList(number == 0 ? at : 0, cells.size()).clear();
        }
      }
      case 'G' -> cursor = steps - 1;
      case 'C' -> cursor = Math.max(cursor, Math.min(cursor + steps, MAX_COLUMN));
      case 'D' -> cursor = Math.max(0, cursor - steps);
      default -> {}
    }
  }

  private StringBuilder flush() {
    cells.forEach(earlier::appendCodePoint);
    cells.clear();
    cursor = 0;
    return earlier;
  }
}
