package io.mycelium.benchmarks.scale;

import java.io.IOException;
import java.net.URI;
import java.util.Map;

/** A running store whose work is counted. */
interface CountedStore extends AutoCloseable {
  /**
   * The work of the store so far.
   *
   * @param statements by their text
   * @param lostRounds the attempts to add to the feed in which another writer was first
   */
  record Work(Map<String, Long> statements, long feedReads, long lostRounds) {}

  /** Where the server listens. */
  URI server();

  /** The address of the journal, with another port in place of the server's. */
  String address(int port);

  /** The counts, given what the members have counted themselves. */
  Work work(BenchMembersCommand.Sent sent) throws IOException;

  @Override
  void close();
}
