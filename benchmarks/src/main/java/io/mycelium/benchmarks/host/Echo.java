package io.mycelium.benchmarks.host;

/** The contract of the measured component. */
public interface Echo {
  /** Returns its argument. */
  String echo(String text);

  /** The version of the component that answers. */
  String version();
}
