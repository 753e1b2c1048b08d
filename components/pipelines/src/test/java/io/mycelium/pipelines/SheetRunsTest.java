package io.mycelium.pipelines;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.api.Steps;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The fields of {@code rows}. Each refusal's advice is followed, and must give the right tasks. */
final class SheetRunsTest {
  private static final String LANES =
      """
      steps:
        lane: {run: g/lane, each: {rows: input/s.csv, name: sample, files: fq}, with: {bam: 1}}
        merge: {run: g/merge, each: {gather: lane}}
      """;
  private static final String UNITS = "sample,fq,lane,group\na,x,1,t\na,y,2,t\nb,x,1,t\n";

  private static String step(String fields) {
    return "steps: {s: {run: g/s, each: {rows: input/s.csv, %s}}}".formatted(fields);
  }

  private static FakeSteps fleet(long seed, String name, String sheet, String... files) {
    FakeSteps fleet = new FakeSteps(seed);
    fleet.inputs =
        Stream.concat(
                Stream.of(fleet.stored(name, sheet)),
                Stream.of(files).map(file -> FakeSteps.file(file, file)))
            .toList();
    return fleet;
  }

  private static FakeSteps fleet(String sheet, String... files) {
    return fleet(1, "s.csv", sheet, files);
  }

  /** Runs a pipeline, and returns each task's name with its files. */
  private static List<String> tasks(String text, FakeSteps fleet) {
    assertThat(Runs.run(text, fleet).warnings()).isEmpty();
    return fleet.submitted.stream()
        .map(item -> item.name() + Runs.names(item.files()))
        .sorted()
        .toList();
  }

  private static void assertRefused(String text, FakeSteps fleet, String... parts) {
    assertThatThrownBy(() -> tasks(text, fleet)).hasMessageContainingAll(parts);
    assertThat(fleet.tasks).isEmpty();
  }

  @Test
  void lanes_underOneName_areRefused_andTheRemedyMergesThem() {
    String advice = "name: [sample, lane]";
    assertRefused(LANES, fleet(UNITS, "x", "y"), "s.csv: line 3", advice, "gather");

    for (int seed = 0; seed < 30; seed++) {
      assertThat(
              tasks(LANES.replace("name: sample", advice), fleet(seed, "s.csv", UNITS, "x", "y")))
          .containsExactly(
              "lane:a/1[x]",
              "lane:a/2[y]",
              "lane:b/1[x]",
              "merge:a[1/bam, 2/bam]",
              "merge:b[1/bam]");
    }
  }

  @Test
  void lanes_joinedToTheirSample_areRefused_andBothRemediesWork() {
    String lanes = LANES.replace("name: sample", "name: [sample, lane]");
    String joined = lanes.replace("{gather: lane}", "[{gather: lane}, {rows: input/%s, name: %s}]");
    assertThatThrownBy(
            () -> tasks(joined.formatted("s.csv", "[sample, lane]"), fleet(UNITS, "x", "y")))
        .hasMessageContainingAll("several rows: a/1, a/2", "one row for each item", "item-as: KEY");

    FakeSteps fleet = fleet(UNITS, "x", "y");
    var _ = tasks(lanes.replace("lane}}", "lane}, item-as: id}"), fleet);
    assertThat(fleet.submitted).extracting(Steps.Item::arguments).contains(Map.of("id", "a"));

    FakeSteps second = fleet(UNITS, "x", "y");
    second.inputs =
        Stream.concat(second.inputs.stream(), Stream.of(second.stored("t.csv", "id,n\na,1\nb,2")))
            .toList();
    var _ = tasks(joined.formatted("t.csv", "id"), second);
    assertThat(second.submitted)
        .extracting(Steps.Item::arguments)
        .contains(Map.of("id", "a", "n", "1"), Map.of("id", "b", "n", "2"));
  }

  @Test
  void sheetWithOnlyAHeader_hasNoItemsIfAStepWroteIt_andIsRefusedAsAnInput() {
    FakeSteps fleet = fleet("id\n");
    assertRefused(step("name: id"), fleet, "line 1: no row follows");

    ItemSource.Rows written =
        new ItemSource.Rows(
            Source.of(Field.parse("scan/s.csv"), ""), SheetLayout.of(Field.parse("id"), Map.of()));
    List<Source.Batch> outputs = List.of(new Source.Batch("", fleet.inputs));
    assertThat(SheetItems.read(written, outputs, new Fleet(fleet, fleet)).items()).isEmpty();
  }

  @Test
  void names_ofThreeColumns_areGatheredLevelByLevel() {
    String text =
        """
        steps:
          lane:
            run: g/lane
            each: {rows: input/s.csv, name: [group, sample, lane], files: fq}
            with: {bam: 1}
          sort: {run: g/sort, each: lane/*/, with: {sorted: 1}}
          merge: {run: g/merge, each: {gather: sort, depth: 2}, with: {all: 1}}
          compare: {run: g/compare, each: {gather: merge}}
        """;

    assertThat(tasks(text, fleet(UNITS, "x", "y")))
        .contains("sort:t/a/2[bam]", "merge:t/a[1/sorted, 2/sorted]", "compare:t[a/all, b/all]")
        .hasSize(9);
  }

  @Test
  void rowWithAHash_isRefused_andBothRemediesWork() {
    String sheet = "colour,id\nred,a\n#00f,b\n";
    assertRefused(step("name: id"), fleet(sheet), "line 3", "hash-rows: skip", "hash-rows: keep");

    assertThat(tasks(step("name: id, hash-rows: skip"), fleet(sheet))).containsExactly("s:a[]");
    assertThat(tasks(step("name: id, hash-rows: keep"), fleet(sheet)))
        .containsExactly("s:a[]", "s:b[]");
    assertRefused(step("name: id, hash-rows: yes"), fleet(sheet), "hash-rows", "skip or keep");
  }

  @Test
  void severalTables_areRefused_andTheRemedyWorks() {
    String sheet = "[Kim's: 1]\nid,n\na,1\n[Cloud]\nid\nb\n";
    String advice = "section: 'Kim''s: 1'";
    assertRefused(step("name: id"), fleet(sheet), "line 5", advice);

    assertThat(tasks(step("name: id, " + advice), fleet(sheet))).containsExactly("s:a[]");
    assertThat(tasks(step("name: id, section: Cloud"), fleet(sheet))).containsExactly("s:b[]");
  }

  @Test
  void missingColumn_isRefusedWithTheFieldThatNamesIt() {
    FakeSteps fleet = fleet("id,fq\na,x", "x");
    assertRefused(step("name: sample, files: fq"), fleet, "only 'id', 'fq'", "the field 'name'");
    assertRefused(step("name: id, files: reads"), fleet, "the field 'files'");
    assertRefused(step("name: []"), fleet, "name a column");

    assertThat(tasks(step("name: id, files: fq"), fleet)).containsExactly("s:a[x]");
  }

  @Test
  void filesThatWereNotGiven_areRefused_andTheRemediesWork() {
    String text = step("name: id, files: fq");
    assertRefused(text, fleet("id,fq\na,reads/x"), "give 'reads' with --file");
    assertThat(tasks(text, fleet("id,fq\na,reads/x", "reads/x"))).containsExactly("s:a[x]");

    String sheet = "id,fq\na,../reads/x";
    assertRefused(text, fleet(sheet, "reads/x"), "the sheet's folder", "add that folder to 'rows'");
    assertThat(tasks(text.replace("s.csv", "in/s.csv"), fleet(1, "in/s.csv", sheet, "reads/x")))
        .containsExactly("s:a[x]");
  }
}
