package io.mycelium.consensus.bft;

import io.mycelium.api.Audit;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The entries of a group's epochs among the component's audit events, which are never changed or
 * deleted. Of several entries for one epoch, the first complete one counts.
 */
final class EpochLog {
  private static final String TYPE = "bft-epoch";
  private static final int VERSION = 1;

  /** An entry may be larger than an event. */
  private static final int PART_BYTES = Audit.MAX_EVENT_BYTES - 1024;

  private final Audit audit;
  private final String group;
  private final Set<Long> numbers = new HashSet<>();
  private final NavigableMap<Long, Bytes> entries = new TreeMap<>();

  /** The beginnings of entries, by the digest of the whole. */
  private final Map<Bytes, Bytes> begun = new HashMap<>();

  private long cursor;

  private record Part(String group, long number, Bytes digest, int offset, Bytes bytes) {
    static Part read(Decoder in) {
      return new Part(in.text(), in.number(), in.digest(), in.small(), in.sized());
    }
  }

  EpochLog(Audit audit, String group) {
    this.audit = audit;
    this.group = group;
  }

  /** Whether the log has an entry for an epoch. */
  synchronized boolean has(long number) {
    while (!numbers.contains(number)) {
      List<Audit.Entry> page = audit.read(cursor);
      if (page.isEmpty()) {
        return false;
      }
      page.forEach(this::learn);
      cursor = page.getLast().cursor();
    }
    return true;
  }

  /** The entry of an epoch, until it is released. */
  synchronized Optional<Bytes> get(long number) {
    return has(number) ? Optional.ofNullable(entries.get(number)) : Optional.empty();
  }

  /** Frees the memory of the entries up to an epoch. */
  synchronized void release(long last) {
    entries.headMap(last, true).clear();
  }

  void add(long number, Bytes entry) {
    for (int at = 0; at < entry.length(); at += PART_BYTES) {
      int end = Math.min(entry.length(), at + PART_BYTES);
      Encoder part = new Encoder().text(group).number(number).fixed(entry.digest()).small(at);
      part.sized(new Bytes(Arrays.copyOfRange(entry.array(), at, end)));
      var _ = audit.append(TYPE, VERSION, part.toBytes().array());
    }
  }

  private void learn(Audit.Entry event) {
    try {
      if (event.type().equals(TYPE) && event.version() == VERSION) {
        learn(Decoder.decode(event.event(), Part::read));
      }
    } catch (InvalidDataException _) {
      // No correct member has written it.
    }
  }

  private void learn(Part part) {
    Bytes before = begun.getOrDefault(part.digest(), Bytes.of(""));
    if (!part.group().equals(group)
        || numbers.contains(part.number())
        || part.offset() != before.length()) {
      return;
    }
    Bytes joined = new Encoder().fixed(before).fixed(part.bytes()).toBytes();
    if (joined.digest().equals(part.digest())) {
      begun.remove(part.digest());
      numbers.add(part.number());
      entries.put(part.number(), joined);
    } else {
      begun.put(part.digest(), joined);
    }
  }
}
