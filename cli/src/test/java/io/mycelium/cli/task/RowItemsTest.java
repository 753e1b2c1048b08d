package io.mycelium.cli.task;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.cli.output.Refusals;
import io.mycelium.distribution.bundle.FieldVariables;
import io.mycelium.distribution.bundle.OperationArguments;
import io.mycelium.fleet.api.NamedFile;
import io.mycelium.fleet.client.FileTransfers;
import io.mycelium.fleet.routes.JobsApi.JobItem;
import io.mycelium.sheet.Sheet;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

@SuppressWarnings("NullAway.Init")
final class RowItemsTest {
  private final StringWriter said = new StringWriter();
  @TempDir private Path folder;
  private Optional<String> declared = Optional.empty();

  @CommandLine.Command
  private static final class Host {
    @CommandLine.Mixin final EachOptions each = new EachOptions();

    @CommandLine.Parameters List<String> fields = new ArrayList<>();
  }

  @BeforeEach
  void writeFiles() throws IOException {
    Files.createDirectory(folder.resolve("sheets"));
    Files.writeString(folder.resolve("a.fq"), "a");
    Files.writeString(folder.resolve("sheets/b.fq"), "bb");
  }

  private EachOptions.Items read(String sheet, String... words) throws IOException {
    List<String> all = new ArrayList<>(List.of(words));
    all.add("--each-row=" + Files.writeString(folder.resolve("sheets/s.csv"), sheet));
    Host host = new Host();
    CommandLine line = new CommandLine(host).addMixin("files", new FileOptions());
    line.getCommandSpec().addOption(OptionSpec.builder("--input-file").type(Path.class).build());
    line.setCaseInsensitiveEnumValuesAllowed(true);
    line.setErr(new PrintWriter(said)).parseArgs(all.toArray(String[]::new));
    assertThat(host.each.isJob()).isTrue();
    return host.each.read(
        new RunInput(
            fields -> Refusals.ofIllegal(() -> OperationArguments.input(declared, fields)),
            declared),
        host.fields);
  }

  private static List<String> shown(EachOptions.Items items) {
    List<FileTransfers.Stored> stored =
        items.files().stream()
            .map(file -> FileTransfers.identify(file, FileTransfers.Listener.NONE))
            .toList();
    return items.stream().apply(stored, _ -> {}).map(RowItemsTest::shown).toList();
  }

  private static String shown(JobItem item) {
    return "%s %s %s %s"
        .formatted(
            item.name(),
            new String(Objects.requireNonNull(item.input()), UTF_8),
            item.files().stream().map(NamedFile::name).toList(),
            item.files().stream().map(NamedFile::sizeBytes).toList());
  }

  @Test
  void rows_getTheirCellsAsStrings_andShareUploads() throws IOException {
    EachOptions.Items items =
        read(
            "Title\nID;R1;R2\n7;../a.fq;b.fq\ntrue;b.fq;\n",
            "k=1",
            "--name-column=Id",
            "--file-column=r1,r2");

    assertThat(items.files()).hasSize(2);
    assertThat(shown(items))
        .containsExactly(
            "7 {\"k\":1,\"id\":\"7\",\"r1\":\"a.fq\",\"r2\":\"b.fq\"} [a.fq, b.fq] [1, 2]",
            "true {\"k\":1,\"id\":\"true\",\"r1\":\"b.fq\",\"r2\":\"\"} [b.fq] [2]");
    assertThat(said.toString()).doesNotContain("warning");
  }

  private List<String> names(String sheet, String options) throws IOException {
    return shown(read(sheet, options.split(" "))).stream()
        .map(item -> item.substring(0, item.indexOf(' ')))
        .toList();
  }

  /** Checks that the refusal has the advice, and returns the names that following it gives. */
  private List<String> namesAfter(String sheet, String options, String advice) throws IOException {
    assertThatThrownBy(() -> names(sheet, options)).hasMessageContainingAll("s.csv: line", advice);
    return names(sheet, advice.contains(options) ? advice : options + " " + advice);
  }

  @Test
  void rowWithAHash_isRefused_andBothRemediesWork() throws IOException {
    String sheet = "colour,id\nred,a\n#00f,b\n";

    assertThat(namesAfter(sheet, "--name-column id", "--hash-rows skip")).containsExactly("a");
    assertThat(namesAfter(sheet, "--name-column id", "--hash-rows keep")).containsExactly("a", "b");
    assertThat(namesAfter(sheet, "--name-column colour", "--hash-rows keep"))
        .containsExactly("red", "#00f");
    assertThat(namesAfter("id,c\na,#00f", "--name-column c", "--hash-rows keep"))
        .containsExactly("#00f");
  }

