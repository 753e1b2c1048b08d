package io.mycelium.node.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.actors.agent.file.FilePeers;
import io.mycelium.distribution.Digest;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class MissingFilesTest {
  private static final Digest INPUT = Digest.of(new byte[] {1});

  private final Set<Digest> stored = new HashSet<>();
  private Optional<Set<Digest>> needed = Optional.of(Set.of(INPUT));
  private long nanos;
  private final MissingFiles missing =
      new MissingFiles(
          () -> {
            nanos++;
            return needed;
          },
          digests ->
              new FilePeers.Absent(
                  digests.stream().filter(digest -> !stored.contains(digest)).toList(), true),
          Runnable::run,
          () -> nanos);

  @Test
  void file_thatIsStoredAgain_isFoundWithoutAnotherSearch() {
    assertThat(missing.current().files()).containsExactly(INPUT);
    stored.add(INPUT);

    assertThat(missing.current().files()).isEmpty();
    assertThat(nanos).isOne();
  }

  @Test
  void search_withoutTheJournal_fails_andIsRepeatedAtOnce() {
    assertThat(missing.current().files()).containsExactly(INPUT);
    nanos += 100;
    needed = Optional.empty();
    assertThatThrownBy(missing::current).hasMessageContaining("can't be listed");

    needed = Optional.of(Set.of());
    assertThat(missing.current().files()).isEmpty();
  }
}
