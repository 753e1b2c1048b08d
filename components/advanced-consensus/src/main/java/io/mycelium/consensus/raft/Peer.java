package io.mycelium.consensus.raft;

import io.mycelium.api.NodeId;
import java.util.UUID;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;

/**
 * A member of the group, or a candidate.
 *
 * @param id the node's id, a hyphen, and the name of the member's data directory
 */
record Peer(String id, String address) {
  static String newId(NodeId node) {
    return node.value() + "-" + UUID.randomUUID().toString().substring(24);
  }

  static Peer of(RaftPeer peer) {
    return new Peer(peer.getId().toString(), peer.getAddress());
  }

  NodeId node() {
    return new NodeId(id.substring(0, NodeId.LENGTH));
  }

  RaftPeerId ratisId() {
    return RaftPeerId.valueOf(id);
  }

  RaftPeer ratis() {
    return RaftPeer.newBuilder().setId(id).setAddress(address).build();
  }
}
