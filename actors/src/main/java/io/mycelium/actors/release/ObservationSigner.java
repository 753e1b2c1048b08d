package io.mycelium.actors.release;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.actors.event.Entities;
import io.mycelium.actors.spore.CardSigner;
import io.mycelium.actors.version.SightingCodec;
import io.mycelium.actors.version.VersionObservation;
import io.mycelium.api.Component;
import io.mycelium.api.ComponentId;
import io.mycelium.api.TaskId;
import io.mycelium.api.Version;
import io.mycelium.runtime.version.Evidence;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Signs this node's observations of versions and sends them to the {@link ReleaseActor}s. There is
 * one for each process, because it numbers the observations.
 */
public final class ObservationSigner {
  /** The most observations that wait for the incarnation; further ones are dropped. */
  static final int MAX_EARLY = 256;

  private final Self self;
  private final InstantSource clock;
  private final Entities entities;
  private final List<Told> early = new ArrayList<>();
  private long incarnation;
  private long counter;

  private record Told(Seen seen, long atEpochMs) {}

  /**
   * The identity of the signing node.
   *
   * @param fleet the fleet of the node
   * @param signer the node's key
   * @param certificate the key's certificate from the fleet's authority, X.509 in DER; a renewal
   *     changes it
   */
  public record Self(String fleet, CardSigner signer, Supplier<byte[]> certificate) {
    /** An identity whose certificate never changes. */
    public Self(String fleet, CardSigner signer, byte[] certificate) {
      this(fleet, signer, () -> certificate);
    }
  }

  /**
   * An observation on this node, before it is signed.
   *
   * @param component the observed component
   * @param version its version
   * @param beside the version that it ran with; null if it ran alone, or with several
   * @param passed whether it worked
   * @param task the task of the attempt; null for none
   * @param attempt the attempt's number; 0 for none
   * @param detail a human-readable explanation, which is cut if it is too long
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

  /** Creates the signer of this node, which signs nothing before it knows its incarnation. */
  public ObservationSigner(Self self, InstantSource clock, Entities entities) {
    this.self = self;
    this.clock = clock;
    this.entities = entities;
  }

  /**
   * Signs the waiting observations, and later ones at once. A crash of the previous process is
   * reported before the incarnation is known, and under a lower incarnation than the last one it
   * would count as a replay.
   *
   * @param started the node's current incarnation
   */
  public synchronized void begin(long started) {
    incarnation = started;
    early.forEach(this::send);
    early.clear();
  }

  /**
   * Signs and sends; delivery is at most once. The lock keeps observations in the order of their
   * numbers, since the entity takes a late one for a replay.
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
