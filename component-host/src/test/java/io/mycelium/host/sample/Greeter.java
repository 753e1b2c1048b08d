package io.mycelium.host.sample;

/** The contract of {@link Sample}. The tests and each bundle have their own copy. */
public interface Greeter {
  /** An answer. */
  record Greeting(String component, String version, String text) {}

  /** Greets, unless the name is one of the orders that {@link Sample} knows. */
  Greeting greet(String name);
}
