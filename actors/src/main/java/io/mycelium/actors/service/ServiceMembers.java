package io.mycelium.actors.service;

import io.mycelium.api.NodeId;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.pekko.actor.typed.ActorRef;

/** Sends a service's table to the members until they confirm it, and keeps their reports. */
final class ServiceMembers {
  /** A member with connections reports every second, so after this time a report was lost. */
  private static final Duration STALE_AFTER = Duration.ofSeconds(3);

  private record Heard(MemberReport report, Duration at) {}

  private final ServiceName name;
  private final Map<ActorRef<ServiceRouting>, Heard> heard = new LinkedHashMap<>();
  private Set<ActorRef<ServiceRouting>> members = Set.of();

  ServiceMembers(ServiceName name) {
    this.name = name;
  }

  Map<NodeId, MemberReport> reports() {
    Map<NodeId, MemberReport> reports = new TreeMap<>();
    heard.values().forEach(each -> reports.put(each.report().member(), each.report()));
    return reports;
  }

  void listed(List<ActorRef<ServiceRouting>> reachable) {
    members = new TreeSet<>(reachable);
    heard.keySet().retainAll(members);
  }

  void reported(ServiceState state, ServiceCommand.Report from, Duration now) {
    // An actor that is not listed yet is asked again when it is.
    if (members.contains(from.replyTo())) {
      heard.put(from.replyTo(), new Heard(from.report(), now));
    }
    long serial = from.report().serial();
    if (serial > 0 && serial < state.counters().serial()) {
      from.replyTo().tell(table(state));
    }
  }

  /** Sends the table to each member that may lack it, or whose report is overdue. */
  void push(ServiceState state, Duration now) {
    if (state.rule() == null) {
      return;
    }
    ServiceRouting.Table table = table(state);
    for (ActorRef<ServiceRouting> member : members) {
      Heard last = heard.get(member);
      if (last == null || last.report().serial() < table.serial() || isOverdue(last, now)) {
        member.tell(table);
      }
    }
  }

  private static boolean isOverdue(Heard last, Duration now) {
    return (last.report().connections() > 0 || !last.report().inUse().isEmpty())
        && now.minus(last.at()).compareTo(STALE_AFTER) > 0;
  }

  private ServiceRouting.Table table(ServiceState state) {
    ServiceRule rule = state.rule();
    return new ServiceRouting.Table(
        name.value(),
        state.counters().serial(),
        rule == null || state.removing() ? 0 : rule.port(),
        state.in(Replica.Stage.HEALTHY).stream()
            .map(
                each ->
                    new ServiceRouting.Endpoint(
                        each.task(),
                        each.node(),
                        each.zone(),
                        each.port(),
                        each.revision().version()))
            .toList(),
        rule == null || state.removing() ? List.of() : rule.hosts());
  }
}
