package io.mycelium.actors.service;

import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import java.util.List;

/**
 * The connections that one member has accepted for a service.
 *
 * @param serial of the table by which it passes on all new connections; 0 if it has none
 * @param connections the most that were open or waiting at once since its last report
 * @param inUse the replicas to which it has open connections, or is connecting
 * @param address HOST:PORT on which it listens; empty if it does not
 * @param problem why it can't listen, with a remedy; otherwise empty
 */
public record MemberReport(
    NodeId member,
    long serial,
    int connections,
    List<TaskId> inUse,
    String address,
    String problem) {
  /** Copies the list. */
  public MemberReport {
    inUse = List.copyOf(inUse);
  }
}
