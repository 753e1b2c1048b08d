package io.mycelium.pipelines;

import io.mycelium.api.TaskContext;
import io.mycelium.api.json.Json;
import io.mycelium.sheet.Sheet;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.yaml.snakeyaml.nodes.Tag;

/**
 * Turns the field {@code with} of a step into arguments like those of the command line.
 *
 * @param warnings gets each value that may not reach the operation as its author expects
 * @param unsafe gets each value that may be lost
 */
record StepArguments(Consumer<String> warnings, Consumer<String> unsafe) {
  /** The plain values inside a list or mapping that are not strings. */
  private static final Pattern NESTED_LITERAL =
      Pattern.compile("true|false|null|-?(0|[1-9][0-9]{0,17})(\\.[0-9]*[1-9])?");

  private static final Pattern NUMBER =
      Pattern.compile("[-+]?(\\d++\\.?\\d*+|\\.\\d++)([eE][-+]?\\d++)?");
  private static final Pattern INTEGER = Pattern.compile("[-+]?\\d+");
  private static final Pattern BOOLEAN = Pattern.compile("(?i)true|false");
  private static final Pattern NULL = Pattern.compile("(?i)null|~|");

  /** Each is {@code KEY=VALUE}, to which the node gives a type, or {@code KEY:=JSON}. */
  List<String> of(Map<String, Field> fields) {
    List<String> arguments = new ArrayList<>();
    Map<String, String> keysByVariable = new HashMap<>();
    fields.forEach(
        (key, field) -> {
          arguments.add(argument(key, field));
          String variable = Sheet.variable(key);
          String other = keysByVariable.putIfAbsent(variable, key);
          if (other != null) {
            unsafe.accept(
                field.located(
                    "'%s' and '%s' share the variable $%s, which holds only one of them; rename one"
                        .formatted(other, key, variable)));
          }
        });
    return arguments;
  }

  /** The key of {@code KEY=VALUE} or {@code KEY:=JSON}. */
  static String keyOf(String argument) {
    int end = argument.indexOf('=');
    return argument.substring(0, argument.startsWith(":=", end - 1) ? end - 1 : end);
  }

  /** The keys of the variables that a command names, and that its step's arguments do not set. */
  static List<String> unsetKeys(Pipeline.Step step, List<String> variables) {
    int prefix = Sheet.variable("").length();
    return variables.stream()
        .filter(variable -> !step.variables().contains(variable))
        .map(variable -> variable.substring(prefix).toLowerCase(Locale.ROOT))
        .toList();
  }

  /** A message for each key that a command does not name, while it lacks a very similar one. */
  static List<String> misspelt(Pipeline.Step step, List<String> variables) {
    List<String> unset = unsetKeys(step, variables);
    return step.work().arguments().stream()
        .map(StepArguments::keyOf)
        .filter(key -> !variables.contains(Sheet.variable(key)))
        .flatMap(
            key ->
                Names.nearest(key, unset, 0.8)
                    .map(
                        meant ->
                            "its command does not name the argument '%s'. Did you mean '%s'?"
                                .formatted(key, meant))
                    .stream())
        .map(step.at()::located)
        .toList();
  }

  /** The arguments of a step with one of {@code --set}, which replaces that with its key. */
  List<String> with(List<String> arguments, SetArgument set) {
    String argument = set.argument();
    String key = set.key();
    String value = argument.substring(argument.indexOf('=') + 1);
    List<String> others = arguments.stream().filter(other -> !keyOf(other).equals(key)).toList();
    for (String other : others) {
      if (Sheet.variable(keyOf(other)).equals(Sheet.variable(key))
          && others.size() == arguments.size()) {
        unsafe.accept(
            "--set %s.%s shares the variable $%s with another argument. Did you mean '%s'?"
                .formatted(set.step(), key, Sheet.variable(key), keyOf(other)));
      }
    }
    if (argument.startsWith(key + "=")
        && NUMBER.matcher(value).matches()
        && !isTypedByNode(value)) {
      warnings.accept(
          "--set %s.%s stays a string, unless the operation declares its type; write %s:=%s for a number, or %s:='\"%s\"' for a string"
              .formatted(set.step(), argument, key, asJsonNumber(value), key, value));
    }
    return Stream.concat(others.stream(), Stream.of(argument)).toList();
  }

  private String argument(String key, Field field) {
    if (key.contains("=")) {
      throw field.refusal("the name of an argument can't have '='; write 'name: value'");
    }
    if (field.isPlain() && tagged(field).isEmpty()) {
      // A colon at the end of the key makes the argument KEY:=JSON.
      if (!key.endsWith(":") && !isTypedByNode(field.text())) {
        warnOfString(field, ", unless the operation declares its type");
      }
      return key + "=" + field.text();
    }
    StringBuilder json = new StringBuilder();
    append(field, json, 0);
    return key + ":=" + json;
  }

