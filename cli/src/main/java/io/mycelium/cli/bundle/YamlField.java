package io.mycelium.cli.bundle;

import io.mycelium.distribution.trust.VerificationException;
import io.mycelium.fleet.api.Counts;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.operator.Spelling;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.composer.Composer;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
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
 * A field of a YAML file that people write. Every error names the file, the line and the field.
 * Values stay as they are written, so {@code 1.10} and {@code no} are texts.
 *
 * @param name the path of the field, such as {@code operations.count}; empty for the whole file
 */
public record YamlField(Path file, String name, int line, Node value) {
  private static final int MAX_ALIASES = 10_000;
  private static final int MAX_MERGED = 100;
  private static final Tag UNTAGGED = new Tag("!untagged");
  private static final Tag UNTAGGED_NULL = new Tag("!untagged-null");

  /**
   * Guesses no strings, numbers and nulls, so that a tag such as {@code !!float} comes from the
   * author.
   */
  private static final class NoGuesses extends Resolver {
    @Override
    public Tag resolve(NodeId kind, String text, boolean isPlain) {
      Tag guess = super.resolve(kind, text, isPlain);
      if (guess.equals(Tag.NULL)) {
        return UNTAGGED_NULL;
      }
      return isPlain && Set.of(Tag.STR, Tag.INT, Tag.FLOAT).contains(guess) ? UNTAGGED : guess;
    }
  }

  /** Whether the value is null or left out. */
  public boolean isNull() {
    return value.getTag().equals(Tag.NULL) || value.getTag().equals(UNTAGGED_NULL);
  }

  /** Parses a text whose lines end with a line feed. */
  static YamlField parse(Path file, String text) {
    List<YamlField> documents = documents(file, text);
    if (documents.isEmpty()) {
      throw new RefusedException(file + " is empty; 'mycelium init DIR' writes an example");
    }
    if (documents.size() > 1) {
      throw documents
          .get(1)
          .refusal("a second document begins here; remove the line '---' above it");
    }
    return documents.getFirst();
  }

  /** The documents of a text that are not empty. */
  public static List<YamlField> documents(Path file, String text) {
    return documents(file, text, Counts.of(Object.class));
  }

  /** The same for a text whose entries must first pass these counts. */
  public static List<YamlField> documents(Path file, String text, Counts counts) {
    LoaderOptions options = new LoaderOptions();
    options.setCodePointLimit(Integer.MAX_VALUE);
    options.setMaxAliasesForCollections(MAX_ALIASES);
    StreamReader reader = new StreamReader(text);
    try {
      YamlLimits.check(text, options, counts);
      Composer composer = new Composer(new ParserImpl(reader, options), new NoGuesses(), options);
      List<YamlField> documents = new ArrayList<>();
      while (composer.checkNode()) {
        Node root = composer.getNode();
        documents.add(new YamlField(file, "", root.getStartMark().getLine() + 1, root));
        if (documents.getLast().isNull()) {
          documents.removeLast();
        }
      }
      return documents;
    } catch (IllegalArgumentException e) {
      throw new RefusedException("%s, %s".formatted(file, e.getMessage()), e);
    } catch (MarkedYAMLException e) {
      Mark begun = e.getContextMark();
      int line = e.getProblemMark().getLine() + 1;
      String problem =
          e.getProblem().contains("(TAB)")
              ? "YAML allows no tab here; use spaces"
              : "%s%s; check the indentation, and put text with any of []{},:#*& in quotes"
                  .formatted(
                      e.getProblem(),
                      begun == null || begun.getLine() + 1 == line
                          ? ""
                          : " (in what begins in line %d)".formatted(begun.getLine() + 1));
      throw new RefusedException("%s, line %d: %s".formatted(file, line, problem), e);
    } catch (ReaderException e) {
      long line = text.substring(0, text.indexOf(e.getCodePoint()) + 1).lines().count();
      throw new RefusedException(
          "%s, line %d: remove the character U+%04X".formatted(file, line, e.getCodePoint()), e);
    } catch (YAMLException e) {
      throw new RefusedException(
          "%s, near line %d: %s; write some values out"
              .formatted(file, reader.getLine() + 1, e.getMessage()),
          e);
    }
  }

