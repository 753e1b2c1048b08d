package io.mycelium.sheet;

import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Where the user writes a {@link Layout}. Advice is spelled so that it can be pasted there. */
public enum Spelling {
  /** The options that go with {@code --each-row}. */
  COMMAND_LINE("--%s %s", "'\\''", "--name-column", "--file-column"),
  /** The fields that go with {@code rows}. */
  PIPELINE("%s: %s", "''", "the field 'name'", "the field 'files'");

  private static final Pattern PLAIN = Pattern.compile("[\\p{L}\\p{N}_][-.\\p{L}\\p{N}_]*");

  private final String assignment;
  private final String escapedQuote;
  final String nameOption;
  final String fileOption;

  Spelling(String assignment, String escapedQuote, String nameOption, String fileOption) {
    this.assignment = assignment;
    this.escapedQuote = escapedQuote;
    this.nameOption = nameOption;
    this.fileOption = fileOption;
  }

  String nameColumns(List<String> columns) {
    return switch (this) {
      case COMMAND_LINE ->
          columns.stream()
              .map(column -> option("name-column", column))
              .collect(Collectors.joining(" "));
      case PIPELINE ->
          columns.stream()
              .map(this::quoted)
              .collect(Collectors.joining(", ", "name: [", "], whose items 'gather' merges"));
    };
  }

  String section(String name) {
    return option("section", name);
  }

  String hashRows(HashRows choice) {
    return option("hash-rows", choice.name().toLowerCase(Locale.ROOT));
  }

  private String option(String name, String value) {
    return assignment.formatted(name, quoted(value));
  }

  private String quoted(String value) {
    return PLAIN.matcher(value).matches() ? value : "'" + value.replace("'", escapedQuote) + "'";
  }
}
