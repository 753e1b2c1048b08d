package io.mycelium.storage.volume;

import io.mycelium.api.NodeId;
import io.mycelium.support.Fields;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The findings of a volume's checksums. Each text is for people, and may be empty.
 *
 * @param lost which blocks no copy can supply
 * @param repairs how many blocks and checksums were ever repaired
 * @param repaired the last repair
 * @param unchecked which copy has no room for checksums
 * @param scrubbedAt when the last scrub ended
 * @param doubt the last rebuild that may have spread damage
 */
public record Damage(
    String lost,
    long repairs,
    String repaired,
    Instant repairedAt,
    String unchecked,
    Instant scrubbedAt,
    Doubt doubt) {
  /** A rebuild whose source had taken checksums from its data, and differed there. */
  public record Doubt(String text, Instant at) {
    public static final Doubt NONE = new Doubt("", Instant.EPOCH);

    public Doubt {
      at = at.truncatedTo(ChronoUnit.SECONDS);
    }
  }

  /** That of a volume which is due for a scrub. */
  public static final Damage NONE =
      new Damage("", 0, "", Instant.EPOCH, "", Instant.EPOCH, Doubt.NONE);

  /** Says that pages are lost; there may be more than were counted. */
  public Damage losing(long pages, boolean isExact, long firstOffset) {
    return withLost(
        "%s%d damaged blocks of 4 KiB have no good copy, the first at byte %d"
            .formatted(isExact ? "" : "at least ", pages, firstOffset));
  }

  public Damage withLost(String text) {
    return new Damage(text, repairs, repaired, repairedAt, unchecked, scrubbedAt, doubt);
  }

  /** Sets the number of repairs, of which the last was on this node. */
  public Damage repairing(long total, NodeId node, Instant now) {
    Instant at = now.truncatedTo(ChronoUnit.SECONDS);
    String text =
        "%d damaged blocks or checksums were repaired, the last on %s at %s"
            .formatted(total, node, at);
    return new Damage(lost, total, text, at, unchecked, scrubbedAt, doubt);
  }

  public Damage withUnchecked(String text) {
    return new Damage(lost, repairs, repaired, repairedAt, text, scrubbedAt, doubt);
  }

  public Damage with(Doubt next) {
    return new Damage(lost, repairs, repaired, repairedAt, unchecked, scrubbedAt, next);
  }

  public Damage scrubbed(Instant at) {
    return new Damage(
        lost, repairs, repaired, repairedAt, unchecked, at.truncatedTo(ChronoUnit.SECONDS), doubt);
  }

  /** All findings, the gravest first. */
  public String text() {
    return Stream.of(lost, doubt.text(), unchecked, repaired)
        .filter(it -> !it.isEmpty())
        .collect(Collectors.joining("; "));
  }

  /** The refusal of an operation that needs the lost blocks. */
  public VolumeException refusal(String name, NodeId node) {
    return new VolumeException(
        VolumeException.Reason.CONFLICT,
        "volume %s: %s; start the nodes of its other copies, or run 'mycelium volume recover %s' with --from-snapshot NAME, or with --from %s --accept-damage"
            .formatted(name, lost, name, node));
  }

  Map<String, Object> json() {
    return Map.of(
        "lost",
        lost,
        "repairs",
        repairs,
        "repaired",
        repaired,
        "repaired-at",
        repairedAt.getEpochSecond(),
        "unchecked",
        unchecked,
        "scrubbed-at",
        scrubbedAt.getEpochSecond(),
        "doubt",
        doubt.text(),
        "doubt-at",
        doubt.at().getEpochSecond());
  }

  static Damage of(Fields json) {
    return new Damage(
        json.text("lost"),
        json.number("repairs"),
        json.text("repaired"),
        Instant.ofEpochSecond(json.number("repaired-at")),
        json.text("unchecked"),
        Instant.ofEpochSecond(json.number("scrubbed-at")),
        new Doubt(json.text("doubt"), Instant.ofEpochSecond(json.number("doubt-at"))));
  }
}
