package io.mycelium.consensus.bft;

import static io.mycelium.consensus.bft.InvalidDataException.require;

import io.mycelium.api.NodeId;
import java.util.List;

/** A node and the public key with which it votes. */
record Member(NodeId node, Bytes key) implements Encodable {
  static Member read(Decoder in) {
    return new Member(in.node(), in.fixed(SignatureScheme.KEY_LENGTH));
  }

  /** Reads the members of an epoch: distinct nodes in the order of their ids. */
  static List<Member> readAll(Decoder in) {
    List<Member> members = in.list(Epoch.MAX_MEMBERS, Member::read);
    List<NodeId> nodes = members.stream().map(Member::node).toList();
    require(nodes.equals(nodes.stream().distinct().sorted().toList()), "members are out of order");
    return members;
  }

  @Override
  public void write(Encoder out) {
    out.node(node).fixed(key);
  }
}
