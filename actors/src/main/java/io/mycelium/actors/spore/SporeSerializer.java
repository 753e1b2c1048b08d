package io.mycelium.actors.spore;

import io.mycelium.actors.fleet.ClusterMembership;
import java.io.NotSerializableException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.serialization.SerializerWithStringManifest;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serializes spores, and checks them on receipt. A card that is invalid, or could displace those of
 * members, never enters a bucket, so it can't win a merge against a valid one.
 */
public final class SporeSerializer extends SerializerWithStringManifest {
  private static final Logger LOG = LoggerFactory.getLogger(SporeSerializer.class);
  private static final int IDENTIFIER = 9102;
  private static final String CARDS = "cards-1";

  private final SporeDrops drops;
  private final CardBorder border;

  /** Called by Pekko. */
  public SporeSerializer(ExtendedActorSystem system) {
    this(
        SporeDrops.ID.get(system),
        new CardBorder(
            InstantSource.system(),
            node -> ClusterMembership.isMember(Adapter.toTyped(system), node)));
  }

  SporeSerializer(SporeDrops drops, CardBorder border) {
    this.drops = drops;
    this.border = border;
  }

  @Override
  public int identifier() {
    return IDENTIFIER;
  }

  @Override
  public String manifest(Object data) {
    return CARDS;
  }

  @Override
  public byte[] toBinary(Object data) {
    return toBinary((CardBucket) data);
  }

  @Override
  public Object fromBinary(byte[] bytes, String manifest) throws NotSerializableException {
    try {
      return switch (manifest) {
        case CARDS -> cards(ByteBuffer.wrap(bytes));
        default -> throw new NotSerializableException("spore of unknown form " + manifest);
      };
    } catch (BufferUnderflowException | IllegalArgumentException e) {
      throw new NotSerializableException(
          "spore %s of %d bytes is malformed: %s".formatted(manifest, bytes.length, e));
    }
  }

  private static byte[] toBinary(CardBucket bucket) {
    List<byte[]> signed = bucket.cards().stream().map(NodeCard::signed).toList();
    int length = signed.stream().mapToInt(card -> Short.BYTES + card.length).sum();
    ByteBuffer out = ByteBuffer.allocate(1 + length).put((byte) signed.size());
    signed.forEach(card -> out.putShort((short) card.length).put(card));
    return out.array();
  }

  private CardBucket cards(ByteBuffer in) {
    int count = in.get();
    if (count < 0 || count > CardBucket.MAX_CARDS) {
      throw new IllegalArgumentException(
          "a bucket has %d cards, at most %d are allowed".formatted(count, CardBucket.MAX_CARDS));
    }
    List<NodeCard> cards = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      byte[] signed = new byte[Math.min(Short.toUnsignedInt(in.getShort()), in.remaining())];
      in.get(signed);
      try {
        NodeCard card = CardCodec.verify(signed);
        if (border.admits(card)) {
          cards.add(card);
        } else if (border.isFromTheFuture(card)) {
          drops.countRefused();
          LOG.debug("dropped a card of {}, which this node's clock is far behind", card.node());
        }
      } catch (CardRefusedException e) {
        drops.countRefused();
        LOG.debug("dropped a card", e);
      }
    }
    return CardBucket.of(cards);
  }
}
