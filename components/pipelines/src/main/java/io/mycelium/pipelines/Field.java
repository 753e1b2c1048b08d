package io.mycelium.pipelines;

import io.mycelium.api.TaskFailedException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.composer.Composer;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.events.Event;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeId;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.parser.ParserImpl;
import org.yaml.snakeyaml.reader.ReaderException;
import org.yaml.snakeyaml.reader.StreamReader;
import org.yaml.snakeyaml.resolver.Resolver;

/**
 * A field of a pipeline's YAML. Values stay as they are written, and every error names the line.
 *
 * @param path such as {@code steps.count.run}; empty for the whole file
 */
record Field(String path, int line, Node value) {
  private static final int MAX_ALIASES = 1_000;

  /** The tag of a value that has neither quotes nor a tag in the file. */
  private static final Tag UNTAGGED = new Tag("!untagged");

  /** Guesses no types, so that a tag such as {@code !!float} always comes from the author. */
  private static final class NoGuesses extends Resolver {
    @Override
    public Tag resolve(NodeId kind, String text, boolean isPlain) {
      Tag guess = super.resolve(kind, text, isPlain);
      return kind == NodeId.scalar && isPlain && !guess.equals(Tag.MERGE) ? UNTAGGED : guess;
    }
  }

  /** Keeps the line for the errors of SnakeYAML's limits, which have none. */
  private static final class LineParser extends ParserImpl {
    private int line = 1;

    LineParser(String text, LoaderOptions options) {
      super(new StreamReader(text), options);
    }

    @Override
    public Event getEvent() {
      Event event = super.getEvent();
      line = event.getStartMark().getLine() + 1;
      return event;
    }
  }

  /** The only document of a text. */
  static Field parse(String text) {
    LoaderOptions options = new LoaderOptions();
    options.setMaxAliasesForCollections(MAX_ALIASES);
    List<Field> documents = new ArrayList<>();
    LineParser parser = new LineParser(text, options);
    try {
      Composer composer = new Composer(parser, new NoGuesses(), options);
      while (composer.checkNode()) {
        Node root = composer.getNode();
        if (!(root instanceof ScalarNode scalar && scalar.getValue().matches("(?i)null|~|"))) {
          documents.add(new Field("", lineOf(root), root));
        }
      }
    } catch (MarkedYAMLException e) {
      throw refusal(e.getProblemMark().getLine() + 1, "", advice(e));
    } catch (ReaderException e) {
      long line = text.substring(0, text.indexOf(e.getCodePoint()) + 1).lines().count();
      throw refusal((int) line, "", "remove the character U+%04X".formatted(e.getCodePoint()));
    } catch (YAMLException e) {
      throw refusal(parser.line, "", e.getMessage() + "; use fewer levels and aliases");
    }
    if (documents.size() > 1) {
      throw documents
          .get(1)
          .refusal("a second document begins here; remove the line '---' above it");
    }
    return documents.stream()
        .findFirst()
        .orElseThrow(() -> refusal(1, "", "the pipeline is empty; give it the field 'steps'"));
  }

  private static String advice(MarkedYAMLException e) {
    return e.getProblem().contains("(TAB)")
        ? "YAML allows no tab here; use spaces"
        : e.getProblem() + "; check the indentation, and put text with any of []{},:#*& in quotes";
  }

  private static int lineOf(Node node) {
    return node.getStartMark().getLine() + 1;
  }

  boolean isScalar() {
    return value instanceof ScalarNode;
  }

  /** Whether it is a single value without quotes. */
  boolean isPlain() {
    return value instanceof ScalarNode scalar && scalar.isPlain();
  }

  boolean isMapping() {
    return value instanceof MappingNode;
  }

  /** The fields inside this one, by name, and then those of its merge key. */
  Map<String, Field> fields() {
    Map<String, Field> fields = new LinkedHashMap<>();
    Set<Node> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    for (Deque<Field> sources = new ArrayDeque<>(List.of(this)); !sources.isEmpty(); ) {
      Field source = sources.removeFirst();
      if (!(source.value instanceof MappingNode mapping)) {
        throw source.refusal("expected lines like 'name: value'");
      }
      Map<String, Field> own = new HashMap<>();
      for (NodeTuple pair : seen.add(mapping) ? mapping.getValue() : List.<NodeTuple>of()) {
        int keyLine = lineOf(pair.getKeyNode());
        String key = new Field(path, keyLine, pair.getKeyNode()).text();
        Field field =
            new Field(path.isEmpty() ? key : path + "." + key, keyLine, pair.getValueNode());
        Field earlier = own.put(key, field);
        if (earlier != null) {
          throw field.refusal(
              "it is also in line %d; remove or rename one".formatted(earlier.line));
        }
        if (pair.getKeyNode().getTag().equals(Tag.MERGE)) {
          field.items().reversed().forEach(sources::addFirst);
        } else {
          fields.putIfAbsent(key, field);
        }
      }
    }
    return fields;
  }

  /** The same, if all have one of these names. Those that begin with {@code x-} hold anchors. */
  Map<String, Field> fields(List<String> known) {
    Map<String, Field> fields = fields();
    fields.forEach(
        (key, field) -> {
          if (!known.contains(key) && !(path.isEmpty() && key.startsWith("x-"))) {
            throw field.refusal("unknown field; " + Names.advice(key, known));
          }
        });
    return fields;
  }

  /** The items of a list; any other value is a list of one. */
  List<Field> items() {
    return value instanceof SequenceNode list
        ? list.getValue().stream().map(item -> new Field(path, lineOf(item), item)).toList()
        : List.of(this);
  }

  /** The single value, as it is written. */
  String text() {
    if (!(value instanceof ScalarNode scalar)) {
      throw refusal("expected a single value; put text with any of []{},: in quotes");
    }
    return scalar.getValue();
  }

  /** A message about this field, after its line and path. */
  String located(String message) {
    return located(line, path, message);
  }

  private static String located(int line, String path, String message) {
    return "line %d%s: %s"
        .formatted(line, path.isEmpty() ? "" : ", field '%s'".formatted(path), message);
  }

  /** An error of this field. */
  TaskFailedException refusal(String problem) {
    return refusal(line, path, problem);
  }

  private static TaskFailedException refusal(int line, String path, String problem) {
    return new TaskFailedException("invalid-pipeline", located(line, path, problem));
  }
}
