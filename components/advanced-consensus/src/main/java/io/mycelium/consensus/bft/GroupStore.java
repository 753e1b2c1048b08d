package io.mycelium.consensus.bft;

import static io.mycelium.consensus.bft.InvalidDataException.require;

import io.mycelium.api.ComponentContext;
import io.mycelium.api.KeyValueStore;
import io.mycelium.api.NodeId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * A group's entries in the fleet's key-value store: the key of each node, the first members, and
 * the last checkpoint of each epoch. Only the first members are taken on trust; each later epoch is
 * verified against the one before.
 */
final class GroupStore {
  private static final int FORMAT = 1;

  /** The format of an epoch's entry that holds a {@link Restart}. */
  private static final int RESTART_FORMAT = 2;

  private final ComponentContext context;
  private final String group;
  private final SignatureScheme scheme;
  private final Map<Long, Epoch> epochs = new ConcurrentHashMap<>();
  private final Map<Bytes, Optional<Member>> verifiedKeys = new ConcurrentHashMap<>();

  GroupStore(ComponentContext context, String group, SignatureScheme scheme) {
    if (!group.matches("[a-z0-9-]{1,32}")) {
      throw new IllegalArgumentException(
          "BFT group '%.40s' is not 1 to 32 lower-case letters, digits and hyphens"
              .formatted(group));
    }
    this.context = context;
    this.group = group;
    this.scheme = scheme;
  }

  String group() {
    return group;
  }

  Bytes publicKey(Bytes secret) {
    return scheme.publicKey(secret);
  }

  /** The newest epoch; empty before the group has formed. */
  Optional<Epoch> latest() {
    readUpTo(Long.MAX_VALUE);
    return Optional.ofNullable(epochs.get((long) epochs.size()));
  }

  Optional<Epoch> epoch(long number) {
    readUpTo(number);
    return Optional.ofNullable(epochs.get(number));
  }

  /** Verifies a certificate against the chain of epochs, and returns its epoch. */
  Epoch verify(Certificate certificate) {
    Epoch epoch =
        epoch(certificate.receipt().epoch())
            .orElseThrow(() -> new InvalidDataException("this fleet has not had its epoch"));
    certificate.verify(epoch);
    epoch(epoch.number() + 1).ifPresent(certificate::verifyBefore);
    return epoch;
  }

  /** Forms the group, unless another node was first. */
  void form(List<Member> members) {
    Bytes entry = new Encoder().small(FORMAT).list(members).toBytes();
    var _ = context.keyValue().put(epochKey(1), entry.array(), 0);
  }

  /** Stores the proof that an epoch has ended, unless another node was first. */
  void end(Epoch epoch, Checkpoint last) {
    Bytes entry = new Encoder().small(FORMAT).add(last).toBytes();
    var _ = context.keyValue().put(epochKey(epoch.number() + 1), entry.array(), 0);
  }

  /** Stores this node's consent to a restart. */
  void consent(Restart own) {
    String key = consentPrefix() + context.node();
    Bytes entry = new Encoder().small(FORMAT).add(own).toBytes();
    Optional<KeyValueStore.Entry> known = context.keyValue().get(key);
    if (known.filter(each -> entry.equals(new Bytes(each.value()))).isEmpty()) {
      var _ =
          context
              .keyValue()
              .put(key, entry.array(), known.map(KeyValueStore.Entry::version).orElse(0L));
    }
  }

  /** Ends an epoch if at least so many members have consented, unless another node was first. */
  void restart(Epoch epoch, int members) {
    List<Restart> consents = new ArrayList<>();
    for (KeyValueStore.Entry entry : context.keyValue().list(consentPrefix())) {
      try {
        Restart one = Decoder.decode(entry.value(), in -> Restart.read(in.format(FORMAT)));
        one.verify(epoch);
        consents.add(one);
      } catch (InvalidDataException _) {
        // It is from an earlier restore, or forged.
      }
    }
    Restart.merge(consents)
        .filter(all -> all.consents().size() >= members)
        .map(all -> new Encoder().small(RESTART_FORMAT).add(all).toBytes())
        .ifPresent(
            entry -> {
              var _ = context.keyValue().put(epochKey(epoch.number() + 1), entry.array(), 0);
            });
  }

