package io.mycelium.distribution.extension;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.api.ComponentId;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The extensions of the first-party components, which the installation carries. They stand in for
 * releases that declare none, and give their commands a help without a fleet.
 */
public final class BundledExtensions {
  private static final ComponentId MACHINES = new ComponentId("vm-manager");
  private static final ComponentId VOLUMES = new ComponentId("storage-management");
  private static final ComponentId PIPELINES = new ComponentId("pipelines");
  private static final List<ComponentId> COMPONENTS =
      List.of(
          new ComponentId("advanced-consensus"),
          new ComponentId("network-services"),
          PIPELINES,
          VOLUMES,
          MACHINES);

  /** The verbs that were released before a verb was its component's name. */
  private static final Map<String, ComponentId> VERBS = Map.of("vm", MACHINES, "volume", VOLUMES);

  /** The stored kinds of tasks, each with the component that runs it. */
  private static final Map<String, ComponentId> KINDS =
      Map.of("host-virtual-machine", MACHINES, "manage-storage", VOLUMES);

  /** The names of their residents. */
  private static final Set<String> RESIDENTS = Set.of("consensus", "storage");

  private static final Map<ComponentId, Extension> READ = new ConcurrentHashMap<>();

  private BundledExtensions() {}

  /** All bundled extensions, by the name of the component. */
  public static List<Extension> all() {
    return COMPONENTS.stream().flatMap(component -> of(component).stream()).toList();
  }

  /** The bundled extension of one component. */
  public static Optional<Extension> of(ComponentId component) {
    return COMPONENTS.contains(component)
        ? Optional.of(READ.computeIfAbsent(component, BundledExtensions::read))
        : Optional.empty();
  }

  private static Extension read(ComponentId component) {
    String name = component + "/src/main/extension.json";
    try (InputStream in = BundledExtensions.class.getResourceAsStream(name)) {
      String json = new String(Objects.requireNonNull(in, name).readAllBytes(), UTF_8);
      return Extension.parse(component, Extension.compact(json));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The component whose commands have this verb, if that is not its name. */
  public static Optional<ComponentId> ownerOf(String verb) {
    return Optional.ofNullable(VERBS.get(verb));
  }

  /** The first-party component that has this verb or name. */
  public static Optional<ComponentId> namedBy(String verb) {
    return ownerOf(verb)
        .or(() -> COMPONENTS.stream().filter(is -> is.value().equals(verb)).findAny());
  }

  /** The operation that checks the input of another one without running it, if there is one. */
  public static Optional<String> checkOf(String component, String operation) {
    return Optional.of("check")
        .filter(_ -> PIPELINES.value().equals(component) && operation.equals("run"));
  }

  /** Whether an operation is one that {@link #checkOf} returns. */
  public static boolean isCheck(ComponentId component, String operation) {
    return checkOf(component.value(), "run").filter(operation::equals).isPresent();
  }

  /** Whether a component reads even JSON as YAML, and so needs tags to keep some numbers. */
  public static boolean readsYaml(String component) {
    return PIPELINES.value().equals(component);
  }

  /** Refuses an extension that takes another component's verb, tasks or rows. */
  static void checkPrivileges(Extension extension) {
    ComponentId component = extension.component();
    Extension.require(
        extension.verb().equals(component.value()) || component.equals(VERBS.get(extension.verb())),
        "the verb of its commands is the component's name; remove the field 'verb'");
    Extension.require(
        extension
            .runs()
            .allMatch(
                run ->
                    run.kind().equals(Extension.USUAL_KIND)
                        || component.equals(KINDS.get(run.kind()))),
        "its tasks have the kind %s; remove the field 'kind'".formatted(Extension.USUAL_KIND));
    Extension.require(
        component.equals(VOLUMES)
            || extension.tables().stream().noneMatch(is -> is.source() instanceof Table.Volumes),
        "a table has 'store' or 'tasks'; remove the field 'volumes'");
    // The step signs with the user's keys, for other components.
    Extension.require(
        component.equals(PIPELINES)
            || extension.actions().noneMatch(Step.Publish.class::isInstance),
        "a command reaches only its own component; remove the step 'publish'");
    for (Resident resident : extension.residents()) {
      Extension.require(
          COMPONENTS.contains(component) || !RESIDENTS.contains(resident.name()),
          "the resident '%s' belongs to a first-party component; choose another name"
              .formatted(resident.name()));
    }
    // A node must not run an untrusted regular expression.
    Extension.require(
        component.equals(MACHINES)
            || extension.taskSources().allMatch(is -> is.progress().isEmpty()),
        "a row has the fields of its task's status; remove the field 'progress'");
  }
}
