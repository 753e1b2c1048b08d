package io.mycelium.consensus.bft;

import static io.mycelium.consensus.bft.InvalidDataException.require;

import io.mycelium.api.ComponentContext;
import io.mycelium.api.KeyValueStore;
import io.mycelium.api.NodeId;
import io.mycelium.support.StoredValue;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * A group's entries in the fleet's key-value store: the key of each node, the first members, and
 * the last checkpoint of each epoch. Only the first members are taken on trust; each later epoch is
 * verified against the one before.
 *
 * <p>Members copy each epoch into the {@link EpochLog}, which tells a rewritten entry from a new
 * one, and keeps the epochs that have left the store.
 */
final class GroupStore {
  /** The number of newest epochs that stay in the store. */
  static final int STORED_EPOCHS = 256;

  private static final int FORMAT = 1;

  /** The format of an epoch's entry that holds a {@link Restart}. */
  private static final int RESTART_FORMAT = 2;

  private final ComponentContext context;
  private final String group;
  private final SignatureScheme scheme;
  private final Map<Long, Epoch> epochs = new ConcurrentHashMap<>();
  private final Map<Bytes, Optional<Member>> verifiedKeys = new ConcurrentHashMap<>();
  private final EpochLog log;
  private final Object reading = new Object();

  /** The last epoch that is known to have left the store. */
  private volatile long moved;

  /** The last epoch that {@link #tidy} has found in the log. */
  private long logged;

  GroupStore(ComponentContext context, String group, SignatureScheme scheme) {
    if (!group.matches("[a-z0-9-]{1,32}")) {
      throw new IllegalArgumentException(
          "BFT group '%.40s' is not 1 to 32 lower-case letters, digits and hyphens"
              .formatted(group));
    }
    this.context = context;
    this.group = group;
    this.scheme = scheme;
    this.log = new EpochLog(context.audit(), group);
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

  /**
   * Copies the epochs read so far into the log, and removes old ones from the store. One caller.
   */
  void tidy() {
    if (epochs.isEmpty()) {
      readUpTo(Long.MAX_VALUE);
    }
    long latest = epochs.size();
    if (logged == latest) {
      return;
    }
    for (long number = readMoved() + 1; number <= latest; number++) {
      if (!log.has(number)) {
        addToLog(number);
      }
    }
    for (long number = moved + 1; number <= latest - STORED_EPOCHS && log.has(number); number++) {
      move(number, latest);
    }
    log.release(latest);
    logged = log.has(latest) ? latest : logged;
  }

  private void addToLog(long number) {
    context
        .keyValue()
        .get(epochKey(number))
        .ifPresent(entry -> log.add(number, new Bytes(entry.value())));
  }

  /** The deletion comes first, since a full store has no room for the new number. */
  private void move(long number, long latest) {
    Set<NodeId> gone = new HashSet<>();
    epoch(number).orElseThrow().members().forEach(member -> gone.add(member.node()));
    context.members().all().forEach(member -> gone.remove(member.node()));
    for (long later = number + 1; later <= latest && !gone.isEmpty(); later++) {
      epoch(later).orElseThrow().members().forEach(member -> gone.remove(member.node()));
    }
    // A node that returns registers its key again.
    for (NodeId node : gone) {
      delete(keyPrefix() + node);
      delete(consentPrefix() + node);
    }
    delete(epochKey(number));
    byte[] next = new Encoder().number(number).toBytes().array();
    var _ =
        new StoredValue(context.keyValue(), movedKey())
            .update(Integer.MAX_VALUE, known -> numberOf(known) < number ? next : known);
  }

  private void delete(String key) {
    KeyValueStore store = context.keyValue();
    store.get(key).ifPresent(entry -> store.delete(key, entry.version()));
  }

  private long readMoved() {
    long now = context.keyValue().get(movedKey()).map(entry -> numberOf(entry.value())).orElse(0L);
    moved = now;
    return now;
  }

  private static long numberOf(byte[] value) {
    return value.length == 0 ? 0 : Decoder.decode(value, Decoder::number);
  }

  private void readUpTo(long last) {
    while (epochs.size() < last) {
      synchronized (reading) {
        long number = epochs.size() + 1L;
        Optional<Bytes> entry = entry(number);
        if (entry.isEmpty()) {
          return;
        }
        epochs.put(number, read(number, entry.get(), epochs.get(number - 1)));
      }
    }
  }

  /** Only version 1 proves that an entry is unchanged, but a new key may begin above it. */
  private Optional<Bytes> entry(long number) {
    KeyValueStore.Entry stored =
        number <= moved ? null : context.keyValue().get(epochKey(number)).orElse(null);
    if (stored == null && number > moved && number > readMoved()) {
      return Optional.empty();
    }
    if (stored != null && !stored.deleted()) {
      if (stored.version() == 1) {
        return Optional.of(new Bytes(stored.value()));
      }
      if (!log.has(number)) {
        log.add(number, new Bytes(stored.value()));
      }
    }
    log.release(number - 1);
    return Optional.of(log.get(number).orElseThrow(() -> missing(number)));
  }

  private IllegalStateException missing(long number) {
    return new IllegalStateException(
        "the fleet's log lacks the entry %s; if that lasts, start a new group with the setting bft.group"
            .formatted(epochKey(number)));
  }

  private Epoch read(long number, Bytes entry, @Nullable Epoch before) {
    try {
      return Decoder.decode(
          entry.array(),
          in ->
              before == null
                  ? Epoch.first(group, Member.readAll(in.format(FORMAT)), scheme)
                  : next(before, in));
    } catch (InvalidDataException e) {
      throw new IllegalStateException(
          "the entry %s of the fleet's store is not valid: %s; start a new group with the setting bft.group"
              .formatted(epochKey(number), e.getMessage()),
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

  private String movedKey() {
    return "bft/%s/moved".formatted(group);
  }

  private String keyPrefix() {
    return "bft/%s/key/".formatted(group);
  }
}
