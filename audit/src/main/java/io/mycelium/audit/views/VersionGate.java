package io.mycelium.audit.views;

import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import io.mycelium.distribution.bundle.ComponentSignatureVerifier;
import io.mycelium.distribution.bundle.Manifest;
import io.mycelium.distribution.release.ReleaseStatement;
import io.mycelium.distribution.release.SignedStatement;
import io.mycelium.distribution.trust.VerificationException;
import io.mycelium.fleet.api.NodeNames;
import io.mycelium.fleet.api.Outcome;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.operator.ProgramVersion;
import io.mycelium.persistence.JournalUnavailableException;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Refuses a command that would write data which some node can't read, until every node that is not
 * removed runs a version that can. Nodes that are down count, because they may return.
 *
 * <p>A node records its version in its start name, a string that older versions store without
 * parsing it. A node that is downgraded to such a version therefore has no recorded version.
 */
public final class VersionGate {
  /** The version of the nodes that record none. */
  public static final Version FIRST = Version.parse("0.1.0");

  /** The first version that reads a manifest with an extension or a program. */
  private static final Version EXTENSIONS = Version.parse("0.2.0");

  /**
   * The first version that reads a manifest of version 3, of a program that needs the sandbox, or
   * of a component that runs steps.
   */
  private static final Version ARCHIVES = Version.parse("0.3.0");

  /**
   * The first version that reads a release log of any size, its summaries, and publications that
   * replace a version.
   */
  public static final Version LONG_LOGS = Version.parse("0.3.0");

  /** For each version of the component API, the first version of the program that has it. */
  static final Map<Version, Version> APIS =
      Map.of(
          Version.parse("0.1.0"),
          FIRST,
          Version.parse("0.1.1"),
          Version.parse("0.2.0"),
          Version.parse("0.1.2"),
          ARCHIVES);

  private final Supplier<List<Resource>> nodes;
  private final Supplier<NodeNames> names;
  private final Map<Version, Version> apis;
  private final Consumer<Version> used;

  /**
   * Creates the gate of one fleet.
   *
   * @param nodes supplies the nodes as {@code get nodes} lists them; may block
   * @param names supplies the names of nodes that have none in that list
   */
  public VersionGate(Supplier<List<Resource>> nodes, Supplier<NodeNames> names) {
    this(nodes, names, APIS, _ -> {});
  }

  VersionGate(
      Supplier<List<Resource>> nodes,
      Supplier<NodeNames> names,
      Map<Version, Version> apis,
      Consumer<Version> used) {
    this.nodes = nodes;
    this.names = names;
    this.apis = apis;
    this.used = used;
  }

  /** A gate that has the version of each feature recorded before it lets the feature pass. */
  public VersionGate recording(Consumer<Version> recorder) {
    return new VersionGate(nodes, names, apis, recorder);
  }

  /** The start name of a node process: this program's version and the process's unique id. */
  public static String startName(UUID process) {
    return ProgramVersion.CURRENT + " " + process;
  }

  /** The version in a start name; empty if that program recorded none. */
  public static Optional<String> versionOf(String startName) {
    int space = startName.indexOf(' ');
    return space < 0 ? Optional.empty() : Optional.of(startName.substring(0, space));
  }

  /**
   * The refusal of a feature that not every node supports yet; empty if all do. Blocks.
   *
   * @param what the subject of the refusal, such as {@code "a snapshot of a volume"}
   * @param since the first version of the program that reads it
   */
  public Optional<Outcome.Refused> refusal(String what, Version since) {
    // No node is older, and a fleet that can't list its nodes must still be able to remove one.
    return since.compareTo(FIRST) <= 0
        ? Optional.empty()
        : decide(what, since, nodes.get(), names.get()).or(() -> recordUse(since));
  }

