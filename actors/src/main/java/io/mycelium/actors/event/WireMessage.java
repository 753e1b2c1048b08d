package io.mycelium.actors.event;

/**
 * A message that may cross from one JVM to another, as CBOR; its protocol is named in {@code
 * reference.conf}.
 */
public interface WireMessage {}
