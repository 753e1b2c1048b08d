package io.mycelium.testbed;

import java.util.List;

/** The servers with the journal of a {@link HostFleet}, of which the first is on {@code store}. */
interface StoreHosts extends AutoCloseable {
  List<Host> hosts();

  /** The journal's address for the other hosts. */
  String journal();

  void awaitReady();

  /** Opens the event log, bypassing network faults. */
  EventLog openLog();

  @Override
  void close();
}
