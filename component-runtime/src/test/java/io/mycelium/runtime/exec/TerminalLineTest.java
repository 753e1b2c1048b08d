package io.mycelium.runtime.exec;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class TerminalLineTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "^[1;31merror^[0m: no|error: no",
        "10%<20%<100%<|100%",
        "downloading<done|doneloading",
        "downloading<^[Kdone|done",
        "downloading^[2K^[1Gdone|done",
        "^]0;title^\\text|text",
        "^]8;;https://example.org^\\link^]8;;^\\|link",
        "^(Bab^[1Dc^[?25h|ac",
        "é😀<ab|ab",
      })
  void shown_outputForATerminal_isWhatItWouldDisplay(String written, String seen) {
    assertThat(TerminalLine.shown(written.replace('^', '\033').replace('<', '\r'))).isEqualTo(seen);
  }

  @Test
  void shown_severalLines_keepsBreaksAndTabs() {
    assertThat(TerminalLine.shown("a\tb\r\nx\by\007\n")).isEqualTo("a\tb\ny\n");
  }
}
