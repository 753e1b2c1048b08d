package io.mycelium.audit.replay;

import io.mycelium.actors.event.BrokenChainException;
import io.mycelium.actors.event.EventFormatException;
import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.audit.attest.Provenance;
import io.mycelium.distribution.file.FileStoreException;
import io.mycelium.distribution.file.StoredFile;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.distribution.trust.PublicKeySet;
import io.mycelium.fleet.api.ApiRecord;
import io.mycelium.fleet.api.AuditException;
import io.mycelium.fleet.api.Outcome;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.routes.AuditApi;
import io.mycelium.fleet.routes.AuditApi.Diff;
import io.mycelium.fleet.routes.AuditApi.Explanation;
import io.mycelium.fleet.routes.AuditApi.FleetAt;
import io.mycelium.persistence.JournalReader;
import io.mycelium.persistence.JournalUnavailableException;
import io.mycelium.runtime.lifecycle.InstanceId;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Answers audit queries by replaying a journal: that of a running fleet, or an exported one. */
public final class JournalAudit implements FleetAudit {
  /** The most concurrent replays, which bounds the heap and CPU that they take from a node. */
  private static final int MAX_RUNNING = 2;

  private static final String FUTURE_TIMES =
      "Some events have future times, because a clock was ahead. They count for the present, but"
          + " not for earlier times.";

  private final JournalReader journal;
  private final Supplier<ReleaseLog> known;
  private final @Nullable ReplayPoints points;
  private final Beside beside;
  private final Semaphore running = new Semaphore(MAX_RUNNING);

  /**
   * The facts that are not in the log.
   *
   * @param keys the key of an erasable task, while it has one; blocks
   * @param files the content of a stored list; blocks, and throws {@link FileStoreException}
   * @param clock tells events that were written under a clock that was ahead
   */
  public record Beside(
      Sboms sboms,
      Function<TaskId, Optional<byte[]>> keys,
      Function<StoredFile, byte[]> files,
      InstantSource clock) {
    /** Nothing but the log. */
    public static final Beside NONE = ofExport(Sboms.NONE);

    /** The facts of an export, in which no time is in the future. */
    public static Beside ofExport(Sboms sboms) {
      return new Beside(
          sboms,
          _ -> Optional.empty(),
          _ -> {
            throw new FileStoreException(
                FileStoreException.Reason.ABSENT, "an export holds no files");
          },
          InstantSource.fixed(Instant.MAX));
    }
  }

  /** The answer to {@link AuditQuery.Attest}. */
  public record Unsigned(Provenance history, List<String> notes) implements ApiRecord {}

  /**
   * An audit of one journal.
   *
   * @param journal must hold each of its entities from the first event or its base on
   * @param known the verified part of the fleet's release log; without a node, {@code
   *     ReleaseLog.rootedIn(root)}
   */
  public JournalAudit(JournalReader journal, Supplier<ReleaseLog> known) {
    this(journal, known, null);
  }

  /** An audit whose replays begin at saved points of the journal where they can. */
  public JournalAudit(
      JournalReader journal, Supplier<ReleaseLog> known, @Nullable ReplayPoints points) {
    this(journal, known, points, Beside.NONE);
  }

  /** An audit that also uses facts from outside of the log. */
  public JournalAudit(
      JournalReader journal,
      Supplier<ReleaseLog> known,
      @Nullable ReplayPoints points,
      Beside beside) {
    this.beside = beside;
    this.points = points;
    this.journal = journal;
    this.known = known;
  }

  @Override
  public Map<String, Object> answer(AuditQuery query, LongConsumer progress) {
    return answer(query, new History(journal, points, progress, beside.clock().instant()));
  }

  /** The answer from another reader of the same log, which is replayed from its start. */
  public Map<String, Object> answer(AuditQuery query, LongConsumer progress, JournalReader whole) {
    return answer(query, new History(whole, null, progress, beside.clock().instant()));
  }

