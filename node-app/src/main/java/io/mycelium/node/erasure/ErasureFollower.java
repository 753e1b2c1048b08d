package io.mycelium.node.erasure;

import io.mycelium.actors.event.Envelope;
import io.mycelium.api.NodeId;
import io.mycelium.audit.erasure.Erasure;
import io.mycelium.distribution.AtomicFile;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.file.FileStoreException;
import io.mycelium.persistence.JournalReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the log of erasures on a member, and passes entries on to the workers that they name. A
 * file notes up to which entry all that is done, so that a start reads only the later ones. One
 * caller; blocks.
 */
public final class ErasureFollower implements Runnable {
  private static final Logger LOG = LoggerFactory.getLogger(ErasureFollower.class);

  /** A new worker is in this node's copy of the roster long before. */
  static final Duration UNKNOWN_LIMIT = Duration.ofDays(1);

  /** Each repetition of a refused erasure reads the references, and may add to the log. */
  static final Duration RETRY_AFTER = Duration.ofMinutes(1);

  private static final int PAGE = 500;

  private final JournalReader journal;
  private final Path note;
  private final Nodes nodes;
  private final BiConsumer<Erasure, List<Digest>> further;
  private final InstantSource clock;
  private final Map<NodeId, Queue<Entry>> ofWorkers = new HashMap<>();
  private final List<Handover> handovers = new ArrayList<>();
  private Instant triedAt = Instant.EPOCH;
  private @Nullable Position read;
  private Position noted = Position.START;

  /**
   * The nodes that apply entries. Each answers with further files, as {@link LocalErasure} does.
   *
   * @param members those that follow the log by themselves
   * @param known all nodes that are not removed
   */
  public record Nodes(
      Function<Erasure, List<Digest>> local,
      BiFunction<NodeId, Erasure, Optional<List<Digest>>> worker,
      Supplier<Set<NodeId>> members,
      Supplier<Set<NodeId>> known) {}

  /** An event of the log. Its digest tells it from the one that a restored journal has there. */
  private record Position(long sequenceNr, Digest digest) {
    static final Position START = new Position(0, Envelope.GENESIS);

    static Position of(Envelope event) {
      return new Position(event.sequenceNr(), event.digest());
    }

    String text() {
      return sequenceNr + " " + digest.hex();
    }
  }

  private record Entry(Erasure erasure, Position before, Instant time) {}

  /** The files that a node has named in answer to an entry, and that are not erased yet. */
  private record Handover(Entry entry, List<Digest> files) {
    boolean covers(Handover other) {
      return entry.erasure().tasks().equals(other.entry.erasure().tasks())
          && files.containsAll(other.files);
    }
  }

  /**
   * A follower that has read nothing yet.
   *
   * @param further erases the files that a node names in answer to an entry
   */
  public ErasureFollower(
      JournalReader journal,
      Path note,
      Nodes nodes,
      BiConsumer<Erasure, List<Digest>> further,
      InstantSource clock) {
    this.journal = journal;
    this.note = note;
    this.nodes = nodes;
    this.further = further;
    this.clock = clock;
  }

  @Override
  public void run() {
    try {
      if (read == null) {
        noted = readNote();
        read = noted;
      }
      if (Duration.between(triedAt, clock.instant()).abs().compareTo(RETRY_AFTER) >= 0) {
        triedAt = clock.instant();
        handovers.removeIf(this::tryToErase);
      }
      for (List<Envelope> page = after(read); !page.isEmpty(); page = after(read)) {
        read = apply(page, read);
      }
      passOn();
      Position done =
          Stream.concat(
                  ofWorkers.values().stream().map(Queue::element),
                  handovers.stream().map(Handover::entry))
              .map(Entry::before)
              .min(Comparator.comparingLong(Position::sequenceNr))
              .orElse(read);
      if (!done.equals(noted)) {
        AtomicFile.replace(note, draft -> Files.writeString(draft, done.text()));
        noted = done;
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Position readNote() throws IOException {
    String text = Files.exists(note) ? Files.readString(note, StandardCharsets.ISO_8859_1) : "";
    if (!text.matches("[1-9][0-9]{0,17} [0-9a-f]{64}")) {
      return Position.START;
    }
    long number = Long.parseLong(text, 0, text.indexOf(' '), 10);
    return journal.envelopes(Erasure.ENTITY, number, number, 1).stream()
        .map(Position::of)
        .filter(found -> found.text().equals(text))
        .findFirst()
        .orElse(Position.START);
  }

  private List<Envelope> after(Position position) {
    return journal.envelopes(Erasure.ENTITY, position.sequenceNr() + 1, Long.MAX_VALUE, PAGE);
  }

  private Position apply(List<Envelope> page, Position start) {
    List<Entry> entries = new ArrayList<>();
    Position before = start;
    for (Envelope event : page) {
      Erasure erasure = Erasure.of(event).filter(Erasure::done).orElse(null);
      if (erasure != null) {
        entries.add(new Entry(erasure, before, event.time().wall()));
      }
      before = Position.of(event);
    }
    // A later entry often has the files that the node names for an earlier one.
    entries.stream()
        .filter(entry -> !nodes.local().apply(entry.erasure()).isEmpty())
        .toList()
        .forEach(entry -> erase(new Handover(entry, nodes.local().apply(entry.erasure()))));
    for (Entry entry : entries) {
      entry.erasure().nodes().stream()
          .filter(node -> !nodes.members().get().contains(node))
          .forEach(node -> ofWorkers.computeIfAbsent(node, _ -> new ArrayDeque<>()).add(entry));
    }
    return before;
  }

  private void passOn() {
    // Members follow the log by themselves.
    ofWorkers.keySet().removeAll(nodes.members().get());
    Set<NodeId> known = nodes.known().get();
    Instant old = clock.instant().minus(UNKNOWN_LIMIT);
    ofWorkers.forEach(
        (worker, waiting) -> {
          waiting.removeIf(entry -> !known.contains(worker) && entry.time().isBefore(old));
          while (!waiting.isEmpty() && applyOn(worker, waiting.element())) {
            waiting.remove();
          }
        });
    ofWorkers.values().removeIf(Queue::isEmpty);
  }

  /** An erasure may be refused for as long as an attempt runs, and must not hold up later ones. */
  private void erase(Handover handover) {
    if (handovers.stream().noneMatch(pending -> pending.covers(handover))
        && !tryToErase(handover)) {
      handovers.add(handover);
    }
  }

  private boolean tryToErase(Handover handover) {
    try {
      further.accept(handover.entry().erasure(), handover.files());
      return true;
    } catch (FileStoreException e) {
      LOG.warn("files of an erased task stay for now: {}", e.getMessage());
      return false;
    }
  }

  private boolean applyOn(NodeId worker, Entry entry) {
    Optional<List<Digest>> answer = nodes.worker().apply(worker, entry.erasure());
    answer.ifPresent(files -> erase(new Handover(entry, files)));
    return answer.isPresent();
  }
}
