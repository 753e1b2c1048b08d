package io.mycelium.fleet.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Answers are read leniently and requests strictly, so that versions can differ. */
public final class RecordsTest {
  /** A record with each kind of field. */
  public record Sample(
      String displayName,
      int count,
      @Field(orElse = "true") boolean enabled,
      @Nullable Instant time,
      @Field(omitEmpty = true) List<NamedFile> files,
      Map<String, String> labels)
      implements ApiRecord {}

  private static final Sample EMPTY = new Sample("", 0, true, null, List.of(), Map.of());

  private static JsonNode json(String text) {
    return Json.readObject(text.replace('\'', '"').getBytes(UTF_8), "the request");
  }

  @Test
  void record_isWrittenWithDashedNames_andReadBack() {
    Sample sample =
        new Sample(
            "007",
            2,
            false,
            Instant.EPOCH,
            List.of(new NamedFile("é", 1L << 40, "ab")),
            Map.of("myKey", "1.10"));

    JsonNode written = json(Json.write(sample));

    assertThat(written)
        .isEqualTo(
            json(
                """
                {"display-name": "007", "count": 2, "enabled": false, "time": "1970-01-01T00:00:00Z",
                 "files": [{"name": "é", "size-bytes": 1099511627776, "digest": "ab"}],
                 "labels": {"myKey": "1.10"}}
                """));
    assertThat(Records.readStrictly(written, Sample.class)).isEqualTo(sample);
    assertThat(Resource.of("a", sample).as(Sample.class)).isEqualTo(sample);
  }

  @Test
  void fields_thatAreNull_orAddedAndEmpty_areLeftOut() {
    assertThat(EMPTY.fields()).containsOnlyKeys("display-name", "count", "enabled", "labels");
  }

  @Test
  void answer_withUnknownAndMissingFields_getsTheDefaults() {
    assertThat(Records.read(json("{'later': [1], 'labels': null}"), Sample.class)).isEqualTo(EMPTY);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          {'cuont': 1}             | unknown field 'cuont'; possible are display-name, count
          {'files': [{'size': 1}]} | unknown field 'size'
          {'count': 1.5}           | 'count' is not an integer
          {'count': 4294967297}    | 'count' is not an integer
          {'display-name': 7}      | 'display-name' is not text
          {'enabled': 'yes'}       | 'enabled' is not true or false
          {'files': {}}            | 'files' is not a list
          {'count': 1, 'count': 2} | is not JSON
          {} {}                    | is not JSON
          []                       | is not a JSON object
          """)
  void request_thatIsMalformed_isRefusedWithTheReason(String request, String reason) {
    assertThatExceptionOfType(ApiException.class)
        .isThrownBy(() -> Records.readStrictly(json(request), Sample.class))
        .withMessageContaining(reason)
        .matches(refusal -> refusal.error() == ApiError.INVALID);
  }

  @Test
  void decimals_keepEveryDigit() {
    assertThat(Json.write(json("{'a': 1.10}"))).isEqualTo("{\"a\":1.10}");
  }
}
