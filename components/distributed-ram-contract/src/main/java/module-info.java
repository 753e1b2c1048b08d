/** The service contract of the component {@code distributed-ram}. */
module io.mycelium.ram.contract {
  requires static org.jspecify;

  exports io.mycelium.ram.contract;
}
