package io.mycelium.consensus.bft;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The values and notices that wait for a block, and the receipts of the latest values. */
final class Pool {
  /** The limit is for each sender, so that a lying member can't crowd out the others. */
  static final int MAX_VALUES_OF_A_MEMBER = 512;

  static final int MAX_RECEIPTS = 8192;
  static final int MAX_AGE_TICKS = 40;
  private static final int RELAY_AGE_TICKS = 2;

  /** The content of one block. */
  record Batch(List<Value> values, List<Notice> notices) {}

  private record Waiting(Value value, int from, long sinceTick) {}

  private record Subject(boolean isReport, int member) {}

  private final Epoch epoch;
  private final int[] counts;
  private final Map<Bytes, Waiting> values = new LinkedHashMap<>();
  private final Map<Subject, Notice> notices = new LinkedHashMap<>();
  private final LinkedHashMap<Bytes, Receipt> receipts = new LinkedHashMap<>();
  private long tick;

  Pool(Epoch epoch) {
    this.epoch = epoch;
    this.counts = new int[epoch.size()];
  }

  boolean isEmpty() {
    return values.isEmpty() && notices.isEmpty();
  }

  Optional<Receipt> receipt(Bytes value) {
    return Optional.ofNullable(receipts.get(value));
  }

  /** Returns whether the value waits here now. */
  boolean add(Value value, int from) {
    Bytes digest = value.digest();
    if (values.containsKey(digest)) {
      return true;
    }
    if (receipts.containsKey(digest) || counts[from] >= MAX_VALUES_OF_A_MEMBER) {
      return false;
    }
    counts[from]++;
    values.put(digest, new Waiting(value, from, tick));
    return true;
  }

  /** Takes a verified notice, unless it is committed or one on its subject waits already. */
  void add(Notice notice, Ledger committed) {
    if (committed.isNews(epoch, notice)) {
      notices.putIfAbsent(new Subject(notice instanceof Notice.Report, notice.member()), notice);
    }
  }

  /** The oldest content that is not yet in the chain with these values and this ledger. */
  Batch batch(Set<Bytes> uncommitted, Ledger ledger) {
    if (ledger.isFinal(epoch)) {
      return new Batch(List.of(), List.of());
    }
    List<Value> chosen = new ArrayList<>();
    int bytes = 0;
    for (Map.Entry<Bytes, Waiting> each : values.entrySet()) {
      if (!uncommitted.contains(each.getKey())) {
        bytes += each.getValue().value().encodedLength();
        if (bytes > Block.MAX_VALUE_BYTES || chosen.size() == Block.MAX_VALUES) {
          break;
        }
        chosen.add(each.getValue().value());
      }
    }
    Stream<Notice> news = notices.values().stream().filter(each -> ledger.isNews(epoch, each));
    return new Batch(chosen, news.limit(Block.MAX_NOTICES).toList());
  }

  void committed(List<Receipt> blocks, Ledger ledger) {
    if (blocks.isEmpty()) {
      // Blocks were skipped, and any waiting value may have been in them.
      List.copyOf(values.keySet()).forEach(this::remove);
    }
    for (Receipt receipt : blocks) {
      for (Bytes value : receipt.values()) {
        remove(value);
        receipts.putIfAbsent(value, receipt);
      }
    }
    while (receipts.size() > MAX_RECEIPTS) {
      receipts.pollFirstEntry();
    }
    notices.values().removeIf(notice -> !ledger.isNews(epoch, notice));
  }

  /**
   * Drops old values, and returns what to relay to all members. Otherwise a member that alone has
   * been sent something would time out alone.
   */
  List<Message> tick() {
    tick++;
    List<Message> relayed = new ArrayList<>(notices.values());
    List<Bytes> expired = new ArrayList<>();
    values.forEach(
        (digest, waiting) -> {
          long age = tick - waiting.sinceTick();
          if (age == RELAY_AGE_TICKS) {
            relayed.add(waiting.value());
          } else if (age > MAX_AGE_TICKS) {
            expired.add(digest);
          }
        });
    expired.forEach(this::remove);
    return relayed;
  }

  private void remove(Bytes digest) {
    Waiting removed = values.remove(digest);
    if (removed != null) {
      counts[removed.from()]--;
    }
  }
}