  @Test
  void severalTables_areRefused_andTheRemedyWorks() throws IOException {
    String sheet = "[Reads]\nid,n\na,1\n[Cloud]\nid\nb\n";

    assertThat(namesAfter(sheet, "--name-column id", "--section Reads")).containsExactly("a");
    assertThat(names(sheet, "--name-column id --section [cloud]")).containsExactly("b");
    assertThatThrownBy(() -> names(sheet, "--name-column id --section Data"))
        .hasMessageContainingAll("no section 'Data'", "--section Reads");
    assertThatThrownBy(() -> names("name\na", "--section Data"))
        .hasMessageContainingAll("no sections", "leave out --section Data");
    assertThatThrownBy(() -> names(sheet.replace("Reads", "$(it's)"), "--name-column id"))
        .hasMessageContaining("--section '$(it'\\''s)'");
  }

  @Test
  void lanesOfASample_areRefusedUnderOneName_andTheRemedyWorks() throws IOException {
    String sheet = "id,kind,lane\na,x,1\na,x,2\nb,y,1\n";

    assertThat(namesAfter(sheet, "--name-column id", "--name-column id --name-column lane"))
        .containsExactly("a/1", "a/2", "b/1");
    assertThat(names(sheet, "--name-column lane,id")).containsExactly("1/a", "2/a", "1/b");
    assertThatThrownBy(() -> names(sheet + "A,x,3", "--name-column id,lane"))
        .hasMessageContainingAll("line 5", "'A' is also on line 2", "case");
    assertThatThrownBy(() -> names(sheet + "c,x,", "--name-column id,lane"))
        .hasMessageContainingAll("line 5", "no name in the column 'lane'");
    assertThatThrownBy(() -> names(sheet + "c".repeat(254) + ",x,1", "--name-column id,lane"))
        .hasMessageContainingAll("line 5", "255 bytes");
  }

  @Test
  void columnsOutsideOfAscii_getTheVariablesThatTheSheetExpects() throws IOException {
    EachOptions.Items items = read("样本,剂量\na,5", "--name-column=样本", "体重=70");
    JobItem item = items.stream().apply(List.of(), _ -> {}).findFirst().orElseThrow();

    assertThat(FieldVariables.ofInput(Objects.requireNonNull(item.input())).values())
        .isEqualTo(
            Map.of(
                Sheet.variable("样本"), "a", Sheet.variable("剂量"), "5", Sheet.variable("体重"), "70"));
    assertThat(said.toString()).doesNotContain("warning");
  }

  @Test
  void declaredInputs_giveTheirTypes_andRefuseOtherColumns() throws IOException {
    declared = Optional.of("name:text n?:number");
    assertThat(shown(read("name,n\n007,"))).containsExactly("007 {\"name\":\"007\"} [] []");

    assertThat(shown(read("name,n\n007,5")))
        .containsExactly("007 {\"n\":5,\"name\":\"007\"} [] []");
    assertThatThrownBy(() -> read("name,n\na,5\nb,x")).hasMessageContainingAll("line 3", "number");
    assertThatThrownBy(() -> read("name,n,x\na,5,"))
        .hasMessageContainingAll("no input 'x'", "remove the column");
  }

  @Test
  void faultyFiles_areRefusedWithTheirRow() {
    assertThatThrownBy(() -> read("name,f\na,b.fq\nb,a.fq", "--file-column=f"))
        .hasMessageContainingAll("s.csv: line 3", "sheets/a.fq", "does not exist");
    assertThatThrownBy(() -> read("name,f\na,../sheets", "--file-column=f"))
        .hasMessageContainingAll("line 2", "not a regular file");
    assertThatThrownBy(() -> read("name,f\na,b.fq", "--file-column=f", "--file=x", "--file=y/b.fq"))
        .hasMessageContainingAll("line 2", "would both be the input 'b.fq'");
  }

  @Test
  void missingOrClashingColumns_areRefused() throws IOException {
    assertThatThrownBy(() -> read("id\na")).hasMessageEndingWith("with --name-column");
    assertThat(names("id,g\na,b.fq", "--name-column id --file-column g")).containsExactly("a");
    assertThatThrownBy(() -> read("name\na", "--file-column=f"))
        .hasMessageEndingWith("with --file-column");
    assertThatThrownBy(() -> read("name,Read Group\na,1", "read-group:=2"))
        .hasMessageContainingAll("'read-group' and the column 'read_group'", "remove one");
  }

  @Test
  void rowsBeyondTheLimitsOfAJob_areRefused() {
    String wide = "x".repeat(40_000);
    String many =
        IntStream.rangeClosed(0, 100_000)
            .mapToObj(row -> row + ",b.fq,../a.fq")
            .collect(Collectors.joining("\n", "name,l,r\n", ""));

    assertThatThrownBy(() -> read("name,l,r\na," + wide + "," + wide))
        .hasMessageContainingAll("line 2", "the limit is 65536");
    assertThatThrownBy(() -> read(many, "--file-column=l,r"))
        .hasMessageContainingAll("line 100002", "more than 200000 files");
  }

  @Test
  void otherSourcesOfInput_areRefused() {
    assertThatThrownBy(() -> read("name\na", "--each-line=x")).hasMessageContaining("only one of");
    assertThatThrownBy(() -> read("name\na", "--input-file=x"))
        .hasMessageContaining("the whole input");
  }
}
