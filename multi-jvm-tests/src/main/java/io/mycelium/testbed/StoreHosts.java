package io.mycelium.testbed;

import java.util.List;

/** The servers with the journal of a {@link HostFleet}. */
interface StoreHosts extends AutoCloseable {
  List<Host> hosts();

  /** The journal's address for the other hosts. */
  String journal();

  /** The port for clients. */
  int port();

  void awaitReady();

  /** Opens the event log, bypassing network faults. */
  EventLog openLog();

  @Override
  void close();
}
