package io.mycelium.consensus.bft;

/**
 * What a replica says about itself. Only the checkpoint can be verified.
 *
 * @param heard how many members it has heard from in the last seconds, itself included
 * @param rejected how many messages have failed verification since it started
 */
record ReplicaStatus(
    long epoch, long round, int heard, long rejected, String lastRejection, Checkpoint committed)
    implements Encodable {

  static ReplicaStatus read(Decoder in) {
    return new ReplicaStatus(
        in.number(), in.number(), in.small(), in.number(), in.text(), Checkpoint.read(in));
  }

  @Override
  public void write(Encoder out) {
    out.number(epoch).number(round).small(heard);
    out.number(rejected).text(lastRejection).add(committed);
  }
}
