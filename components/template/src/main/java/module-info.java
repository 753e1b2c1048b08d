/** Nothing is exported: the node instantiates the main class, and tasks use JSON. */
module acme.hello {
  requires io.mycelium.api;
}
