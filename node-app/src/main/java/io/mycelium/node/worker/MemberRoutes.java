package io.mycelium.node.worker;

import io.mycelium.machine.egress.Egress;
import io.mycelium.machine.egress.RouteRace;
import io.mycelium.machine.identity.FleetMember;
import java.io.IOException;
import java.net.URI;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Connects a worker to the data plane of a member, on that port or on the API's, and remembers the
 * route on which the member has answered. Thread-safe.
 */
final class MemberRoutes {
  /** A middlebox may accept connections that lead nowhere. */
  private static final int MAX_UNANSWERED = 2;

  private final Egress egress;
  private final Map<String, History> histories = new ConcurrentHashMap<>();

  /**
   * The links to one member.
   *
   * @param good the route of the last that was answered
   * @param last the route of the last that was connected
   * @param unanswered how many in a row were connected, and not answered
   */
  record History(Egress.@Nullable Route good, Egress.@Nullable Route last, int unanswered) {
    static final History NONE = new History(null, null, 0);

    History connected(Egress.Route route) {
      return new History(good, route, unanswered + 1);
    }

    History answered() {
      return new History(last, last, 0);
    }

    /** The same routes, with the most promising one first. */
    List<Egress.Route> order(List<Egress.Route> routes) {
      List<Egress.Route> ordered = new ArrayList<>(routes);
      int first = unanswered >= MAX_UNANSWERED ? ordered.indexOf(last) + 1 : ordered.indexOf(good);
      Collections.rotate(ordered, -Math.max(0, first));
      return ordered;
    }
  }

  MemberRoutes(Egress egress) {
    this.egress = egress;
  }

  /** Connects for a link, whose answer is to be reported to {@link #answered}. Blocks. */
  SocketChannel openLink(FleetMember member) throws IOException {
    RouteRace.Winner<SocketChannel> winner = race(member);
    histories.put(member.id(), history(member).connected(winner.route()));
    return winner.connection();
  }

  /** The member has answered on the last link. */
  void answered(FleetMember member) {
    histories.put(member.id(), history(member).answered());
  }

  /** Connects for anything else. Blocks. */
  SocketChannel open(FleetMember member) throws IOException {
    return race(member).connection();
  }

  private RouteRace.Winner<SocketChannel> race(FleetMember member) throws IOException {
    List<URI> ports =
        Stream.of("https://" + member.gateway(), member.api())
            .filter(address -> !address.isEmpty())
            .distinct()
            .map(URI::create)
            .toList();
    return RouteRace.run(
        history(member).order(egress.routes(ports)), Egress.CONNECT_LIMIT, egress::open);
  }

  private History history(FleetMember member) {
    return histories.getOrDefault(member.id(), History.NONE);
  }
}
