package io.mycelium.fleet.api;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The kinds of resource that can be listed and described. Each declares the columns that a table
 * shows first, the filters of its list, and whether it is the work of one component.
 */
public enum ResourceKind {
  /** The nodes of the fleet. */
  NODES(
      "node kind state zone incarnation instances address",
      "state node component=components",
      Scope.FLEET),
  /** The components that have releases, with where they are loaded. */
  COMPONENTS("component latest releases instances", "component node=nodes", Scope.FLEET),
  /** The components on nodes. */
  INSTANCES(
      "instance version bundle slot generation leases leaked",
      "state=slot component node",
      Scope.FLEET),
  /** The releases, in the order of the release log. */
  RELEASES("release index publisher size state", "state component time", Scope.FLEET),
  /** The statements of the release log, with their times and signers. */
  STATEMENTS("statement time signers says", "time", Scope.FLEET),
  /** The tasks. */
  TASKS(
      "task kind state attempt node progress reason",
      "state component node time=submitted",
      Scope.WORK),
  /** The rules that keep a task running on each selected node. */
  RESIDENTS(
      "resident component on state running wanted reason",
      "state component node=nodes",
      Scope.WORK),
  /** The trusted keys, and what each may sign. */
  KEYS("key role signs", "", Scope.FLEET),
  /** The current and recent downloads; each node knows only its own. */
  SWARMS(
      "swarm state progress bytes-per-second efficiency from-peers from-sources duplicate-bytes"
          + " elapsed-ms",
      "state",
      Scope.FLEET),
  /** The newer versions of loaded components, with the decision on each. */
  UPDATES("update from to decision reason", "", Scope.FLEET),
  /** The jobs, each of which runs one task for each of its items. */
  JOBS(
      "job component state items succeeded failed running reason",
      "state component time=submitted",
      Scope.WORK),
  /** The rules that start a task or a job at the times of a cron line. */
  SCHEDULES(
      "schedule component cron time-zone state next last reason", "state component", Scope.WORK),
  /** The rules that keep healthy replicas behind one port. */
  SERVICES(
      "service component port hosts replicas state healthy version reason",
      "state component",
      Scope.WORK),
  /** The current failures, and those due within 30 days. */
  PROBLEMS("code subject since says remedy", "component time=since", Scope.FLEET);

  private final String columns;
  private final String filters;
  private final Scope scope;

  private enum Scope {
    FLEET,
    WORK
  }

  /** A filter is written as FILTER=FACT, or alone if it reads the fact of its own name. */
  ResourceKind(String columns, String filters, Scope scope) {
    this.columns = columns;
    this.filters = filters;
    this.scope = scope;
  }

  /** The keys of the facts that a table shows, the name first. */
  public List<String> columns() {
    return List.of(columns.split(" "));
  }

  /** The filters of its list (state, component, node, time), each with the fact that it reads. */
  public Map<String, String> filters() {
    return Arrays.stream(filters.split(" "))
        .filter(filter -> !filter.isEmpty())
        .map(filter -> List.of(filter.split("=")))
        .collect(Collectors.toMap(List::getFirst, List::getLast));
  }

  /** Whether each belongs to one component, and is closed to tokens that are limited to others. */
  public boolean isWork() {
    return scope == Scope.WORK;
  }

  /** The singular name, in messages and as the placeholder of a path. */
  public String singular() {
    return path().substring(0, path().length() - 1);
  }

  /** The plural name in paths and on the command line. */
  public String path() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** The kind of a plural or singular name. */
  public static Optional<ResourceKind> named(String name) {
    String plain = name.toLowerCase(Locale.ROOT);
    return Arrays.stream(values())
        .filter(kind -> kind.path().equals(plain) || kind.singular().equals(plain))
        .findFirst();
  }

  /** All plural names, for messages. */
  public static String names() {
    return Arrays.stream(values()).map(ResourceKind::path).collect(Collectors.joining(", "));
  }
}
