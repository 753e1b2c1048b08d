module acme {
  requires com.fasterxml.jackson.databind;
  requires io.mycelium.api;
  requires java.sql;
  requires org.slf4j;

  opens acme;
}
