package io.mycelium.fleet.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.time.Instant;
import java.time.ZoneId;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class TimesTest {
  private static final Instant NOW = Instant.parse("2026-07-01T22:30:00Z");
  private static final ZoneId BERLIN = ZoneId.of("Europe/Berlin");

  @ParameterizedTest
  @CsvSource({
    "now, 2026-07-01T22:30:00Z",
    "' NOW ', 2026-07-01T22:30:00Z",
    "-2h, 2026-07-01T20:30:00Z",
    "now-1d12h, 2026-06-30T10:30:00Z",
    "-7d1min30s500ms, 2026-06-24T22:28:29.500Z",
    "2026-03-01T14:00:00Z, 2026-03-01T14:00:00Z",
    "2026-03-01t14:00:00.25z, 2026-03-01T14:00:00.250Z",
    "2026-03-01 14:00:00-05:00, 2026-03-01T19:00:00Z",
    "2026-03-01 14:00, 2026-03-01T13:00:00Z",
    "2026-03-01, 2026-02-28T23:00:00Z",
    "0:15, 2026-07-01T22:15:00Z",
    "00:15:07, 2026-07-01T22:15:07Z"
  })
  void parse_eachForm_givesItsInstant(String text, String expected) {
    assertThat(Times.parse(text, NOW, BERLIN)).isEqualTo(expected);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "yesterday", "2", "-2", "-2y", "25:00", "2026-02-30", "now1"})
  void parse_otherText_namesItAndTheForms(String text) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Times.parse(text, NOW, BERLIN))
        .withMessageContainingAll("'" + text + "' is not a time", "RFC 3339", "-1d12h");
  }

  @ParameterizedTest
  @CsvSource({"2026-03-29 02:30, does not exist", "2026-10-25 02:30, occurs twice"})
  void parse_localTimeAtAClockChange_asksForAnOffset(String text, String problem) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Times.parse(text, NOW, BERLIN))
        .withMessageContainingAll(problem, "add an offset");
  }

  @ParameterizedTest
  @ValueSource(strings = {"10", "-5m", "PT-1S", "999999999d", "soon"})
  void duration_outsideItsRange_isRefused(String text) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Times.duration(text))
        .withMessageContaining("'" + text + "' is not a duration");
  }
}
