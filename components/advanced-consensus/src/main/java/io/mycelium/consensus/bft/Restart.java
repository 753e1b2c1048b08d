package io.mycelium.consensus.bft;

import static io.mycelium.consensus.bft.InvalidDataException.require;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The consent of restored members to end their epoch at a checkpoint, and to go on with new keys.
 * They can't end it by voting, because they have forgotten their votes since the backup.
 *
 * @param last at least as high as the checkpoint of each member that consents
 */
record Restart(Checkpoint last, List<Consent> consents) implements Encodable {
  /**
   * The statement that a member has signed with its old key.
   *
   * @param key its new key
   * @param height that of its own checkpoint
   */
  record Consent(int member, Bytes key, long height, Bytes signature) implements Encodable {
    static Consent read(Decoder in) {
      return new Consent(
          in.small(), in.fixed(SignatureScheme.KEY_LENGTH), in.number(), in.signature());
    }

    @Override
    public void write(Encoder out) {
      out.small(member).fixed(key).number(height).fixed(signature);
    }
  }

  /** The consent of one member. */
  static Restart of(Epoch epoch, int member, Bytes oldSecret, Bytes newKey, Checkpoint last) {
    long height = last.header().height();
    Bytes signature = epoch.scheme().sign(oldSecret, statement(epoch, newKey, height));
    return new Restart(last, List.of(new Consent(member, newKey, height, signature)));
  }

  /** One consent of each member, with the highest checkpoint. */
  static Optional<Restart> merge(List<Restart> verified) {
    Map<Integer, Consent> consents = new TreeMap<>();
    verified.forEach(each -> each.consents.forEach(one -> consents.put(one.member(), one)));
    return verified.stream()
        .max(Comparator.comparingLong(Restart::height))
        .map(highest -> new Restart(highest.last, List.copyOf(consents.values())));
  }

  static Restart read(Decoder in) {
    return new Restart(Checkpoint.read(in), in.list(Epoch.MAX_MEMBERS, Consent::read));
  }

  @Override
  public void write(Encoder out) {
    out.add(last).list(consents);
  }

  long height() {
    return last.header().height();
  }

  /** Checks the checkpoint and the signatures, but not their number. */
  void verify(Epoch epoch) {
    last.verify(epoch);
    for (Consent each : consents) {
      epoch.requireSigned(
          each.member(), statement(epoch, each.key(), each.height()), each.signature());
      require(each.height() <= height(), "a member has committed more than its checkpoint");
    }
  }

  private static Bytes statement(Epoch epoch, Bytes key, long height) {
    return epoch.statement("restart").fixed(key).number(height).toBytes();
  }
}
