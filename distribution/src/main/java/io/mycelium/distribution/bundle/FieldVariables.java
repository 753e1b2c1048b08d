package io.mycelium.distribution.bundle;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The environment variables that a program gets for the fields of its input, or for its settings.
 *
 * @param faults why a variable lacks a field's value, by its name; they show no values
 * @param unusable the variables with another fault than a repeated key, whose last value counts
 */
public record FieldVariables(
    Map<String, String> values, Map<String, String> faults, Set<String> unusable) {
  private static final int MAX_VARIABLES = 256;
  private static final String INPUT = "MYCELIUM_INPUT_";
  private static final Pattern INPUT_VARIABLE = Pattern.compile(INPUT + "\\w*");
  private static final Pattern NOT_IN_A_NAME = Pattern.compile("[^A-Z0-9]");
  private static final Pattern NOT_ASCII = Pattern.compile("\\P{ASCII}");

  /** The variables of input fields that a command names. */
  public static List<String> namedIn(List<String> command) {
    return INPUT_VARIABLE
        .matcher(String.join(" ", command))
        .results()
        .map(MatchResult::group)
        .distinct()
        .toList();
  }

  /** The variables of the input fields that an operation declares, or that its command names. */
  public static List<String> readBy(Manifest manifest, String operation) {
    String declared = manifest.declaration().extras().inputs().get(operation);
    return declared != null
        ? OperationInput.parse(declared).stream()
            .map(input -> INPUT + name(escaped(input.name())))
            .toList()
        : manifest
            .program()
            .map(program -> program.operations().get(operation))
            .map(known -> namedIn(known.command()))
            .orElse(List.of());
  }

  /** A variable for each field: a string's text, or another value's JSON. */
  public static FieldVariables ofInput(byte[] input) {
    return of(INPUT, InputFields.of(input), "standard input");
  }

  /** A variable for each of a component's settings. */
  public static FieldVariables ofSettings(Map<String, String> settings) {
    return of("MYCELIUM_SETTING_", new TreeMap<>(settings).entrySet(), "$MYCELIUM_SETTINGS");
  }

  /** The faults of those variables in which one value hides another. */
  public List<String> conflicts() {
    return faults.entrySet().stream()
        .filter(fault -> values.containsKey(fault.getKey()))
        .map(Map.Entry::getValue)
        .toList();
  }

  private static FieldVariables of(
      String prefix, Collection<Map.Entry<String, String>> fields, String otherSource) {
    Map<String, String> values = new HashMap<>();
    Map<String, String> keys = new HashMap<>();
    Map<String, String> faults = new LinkedHashMap<>();
    Set<String> unusable = new HashSet<>();
    for (Map.Entry<String, String> field : fields) {
      String key = field.getKey();
      String name = prefix + name(escaped(key));
      String first = keys.get(name);
      if (field.getValue().equals(values.get(name))) {
        continue;
      }
      if (field.getValue().indexOf(0) >= 0) {
        unusable.add(name);
        faults.put(
            name,
            "$%s can't hold the NUL character of '%s'; read it from %s"
                .formatted(name, key, otherSource));
      } else if (key.equals(first)) {
        values.put(name, field.getValue());
        faults.put(name, "the input has '%s' twice; remove one".formatted(key));
      } else if (first != null) {
        unusable.add(name);
        faults.put(
            name,
            "'%s' and '%s' share the variable $%s, which holds only the first; rename one"
                .formatted(first, key, name));
      } else if (values.size() == MAX_VARIABLES) {
        unusable.add(name);
        faults.put(
            name,
            "only the first %d fields become variables %s*; read the others from %s"
                .formatted(MAX_VARIABLES, prefix, otherSource));
      } else {
        keys.put(name, key);
        values.put(name, field.getValue());
      }
    }
    FieldVariables variables = new FieldVariables(values, faults, unusable);
    fields.stream()
        .map(Map.Entry::getKey)
        .distinct()
        .collect(Collectors.groupingBy(key -> prefix + name(key)))
        .forEach(
            (name, sharing) ->
                variables.addShortName(
                    name, sharing.stream().map(key -> prefix + name(escaped(key))).toList()));
    return variables;
  }

  /**
   * Adds the name with {@code _} for the characters outside of ASCII, unless it is taken or would
   * stand for different values.
   */
  private void addShortName(String name, List<String> exact) {
    if (exact.contains(name)) {
      return;
    }
    String value = values.get(exact.getFirst());
    if (value != null && exact.stream().allMatch(each -> value.equals(values.get(each)))) {
      values.putIfAbsent(name, value);
    } else {
      unusable.add(name);
      faults.put(name, "$%s is not set; use $%s".formatted(name, String.join(" or $", exact)));
    }
  }

  private static String name(String key) {
    return NOT_IN_A_NAME.matcher(key.toUpperCase(Locale.ROOT)).replaceAll("_");
  }

  /** A shell takes only ASCII in a name, so other characters become their code points. */
  private static String escaped(String key) {
    return NOT_ASCII
        .matcher(key)
        .replaceAll(found -> "U%04X".formatted(found.group().codePointAt(0)));
  }
}