  /**
   * The fields inside this one, by name, with those of its merge key. At the top of a file, fields
   * that begin with {@code x-} are left out: they only hold anchors.
   */
  public Map<String, YamlField> fields() {
    Map<String, YamlField> fields = new LinkedHashMap<>();
    addFields(this, fields, Collections.newSetFromMap(new IdentityHashMap<>()));
    if (name.isEmpty()) {
      fields.keySet().removeIf(key -> key.startsWith("x-"));
    }
    return fields;
  }

  /** A mapping's own fields win over merged ones, and an earlier merged mapping over a later. */
  private void addFields(YamlField source, Map<String, YamlField> fields, Set<Node> seen) {
    if (!(source.value instanceof MappingNode mapping)) {
      throw source.refusal("expected lines like 'name: value'");
    }
    if (!seen.add(mapping)) {
      return;
    }
    if (seen.size() > MAX_MERGED) {
      throw refusal("it merges more than %d mappings; join some".formatted(MAX_MERGED));
    }
    Map<String, YamlField> own = new HashMap<>();
    List<YamlField> merged = List.of();
    for (NodeTuple pair : mapping.getValue()) {
      int keyLine = pair.getKeyNode().getStartMark().getLine() + 1;
      String key = new YamlField(file, name, keyLine, pair.getKeyNode()).text();
      YamlField field =
          new YamlField(
              file, name.isEmpty() ? key : name + "." + key, keyLine, pair.getValueNode());
      YamlField earlier = own.put(key, field);
      if (earlier != null) {
        throw field.refusal("it is also in line %d; remove one".formatted(earlier.line));
      }
      if (pair.getKeyNode().getTag().equals(Tag.MERGE)) {
        merged = field.value instanceof SequenceNode ? field.items("[*a, *b]") : List.of(field);
      } else {
        fields.putIfAbsent(key, field);
      }
    }
    merged.forEach(each -> addFields(each, fields, seen));
  }

  /** The same, if all have one of these names. */
  public Map<String, YamlField> fields(List<String> known) {
    Map<String, YamlField> fields = fields();
    fields.forEach(
        (key, field) -> {
          if (!known.contains(key)) {
            throw field.refusal("unknown field; " + Spelling.advice(key, known));
          }
        });
    return fields;
  }

  /** A field inside this one that must be there. */
  public YamlField required(String key) {
    return Optional.ofNullable(fields().get(key))
        .orElseThrow(() -> refusal("the field '%s' is missing".formatted(key)));
  }

  /** The single value, as it is written. */
  public String text() {
    if (!(value instanceof ScalarNode scalar)) {
      throw refusal("expected a single value; put text with any of []{},: in quotes");
    }
    return scalar.getValue();
  }

  List<String> list(String example) {
    return items(example).stream().map(YamlField::text).toList();
  }

  /** The items of a list like the example. */
  public List<YamlField> items(String example) {
    if (!(value instanceof SequenceNode sequence)) {
      throw refusal("expected a list like " + example);
    }
    return sequence.getValue().stream()
        .map(each -> new YamlField(file, name, each.getStartMark().getLine() + 1, each))
        .toList();
  }

  /** The text as a parser reads it. */
  public <T> T as(Function<String, T> parser) {
    return checked(() -> parser.apply(text()));
  }

  /** Makes a value, and reports its refusal as an error of this field. */
  public <T> T checked(Supplier<T> value) {
    try {
      return value.get();
    } catch (IllegalArgumentException | VerificationException e) {
      throw refusal(String.valueOf(e.getMessage()));
    }
  }

  /** An error of this field. */
  public RefusedException refusal(String problem) {
    return new RefusedException(located(problem));
  }

  /** A message about this field, after its file, line and name. */
  public String located(String message) {
    return "%s, line %d%s: %s"
        .formatted(file, line, name.isEmpty() ? "" : ", field '%s'".formatted(name), message);
  }
}
