package io.mycelium.distribution.extension;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The values that the templates and conditions of an extension refer to. A value is only ever
 * inserted: it is never read as a template or a condition itself.
 */
public final class Scope {
  private static final String PATH = "\\{(#?)([\\w.-]{1,200})}";
  private static final Pattern FIELD = Pattern.compile(PATH);
  private static final Pattern PART = Pattern.compile("\\[([^\\[\\]]*)]|" + PATH);
  private static final Pattern CLAUSE =
      Pattern.compile("(!?)(\\{#?[\\w.-]{1,200}})(?: (==|!=|<) (.+))?");

  private final Map<String, Object> values = new LinkedHashMap<>();

  /** Sets a text, number, boolean, list or map. */
  public Scope with(String name, Object value) {
    values.put(name, value);
    return this;
  }

  /** The value at a path such as {@code result.size}. */
  public Optional<Object> find(String path) {
    Object value = values;
    for (String name : path.split("\\.", -1)) {
      value = value instanceof Map<?, ?> map ? map.get(name) : null;
    }
    return Optional.ofNullable(value);
  }

  /** Fills a template. A part in brackets is left out if one of its fields is empty. */
  public String text(String template) {
    return PART.matcher(template)
        .replaceAll(
            part ->
                Matcher.quoteReplacement(
                    part.group(1) == null ? field(part.group()) : optional(part.group(1))));
  }

  /** Fills a template without optional parts, and passes each value through an encoder. */
  public String encoded(String template, UnaryOperator<String> encoder) {
    return FIELD
        .matcher(template)
        .replaceAll(part -> Matcher.quoteReplacement(encoder.apply(field(part.group()))));
  }

  private String optional(String part) {
    List<String> fields = FIELD.matcher(part).results().map(each -> field(each.group())).toList();
    if (fields.isEmpty()) {
      return "[" + part + "]";
    }
    return fields.contains("") ? "" : text(part);
  }

  /**
   * Fills each template of an object. One that is a single field keeps its type, or is left out.
   */
  public Map<String, Object> object(Map<String, String> templates) {
    Map<String, Object> object = new LinkedHashMap<>();
    templates.forEach((name, template) -> typed(template).ifPresent(is -> object.put(name, is)));
    return object;
  }

  /** Fills each template as text, and leaves out the empty ones. */
  public Map<String, String> texts(Map<String, String> templates) {
    Map<String, String> texts = new LinkedHashMap<>(templates);
    texts.replaceAll((_, template) -> text(template));
    texts.values().removeIf(String::isEmpty);
    return texts;
  }

  private Optional<Object> typed(String template) {
    Matcher field = FIELD.matcher(template);
    if (!field.matches()) {
      return Optional.of(text(template));
    }
    Optional<Object> value = find(field.group(2));
    return field.group(1).isEmpty() ? value : Optional.of(items(value).size());
  }

  private String field(String template) {
    return String.join(", ", items(typed(template)));
  }

  private static List<String> items(Optional<Object> value) {
    return value.stream()
        .<Object>flatMap(is -> is instanceof List<?> list ? list.stream() : Stream.of(is))
        .map(String::valueOf)
        .toList();
  }

  /** Whether all clauses of a condition hold; an empty condition does. */
  public boolean holds(String condition) {
    return clauses(condition).stream().allMatch(this::holds);
  }

  private boolean holds(Matcher clause) {
    String left = field(clause.group(2));
    boolean holds =
        switch (Objects.requireNonNullElse(clause.group(3), "")) {
          case "==" -> matches(clause.group(2), clause.group(4));
          case "!=" -> !matches(clause.group(2), clause.group(4));
          case "<" -> number(left) < number(text(clause.group(4)));
          default -> !left.isEmpty() && !left.equals("false");
        };
    return holds == clause.group(1).isEmpty();
  }

  private boolean matches(String field, String alternatives) {
    for (String wanted : alternatives.split("\\|", -1)) {
      for (String item : items(typed(field))) {
        boolean matches =
            wanted.startsWith("*")
                ? item.endsWith(text(wanted.substring(1)))
                : wanted.endsWith("*")
                    ? item.startsWith(text(wanted.substring(0, wanted.length() - 1)))
                    : item.equals(text(wanted));
        if (matches) {
          return true;
        }
      }
    }
    return false;
  }

  private static double number(String text) {
    try {
      return Double.parseDouble(text);
    } catch (NumberFormatException _) {
      return Double.NaN;
    }
  }

  /** Returns a condition if it is well formed. */
  static String checked(String condition) {
    var _ = clauses(condition);
    return condition;
  }

  private static List<Matcher> clauses(String condition) {
    List<Matcher> clauses = new ArrayList<>();
    for (String text : condition.isEmpty() ? new String[0] : condition.split(" && ", -1)) {
      Matcher clause = CLAUSE.matcher(text);
      Extension.require(
          clause.matches(),
          "the condition '%s' is not like '{a}', '!{a}', '{a} == x|y', '{a} != x' or '{a} < {b}'"
              .formatted(text));
      clauses.add(clause);
    }
    return clauses;
  }
}
