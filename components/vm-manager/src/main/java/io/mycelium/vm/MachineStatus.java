package io.mycelium.vm;

import io.mycelium.api.NodeId;
import io.mycelium.api.TaskContext;
import java.util.List;
import java.util.Map;

/** The state of a machine, as the status of its task shows it. */
record MachineStatus(String state, List<NodeId> replicas, String detail) {
  /** Keeps the status below its limit of bytes, whatever the characters. */
  private static final int MAX_DETAIL_LENGTH = 256;

  MachineStatus(String state, String detail) {
    this(state, List.of(), detail);
  }

  void publish(TaskContext task) {
    List<String> ids = replicas.stream().map(NodeId::value).toList();
    String shown = detail.substring(0, Math.min(detail.length(), MAX_DETAIL_LENGTH));
    task.status(Map.of("state", state, "replicas", ids, "detail", shown));
    // Clients of version 0.1.0 read the form STATE[; replicas: NODE...][; DETAIL].
    String holders = ids.isEmpty() ? "" : "; replicas: " + String.join(" ", ids);
    task.progress(0, state + holders + (detail.isEmpty() ? "" : "; " + detail));
  }
}
