package io.mycelium.audit.proof;

import io.mycelium.api.NodeId;
import io.mycelium.fleet.routes.AuditApi.LogPosition;
import io.mycelium.fleet.routes.AuditApi.LogVerdict;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The result of a verification.
 *
 * @param trust the keys whose signatures were accepted
 * @param events the number of events that were read
 * @param omitted the number of events of which only digests were read
 * @param fault the first fault; null for an intact log
 * @param lastGood the latest checkpoint that holds
 * @param firstUnproven the first event after that checkpoint
 * @param notes the limits of what the result proves
 * @param latest the latest time of an event that was read
 * @param revoked when the log revoked each node
 */
public record Verdict(
    FleetTrust trust,
    long events,
    long omitted,
    @Nullable Fault fault,
    @Nullable Checkpoint lastGood,
    @Nullable EventName firstUnproven,
    List<String> notes,
    Instant latest,
    Map<NodeId, Instant> revoked) {
  private static final Pattern CONTROL = Pattern.compile("[\\p{Cc}\\p{Cf}]");

  /** Copies the list. */
  public Verdict {
    notes = List.copyOf(notes);
  }

  /** The verdict on a log whose fault was found before any event was read. */
  static Verdict unread(FleetTrust trust, Fault fault) {
    List<String> notes = List.of("no event was checked; --skip-archives checks the journal alone");
    return new Verdict(trust, 0, 0, fault, null, null, notes, Instant.EPOCH, Map.of());
  }

  /** The number of events after the last good checkpoint. */
  public long unproven() {
    return events + omitted - (lastGood == null ? 0 : lastGood.size());
  }

  /** For JSON; {@code summary} is the same in sentences. */
  public Map<String, Object> facts() {
    return new LogVerdict(
            fault == null,
            trust.fleet(),
            trust.root().id().hex(),
            trust.authorityDigest().hex(),
            events,
            omitted,
            fault == null ? null : position(fault.reason(), null, fault.event()),
            fault == null ? position(null, unproven(), firstUnproven) : null,
            lastGood == null ? null : lastGood.facts(),
            summary().stream().map(Verdict::printable).toList(),
            notes.stream().map(Verdict::printable).toList())
        .fields();
  }

  private static LogPosition position(
      @Nullable String reason, @Nullable Long events, @Nullable EventName at) {
    Long index = at == null || at.index() == 0 ? null : at.index();
    return at == null || at.entity().isEmpty()
        ? new LogPosition(reason, events, null, null, index)
        : new LogPosition(reason, events, at.entity(), at.number(), index);
  }

  private List<String> summary() {
    List<String> lines = new ArrayList<>();
    lines.add(
        fault == null
            ? "intact: %d events of fleet %s".formatted(events, trust.fleet())
            : "NOT INTACT: " + fault);
    if (fault == null && omitted > 0) {
      lines.add("NOT THE WHOLE LOG: %d more events are left out".formatted(omitted));
    }
    lines.add("last good checkpoint: " + (lastGood == null ? "none" : lastGood));
    if (fault == null && unproven() > 0) {
      lines.add(
          "unproven: the last %d events%s; no checkpoint covers them"
              .formatted(unproven(), firstUnproven == null ? "" : ", from " + firstUnproven));
    }
    lines.add("root: " + trust.root().id());
    lines.add("authority: " + trust.authorityDigest());
    return lines;
  }

  /** Text from a log that may be forged, without characters that control a terminal. */
  public static String printable(String text) {
    return CONTROL.matcher(text).replaceAll("?");
  }
}
