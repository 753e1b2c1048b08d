package io.mycelium.runtime;

import java.util.regex.Pattern;

/** The escape sequences in text that was written for a terminal. */
public final class TerminalEscapes {
  /**
   * A control sequence, whose groups are its parameters and its command; an operating system
   * command such as a title; or another escape.
   */
  public static final Pattern SEQUENCE =
      Pattern.compile(
          "\\e(?:\\[([0-?]*+)[ -/]*+([@-~])|][^\\a\\e\\n]*+(?:\\a|\\e\\\\)?|[ -/]*+[0-~])");

  private TerminalEscapes() {}

  /** The text without escape sequences. */
  public static String without(String text) {
    return text.indexOf('\033') < 0 ? text : SEQUENCE.matcher(text).replaceAll("");
  }
}
