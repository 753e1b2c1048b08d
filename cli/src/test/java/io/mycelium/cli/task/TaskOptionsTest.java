package io.mycelium.cli.task;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.api.TaskId;
import io.mycelium.fleet.api.TaskSubmission;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class TaskOptionsTest {
  @CommandLine.Command
  private static final class Host {
    @CommandLine.Mixin final TaskOptions options = new TaskOptions();
  }

  private final StringWriter err = new StringWriter();

  private Map<String, String> options(String line) {
    Host host = new Host();
    new CommandLine(host).setErr(new PrintWriter(err)).parseArgs(line.split(" ", -1));
    Clock clock = Clock.fixed(Instant.parse("2027-01-01T00:00:00Z"), ZoneId.of("Europe/Berlin"));
    return host.options
        .apply(TaskSubmission.of(new TaskId("t"), "c", "o", new byte[0]), node -> node, clock)
        .options();
  }

  @Test
  void flags_becomeOptions_withAnAbsoluteTime() {
    assertThat(options("--priority -3 --after a --after b --where x=1,y=2 --at 2027-01-01T03:00"))
        .isEqualTo(
            Map.of(
                "priority",
                "-3",
                "after",
                "a,b",
                "where",
                "x=1,y=2",
                "at",
                "2027-01-01T02:00:00Z"));
    assertThat(options("--at +1h30m")).containsEntry("at", "2027-01-01T01:30:00Z");
    assertThat(options("--time-limit 5s --on a --not-on b --requires kvm --option zone=z"))
        .isEqualTo(
            Map.of("time-limit", "5s", "node", "a", "not-on", "b", "requires", "kvm", "zone", "z"));
  }

  @Test
  void listFlags_addToTheSameOption() {
    assertThat(options("--option after=a --after b --option not-on=m, --not-on n,o"))
        .isEqualTo(Map.of("after", "a,b", "not-on", "m,n,o"));
    assertThat(options("--option node=a --on a")).isEqualTo(Map.of("node", "a"));
  }

  @Test
  void option_givenTwice_hasTheLastValue_withAWarning() {
    assertThat(options("--option zone=a --option zone=b")).isEqualTo(Map.of("zone", "b"));
    assertThat(err.toString()).contains("zone=b replaces zone=a");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "--retries -1|from 0 to 100",
        "--priority high|from -100 to 100",
        "--cpus 0.0001|three decimals",
        "--cpus NaN|from 0 to 4096",
        "--where ssd|KEY=VALUE",
        "--where a=1,a=2|one value for each key",
        "--after=|task id",
        "--time-limit 5|30s",
        "--time-limit 5s --option time-limit=6s|give either",
        "--where a=1 --option where=b=2|give either --where or --option where=",
        "--on a --option node=b|--on and --option node= name different nodes",
        "--at soon|+2h",
        "--at 00:30|for tomorrow, give --at 2027-01-02T00:30",
        "--at 2027-03-28T02:30|does not exist"
      })
  void wrongValue_isRefusedWithWhatIsAllowed(String line, String message) {
    assertThatThrownBy(() -> options(line))
        .isInstanceOf(CommandLine.ParameterException.class)
        .hasMessageContaining(message);
  }
}
