/** Helpers that first-party components bundle. */
module io.mycelium.support {
  requires transitive io.mycelium.api;
  requires static transitive org.jspecify;

  exports io.mycelium.support;
}
