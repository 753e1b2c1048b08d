package io.mycelium.consensus.bft;

/** What the replicas of an epoch send to each other. */
sealed interface Message extends Encodable
    permits Value,
        Votes,
        Timeouts,
        Checkpoint,
        Notice,
        Message.Proposal,
        Message.Certified,
        Message.Heartbeat {
  int VALUE = 1;
  int VOTES = 2;
  int TIMEOUTS = 3;
  int CHECKPOINT = 4;
  int EQUIVOCATION = 5;
  int REPORT = 6;
  int PROPOSAL = 7;
  int CERTIFIED = 8;
  int HEARTBEAT = 9;

  /** A new block with its leader's vote, so that two proposals of a round are an equivocation. */
  record Proposal(Block block, Bytes signature) implements Message {
    @Override
    public void write(Encoder out) {
      out.add(block).fixed(signature);
    }
  }

  /** A block with its quorum certificate, for a member that is behind. */
  record Certified(Block block, Votes votes) implements Message {
    @Override
    public void write(Encoder out) {
      out.add(block).add(votes);
    }
  }

  /**
   * How far the sender is.
   *
   * @param height of its last committed block
   * @param tipRound of the highest certified block that it has
   * @param stalled whether it asks for what it lacks
   */
  record Heartbeat(long height, long tipRound, long round, boolean stalled) implements Message {
    @Override
    public void write(Encoder out) {
      out.number(height).number(tipRound).number(round).flag(stalled);
    }
  }

  /** The form that {@link #read} reads. */
  static Encodable tagged(Message message) {
    int tag =
        switch (message) {
          case Value _ -> VALUE;
          case Votes _ -> VOTES;
          case Timeouts _ -> TIMEOUTS;
          case Checkpoint _ -> CHECKPOINT;
          case Notice.Equivocation _ -> EQUIVOCATION;
          case Notice.Report _ -> REPORT;
          case Proposal _ -> PROPOSAL;
          case Certified _ -> CERTIFIED;
          case Heartbeat _ -> HEARTBEAT;
        };
    return out -> out.small(tag).add(message);
  }

  static Message read(Decoder in) {
    return switch (in.small()) {
      case VALUE -> Value.read(in);
      case VOTES -> Votes.read(in);
      case TIMEOUTS -> Timeouts.read(in);
      case CHECKPOINT -> Checkpoint.read(in);
      case EQUIVOCATION -> Notice.Equivocation.read(in);
      case REPORT -> Notice.Report.read(in);
      case PROPOSAL -> new Proposal(Block.read(in), in.signature());
      case CERTIFIED -> new Certified(Block.read(in), Votes.read(in));
      case HEARTBEAT -> new Heartbeat(in.number(), in.number(), in.number(), in.flag());
      default -> throw new InvalidDataException("a message is of an unknown kind");
    };
  }
}
