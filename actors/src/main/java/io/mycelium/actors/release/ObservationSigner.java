package io.mycelium.actors.release;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.actors.event.Entities;
import io.mycelium.actors.spore.CardSigner;
import io.mycelium.actors.version.Evidence;
import io.mycelium.actors.version.SightingCodec;
import io.mycelium.actors.version.VersionObservation;
import io.mycelium.api.Component;
import io.mycelium.api.ComponentId;
import io.mycelium.api.TaskId;
import io.mycelium.api.Version;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Tells the owners of releases what this node has seen of them, signed by the node. One for each
 * process, because it counts.
 */
public final class ObservationSigner {
  /** The most that waits for the incarnation; what comes after that is lost. */
  static final int MAX_EARLY = 256;

  private final Self self;
  private final InstantSource clock;
  private final Entities entities;
  private final List<Told> early = new ArrayList<>();
  private long incarnation;
  private long counter;

  private record Told(Seen seen, long atEpochMs) {}

  /**
   * Who says it.
   *
   * @param fleet the fleet of the node
   * @param signer the node's key
   * @param certificate what the fleet's authority has given that key, X.509 in DER; renewal changes
   *     it
   */
  public record Self(String fleet, CardSigner signer, Supplier<byte[]> certificate) {
    /** With a certificate that stays. */
    public Self(String fleet, CardSigner signer, byte[] certificate) {
      this(fleet, signer, () -> certificate);
    }
  }

  /**
   * What was seen on this node.
   *
   * @param component whose version
   * @param version which
   * @param beside the version that it was tried beside; null when it was alone, or beside several
   * @param passed whether it worked
   * @param task whose attempt it was; null for none
   * @param attempt which attempt; 0 for none
   * @param detail for people; what is too long is cut
   */
  public record Seen(
      ComponentId component,
      Version version,
      @Nullable Beside beside,
      boolean passed,
      @Nullable TaskId task,
      long attempt,
      String detail) {}

  /** A version of another component. */
  public record Beside(ComponentId component, Version version) {
    static final Beside CORE = new Beside(Evidence.CORE, Component.API_VERSION);
  }

  /** The witness of this node, which signs nothing before it knows its incarnation. */
  public ObservationSigner(Self self, InstantSource clock, Entities entities) {
    this.self = self;
    this.clock = clock;
    this.entities = entities;
  }

  /**
   * Signs what it was told so far, and from now on at once. Under a lower incarnation than the last
   * one it would be a replay, and what ended the node before this start is told early.
   *
   * @param started the present start of the node
   */
  public synchronized void begin(long started) {
    incarnation = started;
    early.forEach(this::send);
    early.clear();
  }

  /**
   * Signs and sends; delivery is at most once. The lock keeps what is sent in the order of its
   * numbers: the owner takes what comes late for a replay.
   */
  public synchronized void tell(Seen seen) {
    Told told = new Told(seen, clock.millis());
    if (incarnation > 0) {
      send(told);
    } else if (early.size() < MAX_EARLY) {
      early.add(told);
    }
  }

  private void send(Told told) {
    Seen seen = told.seen();
    counter++;
    Beside beside = seen.beside() == null ? Beside.CORE : seen.beside();
    VersionObservation sighting =
        new VersionObservation(
            self.fleet(),
            new Evidence(
                seen.component(),
                seen.version(),
                beside.component(),
                beside.version(),
                seen.passed(),
                self.signer().node()),
            Component.API_VERSION,
            new VersionObservation.Moment(incarnation, counter, told.atEpochMs()),
            seen.task(),
            seen.attempt(),
            cut(seen.detail()));
    entities.tell(
        ReleaseActor.KEY,
        seen.component().value(),
        new ReleaseCommand.Observed(
            SightingCodec.sign(self.signer(), self.certificate().get(), sighting)));
  }

  /** A text that can be written as UTF-8, whatever a component has put into its exceptions. */
  private static String cut(String detail) {
    String cut = detail.substring(0, Math.min(detail.length(), VersionObservation.MAX_DETAIL));
    return new String(cut.getBytes(UTF_8), UTF_8);
  }
}
