/**
 * Gossip between nodes, which consists of one signed card per node.
 *
 * <p>{@link io.mycelium.actors.spore.BasicSporeClient} publishes this node's card at most once a
 * second, and at least every five minutes so that a live node's card is never the oldest; a witness
 * of the release log publishes at least once a minute. Cards travel in Pekko Distributed Data, a
 * few nodes per key, because a key's value is sent whole and one that exceeds a frame never reaches
 * new nodes. Each card is sent to all nodes at once; gossip covers those that missed it.
 *
 * <p>A card is self-certifying: the node id is the digest of the key that signed it. Cards are
 * verified on deserialization, before any merge; of two cards of a node, the one with the higher
 * incarnation and then counter wins. A card that is invalid, too large or from another fleet is
 * dropped and counted. A new card of a non-member is dropped too: {@link
 * io.mycelium.actors.spore.CardBorder} explains why.
 *
 * <p>Cards and heads are only hints. Code that acts on one checks with its owner.
 */
@NullMarked
package io.mycelium.actors.spore;

import org.jspecify.annotations.NullMarked;