  private Map<String, Object> answer(AuditQuery query, History history) {
    if (!running.tryAcquire()) {
      throw new AuditException(
          Outcome.Reason.OVERLOADED,
          "this node is already running %d audit queries; try again, or ask another node"
              .formatted(MAX_RUNNING));
    }
    try {
      Set<String> notes = new LinkedHashSet<>();
      ApiRecord answer =
          switch (query) {
            case AuditQuery.At at -> at(history, at, notes);
            case AuditQuery.Diff diff -> diff(history, diff, notes);
            case AuditQuery.WhyTask asked -> whyTask(history, asked, notes);
            case AuditQuery.WhyNode(String node, Instant time) -> {
              CauseChain chain = chain(history, time, notes);
              NodeId id = Lookup.node(history, node, time);
              yield why(id.value(), time, chain.ofNode(id), chain, notes);
            }
            case AuditQuery.WhyInstance(
                    String node,
                    ComponentId component,
                    Instant time,
                    var version) -> {
              CauseChain chain = chain(history, time, notes);
              InstanceId id = Lookup.instance(history, node, component, time);
              yield why(id.toString(), time, chain.ofInstance(id, version), chain, notes);
            }
            case AuditQuery.WhyResource asked -> {
              CauseChain chain = chain(history, asked.time(), notes);
              String summary = chain.ofResource(asked.trail(), asked.name());
              yield why(asked.name(), asked.time(), summary, chain, notes);
            }
            case AuditQuery.WhySetting(String key, Instant time) -> {
              CauseChain chain = chain(history, time, notes);
              yield why(key, time, chain.ofSetting(key), chain, notes);
            }
            case AuditQuery.WhyFile asked -> whyFile(history, asked, notes);
            case AuditQuery.Attest asked -> attest(history, asked);
            case AuditQuery.Libraries() -> exposure(history, notes).libraries();
            case AuditQuery.Exposure(List<String> purls, Instant time) -> {
              history.requireBegun(time);
              yield exposure(history, notes).of(purls, time);
            }
            case AuditQuery.WhatIf whatIf -> {
              history.requireBegun(whatIf.time());
              yield WhatIfReplay.answer(history, whatIf, notes);
            }
          };
      return history.metFutureTime() ? withNote(answer.fields(), FUTURE_TIMES) : answer.fields();
    } catch (JournalUnavailableException e) {
      throw new AuditException(
          Outcome.Reason.UNAVAILABLE, "the event log can't be reached: " + e.getMessage(), e);
    } catch (BrokenChainException | EventFormatException e) {
      throw new AuditException(
          Outcome.Reason.CONFLICT,
          "the event log can't be replayed: %s; check it with 'mycelium audit verify'"
              .formatted(e.getMessage()),
          e);
    } finally {
      running.release();
    }
  }

  /** An answer with one more note, if it has notes. */
  public static Map<String, Object> withNote(Map<String, Object> fields, String note) {
    Map<String, Object> answer = new LinkedHashMap<>(fields);
    if (answer.get("notes") instanceof List<?> notes) {
      answer.put("notes", Stream.concat(notes.stream(), Stream.of(note)).toList());
    }
    return answer;
  }

  private FleetAt at(History history, AuditQuery.At query, Set<String> notes) {
    PastFleet fleet = fleet(history, query.time(), notes);
    Map<ResourceKind, List<Resource>> lists = new EnumMap<>(ResourceKind.class);
    for (ResourceKind kind : query.kinds()) {
      lists.put(
          kind,
          query.name().isEmpty()
              ? (query.open() ? fleet.open(kind) : fleet.list(kind))
              : List.of(fleet.one(kind, query.name())));
    }
    return new FleetAt(
        query.time(),
        lists.get(ResourceKind.NODES),
        lists.get(ResourceKind.INSTANCES),
        lists.get(ResourceKind.TASKS),
        lists.get(ResourceKind.RELEASES),
        List.copyOf(notes));
  }

