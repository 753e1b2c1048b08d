package io.mycelium.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigValue;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Renders the tables of {@code docs/operating/settings.md} from the {@code reference.conf}s. */
final class SettingsReferenceTest {
  private static final String HEADER =
      "| Key | Default | Environment | Meaning |\n| --- | --- | --- | --- |";

  /** The line after a default, by which an environment variable replaces it. */
  private static final Pattern VARIABLE = Pattern.compile("(?m)^ *[\\w.-]+ = \\$\\{\\?(\\w+)}$");

  /** The wiring of Pekko's plugins, and a key that each node sets itself. */
  private static final Set<String> INTERNAL =
      Set.of("mycelium.persistence", "mycelium.journal.connection-file");

  private final Map<String, String> tables = new HashMap<>();

  @Test
  void page_comparedWithTheDefaults_isCurrent() throws IOException {
    for (String module : List.of("machine", "actors", "persistence")) {
      String text =
          Files.readString(Rooms.ROOT.resolve(module + "/src/main/resources/reference.conf"));
      // Without substitutions, each value keeps the line and the comment of its default.
      var defaults = ConfigFactory.parseString(VARIABLE.matcher(text).replaceAll(""));
      addChildren("mycelium", defaults.getObject("mycelium"), text.lines().toList());
    }

    GeneratedPage.check(getClass(), "docs/operating/settings.md", tables);
  }

  private void addChildren(String parent, ConfigObject group, List<String> lines) {
    group.entrySet().stream()
        .filter(child -> !INTERNAL.contains(parent + "." + child.getKey()))
        .sorted(Comparator.comparingInt(child -> child.getValue().origin().lineNumber()))
        .forEach(child -> add(parent + "." + child.getKey(), child.getValue(), lines));
  }

  private void add(String key, ConfigValue value, List<String> lines) {
    String comment = String.join(" ", value.origin().comments());
    if (value instanceof ConfigObject group && !group.isEmpty()) {
      if (!comment.isEmpty()) {
        addRow(key, "", "", comment);
      }
      addChildren(key, group, lines);
      return;
    }
    assertThat(comment).as("the comment above %s in its reference.conf", key).isNotBlank();
    int line = value.origin().lineNumber();
    String written = lines.get(line - 1).replaceFirst(" *[\\w.-]+[ =]+", "");
    Matcher variable = VARIABLE.matcher(lines.get(line));
    addRow(key, code(written), variable.matches() ? code(variable.group(1)) : "", comment);
  }

  private void addRow(String key, String written, String variable, String comment) {
    String section = sectionOf(key.split("\\.", -1)[1]);
    String row = GeneratedPage.row(code(key), written, variable, comment);
    tables.put(section, tables.getOrDefault(section, HEADER) + "\n" + row);
  }

  private static String sectionOf(String group) {
    return switch (group) {
      case "tasks", "views" -> "tasks";
      case "instance", "unload" -> "leases";
      case "memory", "cache", "data-plane", "isolation", "promotion", "journal", "kubernetes" ->
          group;
      default -> "fleet";
    };
  }

  private static String code(String text) {
    return "`" + text + "`";
  }
}
