package io.mycelium.actors.spore;

import io.mycelium.api.NodeId;

/**
 * A node's signed description of itself. Only {@link CardCodec} creates one, so the type proves the
 * signature, but not that the facts are true.
 */
public final class NodeCard {
  /** The most bytes of a signed card. */
  public static final int MAX_BYTES = 1024;

  private final NodeId node;
  private final CardVersion version;
  private final CardFacts facts;
  private final byte[] signed;

  NodeCard(NodeId node, CardVersion version, CardFacts facts, byte[] signed) {
    this.node = node;
    this.version = version;
    this.facts = facts;
    this.signed = signed.clone();
  }

  /** The node that signed the card. */
  public NodeId node() {
    return node;
  }

  /** The card's position among the cards of its node. */
  public CardVersion version() {
    return version;
  }

  /** The node's incarnation when the card was written. */
  public long incarnation() {
    return version.incarnation();
  }

  /** The facts on the card. */
  public CardFacts facts() {
    return facts;
  }

  /** The signed bytes, so that it can be handed on and checked again. */
  public byte[] signed() {
    return signed.clone();
  }

  @Override
  public String toString() {
    return "NodeCard[%s %d/%d %s]"
        .formatted(node.shortForm(), version.incarnation(), version.counter(), facts);
  }
}
