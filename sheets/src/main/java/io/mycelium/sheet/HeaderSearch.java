package io.mycelium.sheet;

import static io.mycelium.sheet.Line.shown;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds the delimiter, the section and the header: the first line that has the wanted columns. */
final class HeaderSearch {
  static final String DELIMITERS = ",;\t";

  private static final int MAX_TITLE_LINES = 50;
  private static final int MAX_SECTIONS = 100;

  /** Excel's way to name the delimiter. Excel pads it with delimiters when it saves it again. */
  private static final Pattern DECLARATION = Pattern.compile("(?i)\"?sep=([,;|\t])\"?[,;|\t ]*");

  /** A line that may be the header. */
  record Found(Part part, Line line) {}

  private final Layout layout;
  private final List<Part> parts = new ArrayList<>();

  /** By delimiter. Quotes are in the wrong places for every delimiter but the right one. */
  private final Map<Character, IllegalArgumentException> failures = new LinkedHashMap<>();

  private HeaderSearch(Layout layout) {
    this.layout = layout;
  }

  static Found find(SheetText text, Layout layout) {
    HeaderSearch search = new HeaderSearch(layout);
    Matcher declaration = DECLARATION.matcher(text.firstLine());
    boolean isDeclared = declaration.matches();
    for (char delimiter : (isDeclared ? declaration.group(1) : DELIMITERS).toCharArray()) {
      try {
        Records records = new Records(text, delimiter, layout.hashRows());
        records.skipTo(isDeclared ? 1 : 0);
        search.read(records, delimiter);
      } catch (IllegalArgumentException e) {
        search.failures.put(delimiter, e);
      }
    }
    return search.choose(search.ofChosenSection());
  }

  /** Reads the start of the file. If a section comes before any header, it reads all sections. */
  private void read(Records records, char delimiter) {
    Part part = new Part(delimiter, null, new ArrayList<>());
    parts.add(part);
    int sections = 0;
    for (Line line; (line = records.next()) != null; ) {
      String section = line.section();
      if (section == null && part.lines().size() <= MAX_TITLE_LINES) {
        part.lines().add(line);
        if (!line.beginsWithHash()) {
          line.requireFewColumns();
        }
      } else if (sections == 0 && (section == null || part.header(layout.columns()).isPresent())) {
        return;
      } else if (section != null) {
        if (++sections > MAX_SECTIONS) {
          throw line.refusal(
              "the sheet has more than %d sections; remove some".formatted(MAX_SECTIONS));
        }
        part = new Part(delimiter, section, new ArrayList<>());
        parts.add(part);
      }
    }
  }

  /** The parts in which the header may be; refuses to choose among the tables of sections. */
  private List<Part> ofChosenSection() {
    SortedMap<Integer, String> tables = new TreeMap<>();
    for (Part part : parts) {
      String section = part.section();
      if (section != null) {
        part.header(layout.nameColumns()).ifPresent(line -> tables.put(line.number(), section));
      }
    }
    String chosen = layout.section();
    if (chosen == null) {
      requireOne(tables);
      return parts;
    }
    List<Part> named =
        parts.stream().filter(part -> chosen.equalsIgnoreCase(part.section())).toList();
    if (named.isEmpty()) {
      throw noSection(chosen, tables);
    }
    tables.values().removeIf(section -> !section.equalsIgnoreCase(chosen));
    requireOne(tables);
    return named;
  }

  private void requireOne(SortedMap<Integer, String> tables) {
    Map<String, Integer> lines = new HashMap<>();
    tables.forEach(
        (line, section) -> {
          Integer other = lines.put(Sheet.folded(section), line);
          if (other != null) {
            throw Line.refusal(
                line,
                "the section %s is there twice, also above line %d; rename one"
                    .formatted(shown(section), other));
          }
        });
    if (tables.size() > 1) {
      throw Line.refusal(
          tables.lastKey(),
          "the sections %s each have a table with %s; choose one, as in %s"
              .formatted(
                  Line.listed(tables.values()),
                  Line.listed(layout.nameColumns()),
                  layout.spelling().section(tables.firstEntry().getValue())));
    }
  }

  private IllegalArgumentException noSection(String chosen, SortedMap<Integer, String> tables) {
    if (!tables.isEmpty()) {
      return Line.refusal(
          tables.firstKey(),
          "the sheet has no section %s; choose one of %s, as in %s"
              .formatted(
                  shown(chosen),
                  Line.listed(tables.values()),
                  layout.spelling().section(tables.firstEntry().getValue())));
    }
    return choose(parts)
        .line()
        .refusal(
            "the sheet has no sections above this header; leave out "
                + layout.spelling().section(chosen));
  }

  private Found choose(List<Part> among) {
    List<Found> headers =
        among.stream()
            .flatMap(
                part -> part.header(layout.columns()).map(line -> new Found(part, line)).stream())
            .toList();
    Found best =
        headers.stream()
            .max(Comparator.comparingInt(each -> each.line().cells().size()))
            .orElseThrow(() -> notFound(among));
    Line header = best.line();
    for (Found other : headers) {
      if (other.line().number() != header.number()
          || !other.line().filled().equals(header.filled())) {
        throw header.refusal(
            "the delimiter is ambiguous, as another one makes a header of line %d; remove any title, or add a first line such as sep=;"
                .formatted(other.line().number()));
      }
    }
    // A further table may lie behind the fault.
    IllegalArgumentException failure = failures.get(best.part().delimiter());
    if (failure != null && best.part().section() != null) {
      throw failure;
    }
    return best;
  }

  /** Describes the line that comes closest to a header. */
  private IllegalArgumentException notFound(List<Part> among) {
    record Rated(Line line, int missing, int filled) {}
    Line closest =
        among.stream()
            .flatMap(part -> part.lines().stream())
            .map(
                line ->
                    new Rated(line, line.missing(layout.columns()).size(), line.filled().size()))
            .min(Comparator.comparingInt(Rated::missing).thenComparingInt(each -> -each.filled()))
            .map(Rated::line)
            .orElse(null);
    if (!failures.isEmpty() && (closest == null || closest.filled().size() == 1)) {
      return failures.values().iterator().next();
    }
    if (closest == null) {
      return Line.refusal(1, "the sheet is empty; write a header, and a row for each item");
    }
    closest.requireFewColumns();
    String column = closest.missing(layout.columns()).getFirst();
    if (closest.filled().size() == 1 && closest.first().matches("(?s).*(\\S[,;\t]|\\S  +\\S).*")) {
      return closest.refusal(
          "the header is the single cell %s; put a comma, semicolon or tab between the cells, and no quotes around a whole line"
              .formatted(shown(closest.first())));
    }
    Spelling spelling = layout.spelling();
    return closest.refusal(
        "the header has no column %s, only %s; add it after a comma, semicolon or tab, or choose another column with %s"
            .formatted(
                shown(column),
                Line.listed(closest.filled()),
                layout.nameColumns().contains(column) ? spelling.nameOption : spelling.fileOption));
  }
}
