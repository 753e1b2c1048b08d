package io.mycelium.node.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.actors.witness.WitnessLedger;
import io.mycelium.actors.witness.WitnessSet;
import io.mycelium.api.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class WitnessFileTest {
  @TempDir private Path node;

  @Test
  void ledger_thatWasKept_isThereAfterARestartUnlessTheFileIsDamaged() throws IOException {
    List<NodeId> seven =
        IntStream.range(0, 7).mapToObj(number -> new NodeId("%064x".formatted(number))).toList();
    WitnessLedger ledger = new WitnessLedger(new WitnessSet(1 << 20, 1L << 40, seven), seven);
    WitnessFile.open(node).keep(ledger);
    assertThat(WitnessFile.open(node).ledger()).isEqualTo(ledger);

    Files.writeString(node.resolve("witnesses"), "mycelium-witnesses 1 0");
    assertThatThrownBy(() -> WitnessFile.open(node)).hasMessageContaining("is corrupt");
  }
}
