package io.mycelium.node.gateway;

import io.mycelium.actors.agent.view.SporeFleetViews;
import io.mycelium.actors.spore.CardCapacity;
import io.mycelium.actors.spore.CardFacts;
import io.mycelium.actors.spore.NodeCard;
import io.mycelium.actors.spore.SporeBoard;
import io.mycelium.actors.witness.WitnessSet;
import io.mycelium.api.NodeId;
import io.mycelium.audit.setting.SettingLog;
import io.mycelium.machine.identity.FleetMember;
import io.mycelium.node.link.Frame;
import io.mycelium.node.link.LinkCodec;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Tells the workers of a gateway about the members and the live settings. Thread-safe. */
public final class FleetFeed {
  /** A witness's card counts for three minutes. */
  private static final Duration REFRESH_EVERY = Duration.ofMinutes(1);

  private final SporeBoard spores;
  private final Supplier<SporeFleetViews.Reach> reach;
  private final Supplier<List<FleetMember>> roster;
  private final Supplier<SettingLog.Revision> settings;
  private final LongSupplier nanos;
  private @Nullable Gist sent;
  private long sentNanos;
  private long sentRevision;

  /** The part of a view whose changes are sent at once; it omits the members' capacities. */
  private record Gist(
      Map<NodeId, CardFacts> facts,
      Set<NodeId> reachable,
      WitnessSet witnesses,
      List<FleetMember> members) {}

  /** A feed from this member's own knowledge. */
  public FleetFeed(
      SporeBoard spores,
      Supplier<SporeFleetViews.Reach> reach,
      Supplier<List<FleetMember>> roster,
      Supplier<SettingLog.Revision> settings,
      LongSupplier nanos) {
    this.spores = spores;
    this.reach = reach;
    this.roster = roster;
    this.settings = settings;
    this.nanos = nanos;
  }

  /** Sends the whole state to a new session. */
  synchronized void greet(WorkerSession session) {
    List<NodeCard> cards = cards();
    session.send(view(cards, gist(cards), true));
    session.send(frameOf(settings.get()));
  }

  /** Sends the changes to all sessions. */
  synchronized void publish(Collection<WorkerSession> sessions) {
    List<NodeCard> cards = cards();
    Gist gist = gist(cards);
    long now = nanos.getAsLong();
    if (!gist.equals(sent) || now - sentNanos >= REFRESH_EVERY.toNanos()) {
      sendTo(sessions, view(cards, gist, sent == null || !sent.members().equals(gist.members())));
      sent = gist;
      sentNanos = now;
    }
    SettingLog.Revision revision = settings.get();
    if (revision.number() != sentRevision) {
      sentRevision = revision.number();
      sendTo(sessions, frameOf(revision));
    }
  }

  private static void sendTo(Collection<WorkerSession> sessions, Frame frame) {
    byte[] bytes = LinkCodec.write(frame);
    sessions.forEach(session -> session.send(bytes));
  }

  private List<NodeCard> cards() {
    Set<NodeId> members = reach.get().members();
    return spores.current().cards().values().stream()
        .filter(card -> members.contains(card.node()))
        .toList();
  }

  private Gist gist(List<NodeCard> cards) {
    return new Gist(
        cards.stream()
            .collect(
                Collectors.toMap(
                    NodeCard::node, card -> card.facts().withCapacity(CardCapacity.NONE))),
        reach.get().reachable(),
        spores.witnesses(),
        roster.get());
  }

  private static Frame view(List<NodeCard> cards, Gist gist, boolean withRoster) {
    return new Frame.View(
        cards.stream().map(NodeCard::signed).toList(),
        gist.reachable(),
        gist.witnesses(),
        withRoster ? gist.members() : List.of());
  }

  private static Frame frameOf(SettingLog.Revision revision) {
    return new Frame.Settings(
        revision.number(),
        revision.values().entrySet().stream()
            .map(each -> new Frame.Setting(each.getKey(), each.getValue()))
            .toList());
  }
}
