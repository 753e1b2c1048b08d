package io.mycelium.consensus.bft;

import static io.mycelium.consensus.bft.InvalidDataException.require;

import io.mycelium.api.NodeId;
import java.util.Comparator;
import java.util.List;
import java.util.Set;

/**
 * A period with fixed members, which are referred to by their position in the list.
 *
 * @param id covers all earlier epochs, and is part of everything that is signed
 * @param base the ledger with which it starts
 */
record Epoch(
    String group,
    long number,
    Bytes id,
    List<Member> members,
    Ledger base,
    SignatureScheme scheme) {
  static final int MAX_MEMBERS = 10;

  static Epoch first(String group, List<Member> members, SignatureScheme scheme) {
    require(!members.isEmpty(), "the group has no members");
    Bytes id = new Encoder().text("mycelium-bft").text(group).list(members).toBytes().digest();
    return new Epoch(group, 1, id, members, Ledger.EMPTY, scheme);
  }

  /** The next epoch. Members may end this one at different blocks, but with the same ledger. */
  Epoch next(Checkpoint last) {
    last.verify(this);
    List<Member> successors = last.ledger().successors(this);
    require(!successors.isEmpty(), "no quorum has named the next members");
    Bytes nextId = new Encoder().fixed(id).add(last.ledger()).toBytes().digest();
    return new Epoch(group, number + 1, nextId, successors, last.ledger().withoutReports(), scheme);
  }

  /** The next epoch after a restore, with the members that have consented. */
  Epoch after(Restart restart) {
    restart.verify(this);
    requireQuorum(restart.consents().stream().map(Restart.Consent::member).toList());
    List<Member> successors =
        restart.consents().stream()
            .map(each -> new Member(node(each.member()), each.key()))
            .sorted(Comparator.comparing(Member::node))
            .toList();
    Ledger ledger = restart.last().ledger();
    Bytes nextId = new Encoder().fixed(id).add(ledger).list(successors).toBytes().digest();
    return new Epoch(group, number + 1, nextId, successors, ledger.withoutReports(), scheme);
  }

  int size() {
    return members.size();
  }

  /** How many members may lie. */
  int faults() {
    return (size() - 1) / 3;
  }

  /** INVARIANT: any two quorums share more than {@link #faults} members. */
  int quorum() {
    return quorumOf(size());
  }

  static int quorumOf(int size) {
    return (size + (size - 1) / 3) / 2 + 1;
  }

  NodeId node(int member) {
    return members.get(member).node();
  }

  /** The position of a node; -1 if it is no member. */
  int positionOf(NodeId node) {
    return members.stream().map(Member::node).toList().indexOf(node);
  }

  /** The start of a statement to sign, valid for this epoch and purpose only. */
  Encoder statement(String purpose) {
    return new Encoder().fixed(id).text(purpose);
  }

  void requireSigned(int member, Bytes statement, Bytes signature) {
    require(member < size(), "a signer is no member");
    if (!scheme.verify(members.get(member).key(), statement, signature)) {
      throw new InvalidDataException(
          "a signature of member %s is forged or damaged".formatted(node(member).shortForm()));
    }
  }

  void requireQuorum(List<Integer> signers) {
    int distinct = Set.copyOf(signers).size();
    if (distinct < quorum() || distinct < signers.size()) {
      throw new InvalidDataException(
          "it has %d signatures of %d members, and needs one each of at least %d"
              .formatted(signers.size(), distinct, quorum()));
    }
  }
}
