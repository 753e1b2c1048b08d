package io.mycelium.benchmarks.swarm;

import java.util.List;

/** The virtual hosts on which the processes of a race run; they are counted from 0. */
interface Hosts extends AutoCloseable {
  /** The address under which the others reach a host. */
  String address(int host);

  /** The command that runs a command on a host. */
  List<String> command(int host, List<String> command);

  /** How many bytes have left a host, with their headers; 0 if they are not counted. */
  long sentBytes(int host);

  @Override
  void close();

  /** Addresses of the loopback interface: no limit but the processors. */
  static Hosts loopback() {
    return new Hosts() {
      @Override
      public String address(int host) {
        return "127.77.0." + (host + 1);
      }

      @Override
      public List<String> command(int host, List<String> command) {
        return command;
      }

      @Override
      public long sentBytes(int host) {
        return 0;
      }

      @Override
      public void close() {}
    };
  }
}
