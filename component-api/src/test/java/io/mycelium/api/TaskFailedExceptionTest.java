package io.mycelium.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.List;
import org.junit.jupiter.api.Test;

class TaskFailedExceptionTest {
  @Test
  void code_inLowerCaseWithHyphens_isKept() {
    assertThat(new TaskFailedException("no-ipv6", "no").code()).isEqualTo("no-ipv6");
  }

  @Test
  void code_ofAnotherForm_isRefused() {
    for (String code : List.of("", "No", "a b", "a_b", "-a", "a-", "a--b", "1a", "a".repeat(65))) {
      assertThatIllegalArgumentException()
          .isThrownBy(
              () -> {
                throw new TaskFailedException(code, "no");
              })
          .withMessageContaining("'%s'", code);
    }
  }
}
