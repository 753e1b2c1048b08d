package io.mycelium.audit.views;

import io.mycelium.actors.event.Feature;
import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import io.mycelium.distribution.bundle.ComponentSignatureVerifier;
import io.mycelium.distribution.bundle.Extras;
import io.mycelium.distribution.bundle.Manifest;
import io.mycelium.distribution.release.ReleaseStatement;
import io.mycelium.distribution.release.SignedStatement;
import io.mycelium.distribution.trust.VerificationException;
import io.mycelium.fleet.api.NodeNames;
import io.mycelium.fleet.api.Outcome;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.api.UnavailableException;
import io.mycelium.fleet.operator.ProgramVersion;
import io.mycelium.persistence.JournalUnavailableException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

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

  /** The newest component API that the previous minor version has. */
  static final Version PREVIOUS_API = Version.parse("0.1.3");

  /** The feature that each later version of the component API is. */
  static final Map<Version, Feature> APIS =
      Map.of(Version.parse("0.1.4"), Feature.COMPONENT_API_0_1_4);

  private static final Comparator<Feature> OLDEST_FIRST = Comparator.comparing(Feature::since);

  private final Supplier<List<Resource>> nodes;
  private final Supplier<NodeNames> names;
  private final Consumer<Version> used;

  /** The features of one version share an answer. */
  private final Map<Version, GateAnswer> answers = new ConcurrentHashMap<>();

  /**
   * Creates the gate of one fleet.
   *
   * @param nodes supplies the nodes as {@code get nodes} lists them; may block
   * @param names supplies the names of nodes that have none in that list
   */
  public VersionGate(Supplier<List<Resource>> nodes, Supplier<NodeNames> names) {
    this(nodes, names, _ -> {});
  }

  private VersionGate(
      Supplier<List<Resource>> nodes, Supplier<NodeNames> names, Consumer<Version> used) {
    this.nodes = nodes;
    this.names = names;
    this.used = used;
  }

  /** A gate that has the version of each feature recorded before it lets the feature pass. */
  public VersionGate recording(Consumer<Version> recorder) {
    return new VersionGate(nodes, names, recorder);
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

  /** The refusal of a feature that not every node has yet; empty if all do. Blocks. */
  public Optional<Outcome.Refused> refusal(Feature feature) {
    return refusal(feature.subject(), feature);
  }

  /** The same with a more exact subject, such as {@code "a task with the option at"}. */
  public Optional<Outcome.Refused> refusal(String subject, Feature feature) {
    return answer(feature)
        .refusal()
        .map(
            why ->
                new Outcome.Refused(
                    why.reason(),
                    "%s needs version %s on every node, but %s"
                        .formatted(subject, feature.since(), why.message())));
  }

  /** Throws the refusal of a feature, if there is one. Blocks. */
  public void require(Feature feature) {
    refusal(feature).ifPresent(Outcome::orThrow);
  }

  /**
   * Whether every node has a feature, for work that can do without it. It never guesses: until the
   * gate is known to be open, it blocks, and throws if the nodes can't be listed. After that it
   * answers at once, also during an outage, and checks again in the background once a minute.
   */
  public boolean allows(Feature feature) {
    if (answer(feature).isOpen(Thread::startVirtualThread)) {
      return true;
    }
    Optional<Outcome.Refused> refusal = refusal(feature);
    refusal.filter(why -> why.reason() == Outcome.Reason.UNAVAILABLE).ifPresent(Outcome::orThrow);
    return refusal.isEmpty();
  }

  private GateAnswer answer(Feature feature) {
    return answers.computeIfAbsent(
        feature.since(), since -> new GateAnswer(() -> check(since), System::nanoTime));
  }

  private Optional<Outcome.Refused> check(Version since) {
    try {
      List<Resource> readers = nodes.get();
      if (readers.isEmpty()
          || readers.stream().anyMatch(node -> node.text("known-from").equals("gossip"))) {
        return unavailable("the fleet can't list its nodes");
      }
      Optional<String> older = older(since, readers, names.get());
      if (older.isEmpty()) {
        used.accept(since);
      }
      return older.map(why -> new Outcome.Refused(Outcome.Reason.CONFLICT, why));
    } catch (UnavailableException | JournalUnavailableException e) {
      return unavailable("the fleet can't check that: " + e.getMessage());
    }
  }

  private static Optional<Outcome.Refused> unavailable(String why) {
    return Optional.of(new Outcome.Refused(Outcome.Reason.UNAVAILABLE, why + "; try again"));
  }

  /** The refusal of a release statement. A malformed one is left for the release log to refuse. */
  public Optional<Outcome.Refused> refusal(byte[] statement) {
    Optional<Feature> feature;
    try {
      feature = featureOf(new SignedStatement(statement));
    } catch (VerificationException | IllegalArgumentException e) {
      return Optional.empty();
    }
    return feature.flatMap(needed -> refusal("this release statement", needed));
  }

  /** The newest feature that a statement uses; empty if the previous version reads it. */
  private static Optional<Feature> featureOf(SignedStatement statement) {
    return switch (statement.claim()) {
      case ReleaseStatement.Publish _ when statement.claimsFirstRoot() ->
          Optional.of(Feature.RELEASES_OF_THE_ROOT);
      case ReleaseStatement.Rotate rotate when rotate.endsFirstKey() ->
          Optional.of(Feature.RELEASES_OF_THE_ROOT);
      case ReleaseStatement.Publish publish ->
          featureOf(ComponentSignatureVerifier.claim(publish.envelope()));
      case ReleaseStatement.Summary _,
          ReleaseStatement.Delegate _,
          ReleaseStatement.Rotate _,
          ReleaseStatement.Bound _,
          ReleaseStatement.Yank _,
          ReleaseStatement.Revoke _,
          ReleaseStatement.RevokeKey _,
          ReleaseStatement.RevokeNode _,
          ReleaseStatement.AppointWitnesses _ ->
          Optional.empty();
    };
  }

  private static Optional<Feature> featureOf(Manifest manifest) {
    Stream<Feature> volumes =
        manifest.volumes().isEmpty() ? Stream.empty() : Stream.of(Feature.IMAGE_VOLUMES);
    Stream<Feature> commands =
        manifest.declaration().extras().permissions().contains(Extras.RUN_COMMANDS)
            ? Stream.of(Feature.UNSIGNED_COMMANDS)
            : Stream.empty();
    return Stream.of(volumes, commands, featureOf(manifest.api()).stream())
        .flatMap(features -> features)
        .max(OLDEST_FIRST);
  }

  /** The oldest API in the range. An unknown API passes, as no upgrade would help. */
  private static Optional<Feature> featureOf(VersionRange api) {
    if (api.contains(PREVIOUS_API)) {
      return Optional.empty();
    }
    return APIS.entrySet().stream()
        .filter(each -> api.contains(each.getKey()))
        .map(Map.Entry::getValue)
        .min(OLDEST_FIRST);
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
