package io.mycelium.cli.bundle;

import io.mycelium.fleet.api.Counts;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.events.CollectionEndEvent;
import org.yaml.snakeyaml.events.CollectionStartEvent;
import org.yaml.snakeyaml.events.Event;
import org.yaml.snakeyaml.events.MappingStartEvent;
import org.yaml.snakeyaml.events.NodeEvent;
import org.yaml.snakeyaml.events.ScalarEvent;
import org.yaml.snakeyaml.parser.Parser;
import org.yaml.snakeyaml.parser.ParserImpl;
import org.yaml.snakeyaml.reader.StreamReader;

/** Checks the size of YAML in one pass that keeps no value, and stops at the first excess. */
final class YamlLimits {
  /** That of SnakeYAML, whose error has no line. */
  private static final int MAX_DEPTH = 50;

  /** Enough for the largest input of a task, with every character escaped. */
  private static final int MAX_WORD_CHARS = 512 << 10;

  private final Parser parser;
  private int line = 1;

  private YamlLimits(String text, LoaderOptions options) {
    // SnakeYAML needs quadratic time for each stretch that it has to look ahead.
    StreamReader reader =
        new StreamReader(text) {
          @Override
          public int peek(int ahead) {
            if (ahead > MAX_WORD_CHARS) {
              line = getLine() + 1;
              throw new IllegalArgumentException(
                  "a word or a line of text has more than %d characters, which is the limit; shorten it"
                      .formatted(MAX_WORD_CHARS));
            }
            return super.peek(ahead);
          }
        };
    parser = new ParserImpl(reader, options);
  }

  /** Throws an {@link IllegalArgumentException} that begins with the line, or a syntax error. */
  static void check(String text, LoaderOptions options, Counts counts) {
    YamlLimits limits = new YamlLimits(text, options);
    try {
      while (!limits.parser.checkEvent(Event.ID.StreamEnd)) {
        limits.value(limits.next(), counts, 0);
      }
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("line %d: %s".formatted(limits.line, e.getMessage()), e);
    }
  }

  private Event next() {
    Event event = parser.getEvent();
    line = event instanceof NodeEvent ? event.getStartMark().getLine() + 1 : line;
    return event;
  }

  private void value(Event start, Counts counts, int depth) {
    if (depth > MAX_DEPTH) {
      throw new IllegalArgumentException(
          "it is nested more than %d levels deep, which is the limit; give a deep value as a string"
              .formatted(MAX_DEPTH));
    }
    if (start instanceof CollectionStartEvent) {
      for (Event event = next(); !(event instanceof CollectionEndEvent); event = next()) {
        boolean isKey = start instanceof MappingStartEvent;
        Counts entry = counts.add(isKey && event instanceof ScalarEvent key ? key.getValue() : "");
        value(event, entry, depth + 1);
        if (isKey) {
          value(next(), entry, depth + 1);
        }
      }
    }
  }
}
