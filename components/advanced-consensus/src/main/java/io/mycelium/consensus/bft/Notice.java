package io.mycelium.consensus.bft;

import static io.mycelium.consensus.bft.InvalidDataException.require;

/** A signed fact that changes the ledger once it is committed. */
sealed interface Notice extends Message {
  /** The member that has signed it. */
  int member();

  void verify(Epoch epoch);

  static Notice read(Decoder in) {
    return switch (in.small()) {
      case Message.EQUIVOCATION -> Equivocation.read(in);
      case Message.REPORT -> Report.read(in);
      default -> throw new InvalidDataException("a notice is of an unknown kind");
    };
  }

  /** Two different votes of one member in one round. */
  record Equivocation(
      int member, Ballot first, Bytes firstSignature, Ballot second, Bytes secondSignature)
      implements Notice {

    static Equivocation read(Decoder in) {
      return new Equivocation(
          in.small(), Ballot.read(in), in.signature(), Ballot.read(in), in.signature());
    }

    @Override
    public void write(Encoder out) {
      out.small(member).add(first).fixed(firstSignature).add(second).fixed(secondSignature);
    }

    @Override
    public void verify(Epoch epoch) {
      require(
          first.round() == second.round() && !first.equals(second), "the votes do not conflict");
      epoch.requireSigned(member, first.statement(epoch), firstSignature);
      epoch.requireSigned(member, second.statement(epoch), secondSignature);
    }
  }

  /** A member's view of the fleet; it replaces that member's report with a lower sequence. */
  record Report(int member, long sequence, FleetView view, Bytes signature) implements Notice {

    static Bytes statement(Epoch epoch, long sequence, FleetView view) {
      return epoch.statement("report").number(sequence).add(view).toBytes();
    }

    static Report read(Decoder in) {
      return new Report(in.small(), in.number(), FleetView.read(in), in.signature());
    }

    @Override
    public void write(Encoder out) {
      out.small(member).number(sequence).add(view).fixed(signature);
    }

    @Override
    public void verify(Epoch epoch) {
      epoch.requireSigned(member, statement(epoch, sequence, view), signature);
    }
  }
}
