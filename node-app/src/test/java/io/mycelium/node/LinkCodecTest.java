package io.mycelium.node;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import io.mycelium.actors.instance.RunnerReport;
import io.mycelium.fleet.api.Json;
import io.mycelium.node.link.CallbackRef;
import io.mycelium.node.link.LinkCodec;
import io.mycelium.node.link.Recipient;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A member takes only messages from a worker that it can store. */
final class LinkCodecTest {
  private static final CBORMapper CBOR = new CBORMapper();

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          TASK     | Succeeded.result      | {"@": "Succeeded", "task": "a", "attempt": 1}
          TASK     | Failed.reason         | {"@": "Failed", "task": "a", "reason": null}
          INSTANCE | CachedVersion.version | {"@": "Fetched", "holding": {}}
          POLICY   | PolicyChecks.checks   | {"checks": [{"action": null}]}
          """)
  void request_withoutARequiredValue_isRefused(Recipient to, String field, String json) {
    assertThatThrownBy(() -> read(json, to.request()))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(field);
  }

  @ParameterizedTest
  @CsvSource({"a, four", "four, a"})
  void text_beyondUnicode_isRefused(String key, String value) {
    var checks = new Recipient.PolicyChecks(List.of(Map.of(key, value)));
    byte[] bytes = LinkCodec.write(checks.getClass(), checks);
    ByteBuffer.wrap(bytes).putInt(new String(bytes, ISO_8859_1).indexOf("four"), 0xF4908080);

    assertThatThrownBy(() -> LinkCodec.read(bytes, checks.getClass()))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void request_withoutOptionalFields_isRead() throws IOException {
    assertThat(
            read(
                "{\"@\": \"Progress\", \"task\": \"a\", \"message\": \"\", \"status\": \"\"}",
                RunnerReport.class))
        .isInstanceOf(RunnerReport.Progress.class);
  }

  @Test
  void requests_ofTheLastRelease_areComplete() throws IOException {
    Map<String, Class<?>> types = LinkSamples.types();
    List<String[]> samples =
        Files.readAllLines(Samples.last().resolve("link.txt")).stream()
            .map(line -> line.split(" ", 2))
            .filter(words -> words[0].endsWith("-request") || words[0].equals("file"))
            .toList();

    assertThat(samples)
        .isNotEmpty()
        .allSatisfy(
            words ->
                LinkCodec.readComplete(
                    Base64.getDecoder().decode(words[1]),
                    Objects.requireNonNull(types.get(words[0])),
                    CallbackRef.nobody()));
  }

  @Test
  void value_whoseTypeIsNamedByBytes_isRefused() {
    byte[] arrayOfEmptyBytes = {(byte) 0x81, 0x40};

    assertThatThrownBy(() -> LinkCodec.read(arrayOfEmptyBytes, RunnerReport.class))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageStartingWith("2 bytes are no RunnerReport");
  }

  private static Object read(String json, Class<?> type) throws IOException {
    byte[] bytes = CBOR.writeValueAsBytes(Json.MAPPER.readTree(json));
    return LinkCodec.readComplete(bytes, type, CallbackRef.nobody());
  }
}
