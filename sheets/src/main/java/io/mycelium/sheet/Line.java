package io.mycelium.sheet;

import java.util.List;

/** The cells of one CSV record, without the spaces around them, and the line where it begins. */
record Line(int number, List<String> cells) {
  private static final int MAX_SHOWN = 80;

  /** A cell; empty beyond the end of the line. */
  String cell(int index) {
    return index < cells.size() ? cells.get(index) : "";
  }

  List<String> filled() {
    return cells.stream().filter(cell -> !cell.isEmpty()).toList();
  }

  IllegalArgumentException refusal(String why) {
    return refusal(number, why);
  }

  static IllegalArgumentException refusal(int number, String why) {
    return new IllegalArgumentException("line %d: %s".formatted(number, why));
  }

  /** A cell for a message: in quotes, short, and without characters that a terminal acts on. */
  static String shown(String cell) {
    String start = cell.length() > MAX_SHOWN ? cell.substring(0, MAX_SHOWN) + "..." : cell;
    return "'" + start.replaceAll("[\\p{C}\\p{Zl}\\p{Zp}]", "?") + "'";
  }
}