  private Diff diff(History history, AuditQuery.Diff query, Set<String> notes) {
    PastFleet before = fleet(history, query.from(), notes);
    PastFleet after = fleet(history, query.to(), notes);
    List<String> tasks = after.taskIdsChangedSince(query.from());
    List<Resource> changes = new ArrayList<>();
    for (ResourceKind kind : AuditQuery.KINDS) {
      changes.addAll(
          switch (kind) {
            case TASKS -> Changes.between(kind, before.tasks(tasks), after.tasks(tasks));
            case RELEASES -> {
              var changed = after.releasesChangedSince(before);
              yield Changes.between(kind, before.shown(changed), after.shown(changed));
            }
            default -> Changes.between(kind, before.list(kind), after.list(kind));
          });
    }
    return new Diff(query.from(), query.to(), changes, List.copyOf(notes));
  }

  private Explanation whyTask(History history, AuditQuery.WhyTask query, Set<String> notes) {
    Instant time = query.time();
    CauseChain chain = chain(history, time, notes);
    String id = Lookup.task(history, query.task().value(), time);
    String summary = chain.ofTask(id);
    // The id of an item stands for its batch, whose other items have other inputs.
    int item =
        TaskOrigin.claimedBy(query.task()) instanceof TaskOrigin.Item asked
                && TaskOrigin.claimedBy(new TaskId(id)) instanceof TaskOrigin.Batch
            ? asked.first() + 1
            : 0;
    AuditApi.Lineage lineage =
        query.all()
            ? new Lineage(history, time, chain.runs(), new StoredLists(beside.files()), notes)
                .ofTask(id, item)
            : null;
    return new Explanation(id, time, summary, chain.steps(), List.copyOf(notes), lineage);
  }

  private Explanation whyFile(History history, AuditQuery.WhyFile query, Set<String> notes) {
    Instant time = query.time();
    StoredLists lists = new StoredLists(beside.files());
    history.requireBegun(time);
    FileTrail trail = FileTrail.find(history, query.digest(), time, new Runs(history, time), lists);
    Optional<Instant> ended = history.resolveIdsAt(trail.origin().envelope());
    if (ended.isPresent()) {
      notes.add(
          "A later task also has the id %s. These steps are those of the earlier one, up to %s."
              .formatted(trail.origin().task(), ended.get()));
      trail = FileTrail.find(history, query.digest(), time, new Runs(history, time), lists);
    }
    CauseChain chain = chain(history, ended.orElse(time), notes);
    String summary = chain.ofFile(trail);
    trail.doubt(query.all()).ifPresent(notes::add);
    AuditApi.Lineage lineage =
        query.all()
            ? new Lineage(history, ended.orElse(time), chain.runs(), lists, notes)
                .ofFile(trail.origin())
            : null;
    return new Explanation(
        trail.digest(), time, summary, chain.steps(), List.copyOf(notes), lineage);
  }

  private Unsigned attest(History history, AuditQuery.Attest query) {
    ReleaseLog releases = PastReleases.at(history, known.get(), Instant.MAX).log();
    StoredLists lists = new StoredLists(beside.files());
    Provenance found = new ResultHistory(history, query, releases, lists).collect();
    return new Unsigned(found, List.of());
  }

  private Exposure exposure(History history, Set<String> notes) {
    return new Exposure(
        history, PastReleases.at(history, known.get(), Instant.MAX).log(), beside.sboms(), notes);
  }

  /** The release log that a journal holds, verified from the first root key on. */
  public static ReleaseLog releases(JournalReader journal, PublicKeySet root) {
    return PastReleases
        .at(new History(journal, null, _ -> {}), ReleaseLog.rootedIn(root), Instant.MAX).log();
  }

  private CauseChain chain(History history, Instant time, Set<String> notes) {
    history.requireBegun(time);
    return new CauseChain(history, PastReleases.at(history, known.get(), time), time, notes);
  }

  private static Explanation why(
      String subject, Instant time, String summary, CauseChain chain, Set<String> notes) {
    return new Explanation(subject, time, summary, chain.steps(), List.copyOf(notes), null);
  }

  private PastFleet fleet(History history, Instant time, Set<String> notes) {
    history.requireBegun(time);
    return new PastFleet(history, known.get(), time, notes, beside.keys());
  }
}