  /** Stores this node's voting key, signed with the node's own key. */
  void register(Bytes key) {
    Member self = new Member(context.node(), key);
    Optional<KeyValueStore.Entry> known = context.keyValue().get(keyPrefix() + self.node());
    if (!known.flatMap(this::verified).equals(Optional.of(self))) {
      Bytes signature = new Bytes(context.identity().sign(attestation(self)));
      Bytes entry = new Encoder().small(FORMAT).add(self).sized(signature).toBytes();
      long version = known.map(KeyValueStore.Entry::version).orElse(0L);
      if (context.keyValue().put(keyPrefix() + self.node(), entry.array(), version)
          instanceof KeyValueStore.WriteResult.Conflict) {
        throw new IllegalStateException("the entry with this node's key has just changed");
      }
    }
  }

  /** The voting keys that nodes have registered. */
  Map<NodeId, Member> keys() {
    Map<NodeId, Member> keys = new HashMap<>();
    for (KeyValueStore.Entry entry : context.keyValue().list(keyPrefix())) {
      verified(entry)
          .filter(member -> entry.key().equals(keyPrefix() + member.node()))
          .ifPresent(member -> keys.put(member.node(), member));
    }
    return keys;
  }

  private Optional<Member> verified(KeyValueStore.Entry entry) {
    Bytes value = new Bytes(entry.value());
    Optional<Member> known = verifiedKeys.get(value);
    if (known == null) {
      try {
        known = Decoder.decode(entry.value(), this::attested);
      } catch (InvalidDataException _) {
        known = Optional.empty();
      }
      verifiedKeys.put(value, known);
    }
    return known;
  }

  private Optional<Member> attested(Decoder in) {
    Member member = Member.read(in.format(FORMAT));
    boolean isSigned =
        context.identity().verify(member.node(), attestation(member), in.sized().array());
    return isSigned ? Optional.of(member) : Optional.empty();
  }

  private byte[] attestation(Member member) {
    return new Encoder().text("bft-key").text(group).add(member).toBytes().array();
  }

  private void readUpTo(long last) {
    for (long number = epochs.size() + 1L; number <= last; number++) {
      Optional<KeyValueStore.Entry> entry = context.keyValue().get(epochKey(number));
      if (entry.isEmpty()) {
        return;
      }
      epochs.putIfAbsent(number, read(entry.get(), epochs.get(number - 1)));
    }
  }

  private Epoch read(KeyValueStore.Entry entry, @Nullable Epoch before) {
    try {
      require(entry.version() == 1, "it has been rewritten");
      return Decoder.decode(
          entry.value(),
          in ->
              before == null
                  ? Epoch.first(group, Member.readAll(in.format(FORMAT)), scheme)
                  : next(before, in));
    } catch (InvalidDataException e) {
      throw new IllegalStateException(
          "the entry %s of the fleet's store is not valid: %s; start a new group with the setting bft.group"
              .formatted(entry.key(), e.getMessage()),
          e);
    }
  }

  private static Epoch next(Epoch before, Decoder in) {
    int format = in.small();
    require(format == FORMAT || format == RESTART_FORMAT, "its format is unknown");
    return format == FORMAT ? before.next(Checkpoint.read(in)) : before.after(Restart.read(in));
  }

  private String consentPrefix() {
    return "bft/%s/restart/".formatted(group);
  }

  private String epochKey(long number) {
    return "bft/%s/epoch/%s".formatted(group, number);
  }

  private String keyPrefix() {
    return "bft/%s/key/".formatted(group);
  }
}
