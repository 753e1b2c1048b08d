package io.mycelium.node.api;

import io.mycelium.audit.proof.FleetProof;
import io.mycelium.fleet.api.ExportOrder;
import io.mycelium.fleet.api.Report;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;

/** The proof of an empty log, for tests of the HTTP API. */
final class FakeProof implements FleetProof {
  @Override
  public Report checkpoints(boolean sign) {
    return new Report(Map.of(), List.of());
  }

  @Override
  public Map<String, Object> verify(FileUse files, LongConsumer progress) {
    return Map.of("intact", true);
  }

  @Override
  public Content export(ExportOrder order) {
    return out -> out.write('\n');
  }
}
