/** The API that components compile against. */
module io.mycelium.api {
  requires static org.jspecify;

  exports io.mycelium.api;
  exports io.mycelium.api.json;
}
