package io.mycelium.sheet;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.nio.charset.Charset;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class SheetTest {
  private static final String MARK = Character.toString(0xfeff);
  private static final String PLAIN = "sample,fq,read_group\n007,r/a.fq,1.10\nZoë,../b.fq,\n";

  private static Sheet read(String text, String... files) {
    return read(text.getBytes(UTF_8), files);
  }

  private static Sheet read(byte[] bytes, String... files) {
    return Sheet.read(
            bytes, new Layout(List.of("sample"), List.of(files), null, null, Spelling.COMMAND_LINE))
        .requireRows();
  }

  private static List<Row> withoutLines(Sheet sheet) {
    return sheet.rows().stream()
        .map(row -> new Row(0, row.name(), row.arguments(), row.files()))
        .toList();
  }

  @Test
  void read_plainSheet_givesEveryCellAsText() {
    Sheet sheet = read(PLAIN, "fq");

    assertThat(sheet.rows())
        .containsExactly(
            new Row(
                2,
                "007",
                Map.of("sample", "007", "fq", "a.fq", "read_group", "1.10"),
                List.of(new RowFile("fq", "r/a.fq", "a.fq"))),
            new Row(
                3,
                "Zoë",
                Map.of("sample", "Zoë", "fq", "b.fq", "read_group", ""),
                List.of(new RowFile("fq", "../b.fq", "b.fq"))));
  }

  static Stream<String> spellings() {
    return Stream.of(
        MARK + PLAIN,
        PLAIN.strip(),
        PLAIN.replace("\n", "\r\n"),
        PLAIN.replace('\n', '\r'),
        PLAIN.replace(',', ';'),
        PLAIN.replace(',', '\t'),
        PLAIN.replace(",", " , "),
        PLAIN.replace("\n", ",,\n"),
        PLAIN.replace("\n", "\n\n,,,\n \n"),
        PLAIN.replaceAll("(?m)^", ","),
        PLAIN.replaceAll("[^,\n]+", "\"$0\""),
        PLAIN.replaceAll("[^,\n]+", "\"$0\"").replace(',', ';'),
        "#" + PLAIN,
        "# made by a, \"b\", c, and d\n# " + PLAIN,
        "[Header]\nDate,May,7\n[Reads]\n" + "151\n".repeat(99) + "[Data]\n" + PLAIN,
        "[Data],,\n" + PLAIN + ",,\n[Settings],,\nTrim,0,\n",
        ("[Data],,\n" + PLAIN + "[Settings],,\nTrim,0,\n").replace(',', ';'),
        PLAIN.replace("r/a", ".\\x\\..\\r\\\\a"),
        PLAIN.replace("sample,fq,read_group", " Sample ,FQ,Read  Group"),
        "Plate 1,,\n\"Run 7, May\",by Kim\n\n" + PLAIN,
        "Samples, May\n" + PLAIN.replace(',', ';'),
        "sep=;\r\n" + PLAIN.replace(',', ';'),
        "sep=,\n" + PLAIN,
        MARK + "\"sep=|\"\n" + PLAIN.replace(',', '|'),
        "read_group,fq,sample\n1.10,r/a.fq,007\n,../b.fq,Zoë\n");
  }

  @ParameterizedTest
  @MethodSource("spellings")
  void read_anotherSpelling_givesTheSameRows(String text) {
    Sheet sheet = read(text, "Fq");

    assertThat(withoutLines(sheet)).isEqualTo(withoutLines(read(PLAIN, "fq")));
    assertThat(sheet.rows().getFirst().arguments().keySet())
        .containsExactly("fq", "read_group", "sample");
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
  void read_wideEncoding_givesTheSameRows(String name) {
    for (String mark : name.contains("16") ? List.of(MARK, "") : List.of(MARK)) {
      byte[] bytes = (mark + PLAIN).getBytes(Charset.forName(name));

      assertThat(read(bytes).rows()).isEqualTo(read(PLAIN).rows());
    }
  }

  @Test
  void read_quotedCells_keepTheirTextAndTheLinesAfterThem() {
    List<Row> rows = read("sample,note\r\na,\"x,\r\n\"\"y\"\"\"\r\nb,5\" $(id)\r\n").rows();

    assertThat(rows)
        .extracting(row -> row.arguments().get("note"))
        .containsExactly("x,\n\"y\"", "5\" $(id)");
    assertThat(rows).extracting(Row::line).containsExactly(2, 4);
  }

  @ParameterizedTest
  @ValueSource(strings = {"sample\na\nb", "sample\t\na\t\nb\t\n", "[Data];\nsample;\na;\nb;"})
  void read_oneColumn_needsNoDelimiter(String text) {
    assertThat(read(text).rows()).extracting(Row::name).containsExactly("a", "b");
  }

  @Test
  void read_filesOfOneBaseName_getTheirColumnsInThatRowOnly() {
    List<Row> rows =
        read("sample,l,r\na,1/x,2/x\nb,1/x,2/y\nc,1/x,./1/x\nd,1/x,\n", "l", "r").rows();

    assertThat(rows)
        .extracting(row -> row.arguments().get("l") + " " + row.arguments().get("r"))
        .containsExactly("l/x r/x", "x y", "x x", "x ");
    assertThat(rows).extracting(row -> row.files().size()).containsExactly(2, 2, 1, 1);
  }

  @Test
  void read_headerWithAHash_keepsItUnlessTheColumnIsNamedWithout() {
    assertThat(read("#donor,sample\nd,a").columns()).containsExactly("#donor", "sample");
    assertThat(read("#fq,sample\nx,a", "#fq").columns()).containsExactly("#fq", "sample");
    assertThat(read("#fq,sample\nx,a", "fq").columns()).containsExactly("fq", "sample");
  }

  @Test
  void read_columnsOutsideOfAscii_doNotClash() {
    assertThat(read("sample,剂量,体重,maße,masse\na,1,2,3,4").rows().getFirst().arguments())
        .isEqualTo(Map.of("sample", "a", "剂量", "1", "体重", "2", "maße", "3", "masse", "4"));
  }

  /** A sheet, the advice of its refusal, and the sheet of a user who follows that. */
  static Stream<Arguments> remedies() {
    String head = "sample,fq,n\n";
    return Stream.of(
        Arguments.of(head + "a,x\n", "end each row with ','", head + "a,x,\n", "fq=x, n="),
        Arguments.of(head + "a,x\n", "remove 'n' from the header", "sample,fq\na,x", "fq=x"),
        Arguments.of("sample\tfq\tn\na\tx", "with a tab", "sample\tfq\tn\na\tx\t", "fq=x, n="),
        Arguments.of("sample,fq\na,x,", "name the missing column", head + "a,x,", "fq=x, n="),
        Arguments.of(head + "a,x,1,5", "in quotes", head + "a,x,\"1,5\"", "fq=x, n=1,5"),
        Arguments.of(head + "a,x,\"5", "inside it twice", head + "a,x,\"\"\"5\"", "fq=x, n=\"5"),
        Arguments.of(head + "a, \"x\",1", "remove the space", head + "a,\"x\",1", "fq=x, n=1"),
        Arguments.of(head + "a,,1", "write '-'", head + "a,-,1", "fq=, n=1"),
        Arguments.of(head + "a,/a.fq,1", "../a.fq", head + "a,../a.fq,1", "fq=a.fq, n=1"),
        Arguments.of(
            head + "a,x,1\n[More]\nb,y,2",
            "[Data] above the header",
            "[Data]\n" + head + "a,x,1\n[More]\nb,y,2",
            "fq=x, n=1"),
        Arguments.of(
            "sample,fq\nsample;fq\na;x", "sep=;", "sep=;\nsample,fq\nsample;fq\na;x", "fq=x"));
  }

  @ParameterizedTest(name = "{1}")
  @MethodSource("remedies")
  void read_afterTheAdvice_givesTheRow(String text, String advice, String fixed, String cells) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> read(text, "fq"))
        .withMessageContaining(advice);

    assertThat(read(fixed, "fq").rows())
        .extracting(row -> row.arguments().toString())
        .containsExactly("{" + cells + ", sample=a}");
  }

  static Stream<Arguments> faults() {
    return Stream.of(
        Arguments.of("", "line 1: the sheet is empty"),
        Arguments.of("sample,fq\n,,\n", "line 1: no row follows"),
        Arguments.of("Title\nid;fq\na;x", "line 2: the header has no column 'sample', only 'id'"),
        Arguments.of("sample,fq1\na,x", "line 1: the header has no column 'fq'"),
        Arguments.of("\"sample,fq\"\n\"a,x\"", "line 1: the header is the single cell 'sample,fq'"),
        Arguments.of("sample  fq\na       x", "line 1: the header is the single cell"),
        Arguments.of("id,x\nsample,fq\na,x", "line 1: the header is ambiguous"),
        Arguments.of("sample,fq\na,x\nSample,fq\n", "line 3: the header is ambiguous"),
        Arguments.of("sample,fq\nsample;fq\na;x", "line 1: the delimiter is ambiguous"),
        Arguments.of("sample,fq\na;x", "line 2: 'a;x' is a single cell"),
        Arguments.of("sample,fq,FQ\na,x,y", "line 1: the columns 'fq' and 'FQ'"),
        Arguments.of(
            "sample,fq,a-b,a b\na,x",
            "line 1: the columns 'a-b' and 'a b' would both be $MYCELIUM_INPUT_A_B"),
        Arguments.of("sample,fq,a=b\na,x", "line 1: the column 'a=b'"),
        Arguments.of("sample,fq,a:b\na,x", "line 1: the column 'a:b'"),
        Arguments.of("sample,fq,\na,x,5", "line 2: cell 3, '5', has no column"),
        Arguments.of("sample,fq,n\na,x,1\nb,2", "line 3: the row has 2 cells, but the header"),
        Arguments.of("sample,fq,n\nb,2\na,x,1", "line 2: the row has 2 cells, but the header"),
        Arguments.of("sample,fq,n,\na,x,1,\nb,2,", "line 3: the row has 3 cells, but the header"),
        Arguments.of("sample,fq,n\na,x,\nb,y,z,", "line 3: the row has 4 cells, but the header"),
        Arguments.of("sample,fq,n\na,x\nb,y", "line 2: every row has fewer cells"),
        Arguments.of("sample,fq\n1,a,\n2,b,", "line 2: every row has more cells"),
        Arguments.of("n,sample,fq\n1,a,x\n#2,b,y", "line 3: '#2' begins with '#'"),
        Arguments.of(",n,sample,fq\n,#2,b,y", "line 2: '#2' begins with '#'"),
        Arguments.of("fq,sample\nx,#b", "line 2: the name '#b' begins with '#'"),
        Arguments.of("sample,fq\n# a note, \"b\"\na,x", "line 2: '# a note' begins with '#'"),
        Arguments.of("#f00,a,x\nn,sample,fq\n1,b,y", "line 1: '#f00' begins with '#'"),
        Arguments.of("a,x,\nsample,fq,n\nz,y,1", "line 1: the header is ambiguous"),
        Arguments.of("sample,fq\na,", "line 2: the row names no file"),
        Arguments.of("[A]\nsample,fq\na,x\n[B]\nsample,n\na,1", "line 5: the sections 'A', 'B'"),
        Arguments.of("[A]\nsample,fq\na,x\n[a]\nsample,fq\nb,y", "line 5: the section 'a' is"),
        Arguments.of("[A]\nsample,fq\na,x\n[B]\n\"\n[C]\nsample,fq", "line 5: a quote is never"),
        Arguments.of(
            Named.of("2,000,000 lines", "[A]\n" + ",\n".repeat(2_000_000)),
            "line 1500001: the limits are 200000 rows"),
        Arguments.of("[A]\n".repeat(101), "line 101: the sheet has more than 100 sections"),
        Arguments.of(",sample,fq\n0,a,x", "line 2: cell 1, '0', has no column"),
        Arguments.of("sample,fq\na,x\nb,\"y\nc,z\n", "line 3: a quote is never closed"),
        Arguments.of("sample,fq\na,x\n\"", "line 3: a quote is never closed"),
        Arguments.of("sample,\"fq\na,x", "line 1: a quote is never closed"),
        Arguments.of("sample,fq\na,\"x\nb,\"y\"\n", "line 2: a quote is not closed"),
        Arguments.of("sample,fq\n\na,\"" + "x\n".repeat(50_000), "line 3: a quote is not closed"),
        Arguments.of("sample,fq,n\na,x,\"\nb,y,\"\n", "line 2: a cell in quotes holds what looks"),
        Arguments.of("sample,n,fq\na,\",x\nb,\",y\n", "line 2: a cell in quotes holds what looks"),
        Arguments.of("sample,fq\na, \"x\"", "line 2: a space stands before"),
        Arguments.of("sample,fq\na,x\n\nA,y", "line 4: the name 'A' is also on line 2"),
        Arguments.of("sample,fq\n,x", "line 2: the row has no name"),
        Arguments.of("sample,fq\na,/data/x", "line 2: '/data/x' is not relative"),
        Arguments.of("sample,fq\na,C:\\x", "line 2: 'C:\\x' is not relative"),
        Arguments.of("sample,fq\na,s3://b/x", "line 2: 's3://b/x' is not relative"),
        Arguments.of("sample,fq\na,reads/", "line 2: 'reads/' is a folder"),
        Arguments.of("sample,fq\na," + "x".repeat(256), "line 2: the file name"),
        Arguments.of("sample,fq\r\na,x\0", "line 2: it has a NUL"),
        Arguments.of("PK\3\4", "line 1: this is a workbook"));
  }

  @ParameterizedTest(name = "{1}")
  @MethodSource("faults")
  void read_fault_isRefusedWithItsLineAndARemedy(String text, String start) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> read(text, "fq"))
        .withMessageStartingWith(start)
        .withMessageContaining("; ");
  }

  @Test
  void read_tooManyColumns_areRefusedAtTheFirstSuchLine() {
    String wide = "c,".repeat(2_559) + "c\n";
    String sections = ("[Notes]\n" + wide.repeat(32)).repeat(99);

    assertThatIllegalArgumentException()
        .isThrownBy(() -> read(sections + "[Data]\nsample," + wide))
        .withMessage("line 2: it has 2560 columns, the limit is 256; remove some");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> read("a title,today\nsample," + wide))
        .withMessageStartingWith("line 2: it has 2561 columns");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> read("#sample," + wide))
        .withMessageStartingWith("line 1: it has 2561 columns");
    assertThat(read("sample;note\na;" + wide).rows()).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"..", ".a", "a/b", "a\\b", "-rf", "a*", "a\033[2J"})
  void read_unsafeName_isRefusedAsText(String name) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> read("sample\n" + name))
        .withMessageStartingWith(
            "line 2: the name '" + name.replace('\033', '?') + "' is not safe");
  }

  @ParameterizedTest
  @ValueSource(strings = {"a\nsample\nz", "a,\nsample,note\nx,1\nz,"})
  void read_headerSortedAmongItsRows_isRefused(String text) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> read(text))
        .withMessageStartingWith("line 1: the header is ambiguous");
  }

  @Test
  void read_windows1252_isRefused() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> read(PLAIN.getBytes(ISO_8859_1)))
        .withMessage("line 3: it is not valid UTF-8; save the sheet as CSV in UTF-8");
  }

  @Test
  void read_atTheLimits_takesAllAndRefusesMore() {
    String full =
        IntStream.range(0, Sheet.MAX_ROWS)
            .mapToObj(Integer::toString)
            .collect(Collectors.joining("\n", "sample\n", "\n"));

    assertThat(read(full).rows().size()).isEqualTo(Sheet.MAX_ROWS);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> read(full + "more"))
        .withMessageStartingWith("line 200002: the sheet has more than 200000 rows");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> read(new byte[Sheet.MAX_BYTES + 1]))
        .withMessageContaining("more than 16777216 bytes");
  }
}