  /** The node's rule for {@code KEY=VALUE}: Java must write the value back in the same way. */
  private static boolean isTypedByNode(String text) {
    if (INTEGER.matcher(text).matches()) {
      BigInteger whole = new BigInteger(text);
      return whole.bitLength() < Long.SIZE && whole.toString().equals(text);
    }
    return NUMBER.matcher(text).matches()
        ? Double.valueOf(text).toString().equals(text)
        : text.equals("true") || text.equals("false");
  }

  private void append(Field field, StringBuilder json, int depth) {
    if (json.length() > TaskContext.MAX_INPUT_BYTES || depth >= Json.MAX_DEPTH) {
      throw field.refusal(
          "the value is too large or too deep for an argument; give it as an input file");
    }
    if (field.isScalar()) {
      json.append(tagged(field).orElseGet(() -> untagged(field)));
      return;
    }
    boolean isMapping = field.isMapping();
    json.append(isMapping ? '{' : '[');
    List<String> keys = isMapping ? List.copyOf(field.fields().keySet()) : List.of();
    List<Field> members = isMapping ? List.copyOf(field.fields().values()) : field.items();
    for (int i = 0; i < members.size(); i++) {
      json.append(i == 0 ? "" : ",").append(isMapping ? quoted(keys.get(i)) + ":" : "");
      append(members.get(i), json, depth + 1);
    }
    json.append(isMapping ? '}' : ']');
  }

  /** The JSON of a value that names its type, such as {@code !!float 0.20}. */
  private static Optional<String> tagged(Field field) {
    Tag tag = field.value().getTag();
    if (tag.equals(Tag.STR)) {
      return Optional.of(quoted(field.text()));
    }
    if (tag.equals(Tag.FLOAT) || tag.equals(Tag.INT)) {
      return Optional.of(asJsonNumber(matching(field, tag.equals(Tag.INT) ? INTEGER : NUMBER)));
    }
    if (tag.equals(Tag.BOOL)) {
      return Optional.of(matching(field, BOOLEAN).toLowerCase(Locale.ROOT));
    }
    if (tag.equals(Tag.NULL)) {
      var _ = matching(field, NULL);
      return Optional.of("null");
    }
    return Optional.empty();
  }

  private static String matching(Field field, Pattern form) {
    if (!form.matcher(field.text()).matches()) {
      throw field.refusal(
          "'%s' does not fit its tag; write it like !!float 5e-8, !!int 7, !!bool true or !!null null"
              .formatted(field.text()));
    }
    return field.text();
  }

  /** JSON allows no plus sign, no leading zeros, and no point without a digit on each side. */
  private static String asJsonNumber(String number) {
    return number
        .replaceFirst("^\\+?(?<sign>-?)", "${sign}0")
        .replaceFirst("^(-?)0+(?=\\d)", "$1")
        .replaceFirst("\\.(?!\\d)", ".0");
  }

  private String untagged(Field field) {
    String text = field.text();
    if (field.isPlain()) {
      if (NESTED_LITERAL.matcher(text).matches()) {
        return text.contains(".") ? asInKeys(text) : text;
      }
      warnOfString(field, "");
    }
    return quoted(text);
  }

  /** The keys of stored results have a decimal as Java writes it. No digit is given up for that. */
  private static String asInKeys(String decimal) {
    String rewritten = Double.valueOf(decimal).toString();
    return new BigDecimal(rewritten).compareTo(new BigDecimal(decimal)) == 0 ? rewritten : decimal;
  }

  private void warnOfString(Field field, String exception) {
    String text = field.text();
    if (text.isEmpty()) {
      unsafe.accept(
          field.located(
              "it has no value, and becomes an empty string; write '' for that, or put a value with a comma in quotes"));
      return;
    }
    typedSpelling(text)
        .map(
            typed ->
                "%s stays a string%s; write %s, or '%s' for a string"
                    .formatted(text, exception, typed, text))
        .map(field::located)
        .ifPresent(warnings);
  }

  private static Optional<String> typedSpelling(String text) {
    if (NUMBER.matcher(text).matches()) {
      return Optional.of(
          "%s %s for a number"
              .formatted(INTEGER.matcher(text).matches() ? "!!int" : "!!float", text));
    }
    if (BOOLEAN.matcher(text).matches()) {
      return Optional.of(text.toLowerCase(Locale.ROOT) + " for a boolean");
    }
    return NULL.matcher(text).matches()
        ? Optional.of("!!null null for no value")
        : Optional.empty();
  }

  private static String quoted(String text) {
    return new String(Json.bytes(text), StandardCharsets.UTF_8);
  }
}
