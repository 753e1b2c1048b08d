module acme {
  requires io.mycelium.api;

  uses java.util.function.UnaryOperator;
}