  private Optional<Outcome.Refused> recordUse(Version since) {
    try {
      used.accept(since);
      return Optional.empty();
    } catch (JournalUnavailableException e) {
      return Optional.of(
          new Outcome.Refused(Outcome.Reason.UNAVAILABLE, e.getMessage() + "; try again"));
    }
  }

  /** The refusal of a release statement. A malformed one is left for the release log to refuse. */
  public Optional<Outcome.Refused> refusal(byte[] statement) {
    Version since;
    try {
      since = since(new SignedStatement(statement).claim());
    } catch (VerificationException | IllegalArgumentException e) {
      return Optional.empty();
    }
    return refusal("this release statement", since);
  }

  private Version since(ReleaseStatement statement) {
    return switch (statement) {
      case ReleaseStatement.Publish publish ->
          publish.replaces() == null
              ? since(ComponentSignatureVerifier.claim(publish.envelope()))
              : LONG_LOGS;
      case ReleaseStatement.Summary _ -> LONG_LOGS;
      case ReleaseStatement.Delegate _,
          ReleaseStatement.Rotate _,
          ReleaseStatement.Bound _,
          ReleaseStatement.Yank _,
          ReleaseStatement.Revoke _,
          ReleaseStatement.RevokeKey _,
          ReleaseStatement.RevokeNode _,
          ReleaseStatement.AppointWitnesses _ ->
          FIRST;
    };
  }

  private Version since(Manifest manifest) {
    boolean plain =
        manifest.declaration().extras().extension().isEmpty() && manifest.program().isEmpty();
    Version form =
        switch (manifest.layout().cutting()) {
          case ACROSS_ENTRIES, AT_LARGE_ENTRIES -> plain ? FIRST : EXTENSIONS;
          case EACH_ENTRY -> ARCHIVES;
        };
    return Collections.max(
        List.of(
            form,
            manifest.needsSandbox() || manifest.runsSteps() ? ARCHIVES : FIRST,
            since(manifest.api())));
  }

  /** The first program version with this API. An unknown API passes, as no upgrade would help. */
  private Version since(VersionRange api) {
    return apis.entrySet().stream()
        .filter(each -> api.contains(each.getKey()))
        .map(Map.Entry::getValue)
        .min(Comparator.naturalOrder())
        .orElse(FIRST);
  }

  private static Optional<Outcome.Refused> decide(
      String what, Version since, List<Resource> nodes, NodeNames names) {
    String needs = "%s needs version %s on every node, but ".formatted(what, since);
    if (nodes.isEmpty() || nodes.stream().anyMatch(is -> is.text("known-from").equals("gossip"))) {
      return Optional.of(
          new Outcome.Refused(
              Outcome.Reason.UNAVAILABLE, needs + "the fleet can't list its nodes; try again"));
    }
    return older(since, nodes, names)
        .map(older -> new Outcome.Refused(Outcome.Reason.CONFLICT, needs + older));
  }

  /** Names the nodes below a version, and the remedy; empty if there is none. */
  public static Optional<String> older(Version since, List<Resource> nodes, NodeNames names) {
    List<String> older =
        nodes.stream()
            .filter(node -> !node.text("removed").equals("true"))
            .filter(node -> version(node).orElse(FIRST).compareTo(since) < 0)
            .map(node -> described(node, names))
            .sorted()
            .toList();
    return older.isEmpty()
        ? Optional.empty()
        : Optional.of(
            String.join(", ", older)
                + "; start each with %s or later. If one is gone for good, run 'mycelium node remove NODE'"
                    .formatted(since));
  }

  private static Optional<Version> version(Resource node) {
    try {
      return Optional.of(Version.parse(node.text("version")));
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  private static String described(Resource node, NodeNames names) {
    String name = node.text("name");
    return "%s (%s) %s"
        .formatted(
            name.isEmpty() ? names.nameOfId().getOrDefault(node.name(), node.name()) : name,
            node.text("state"),
            version(node).map(known -> "has " + known).orElse("counts as " + FIRST));
  }
}
