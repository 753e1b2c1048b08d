package io.mycelium.distribution.bundle;

import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import io.mycelium.distribution.extension.Extension;
import io.mycelium.distribution.extension.HealthCheck;
import io.mycelium.distribution.trust.VerificationException;
import io.mycelium.distribution.trust.VerificationException.Reason;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The author's declaration of a release, without its content.
 *
 * @param component the name of the component
 * @param version the version of this release
 * @param mainClass the class that implements {@code io.mycelium.api.Component}
 * @param moduleName the Java module that holds the main class
 * @param api the versions of the component API that it runs on
 * @param platform {@value #ANY_PLATFORM}, or an operating system and a machine, as {@code
 *     linux-x86_64}
 * @param dependencies components that must be loaded first
 * @param provides services that it offers to other components
 * @param requires services that it needs from other components
 * @param retention how long its files stay on a node after the last use
 * @param memoryBytes the memory that one instance is expected to use; 0 for unspecified
 * @param operations the operations that tasks can ask for, each with a line of description, which
 *     may be empty
 * @param isolation the minimum isolation tier
 * @param restricted whether nodes give its bundle only to nodes that an operator has entitled
 * @param extras quotas, permissions, the inputs of operations, and the extension
 */
public record Declaration(
    ComponentId component,
    Version version,
    String mainClass,
    String moduleName,
    VersionRange api,
    String platform,
    List<Dependency> dependencies,
    List<Service> provides,
    List<Service> requires,
    Duration retention,
    long memoryBytes,
    Map<String, String> operations,
    Isolation isolation,
    boolean restricted,
    Extras extras) {
  /** The platform of a component that runs everywhere. */
  public static final String ANY_PLATFORM = "any";

  /** The retention unless another one is given. */
  public static final Duration DEFAULT_RETENTION = Duration.ofHours(1);

  /** The longest retention. */
  public static final Duration MAX_RETENTION = Duration.ofDays(3650);

  private static final Pattern PLATFORM = Pattern.compile("[a-z0-9]+(?:[-_][a-z0-9]+)*");

  /** Refuses names, counts and numbers that the format does not allow. */
  public Declaration {
    Names.check("main class", mainClass);
    Names.check("module", moduleName);
    if (platform.length() > BundleLimits.MAX_NAME_LENGTH || !PLATFORM.matcher(platform).matches()) {
      throw malformed("platform '" + Names.shorten(platform) + "' is not like 'linux-x86_64'");
    }
    if (retention.isNegative()
        || retention.compareTo(MAX_RETENTION) > 0
        || !retention.equals(retention.truncatedTo(ChronoUnit.SECONDS))) {
      throw malformed(
          "retention %s is not a whole number of seconds from 0 to %s"
              .formatted(retention, MAX_RETENTION));
    }
    if (memoryBytes < 0) {
      throw malformed("memory of %d bytes is negative".formatted(memoryBytes));
    }
    Names.checkCount("dependencies", dependencies.size(), BundleLimits.MAX_LINKS);
    Names.checkCount("services provided", provides.size(), BundleLimits.MAX_LINKS);
    Names.checkCount("services required", requires.size(), BundleLimits.MAX_LINKS);
    Names.checkCount("operations", operations.size(), BundleLimits.MAX_OPERATIONS);
    operations.forEach(Declaration::checkOperation);
    for (String operation : extras.inputs().keySet()) {
      if (!operations.containsKey(operation)) {
        throw malformed(
            "there are inputs for '%s', which is not an operation"
                .formatted(Names.shorten(operation)));
      }
    }
    dependencies = List.copyOf(dependencies);
    provides = List.copyOf(provides);
    requires = List.copyOf(requires);
    operations = Collections.unmodifiableMap(new TreeMap<>(operations));
  }

  /** A declaration that asks for no isolation beyond a layer, of a bundle for all nodes. */
  public Declaration(
      ComponentId component,
      Version version,
      String mainClass,
      String moduleName,
      VersionRange api,
      String platform,
      List<Dependency> dependencies,
      List<Service> provides,
      List<Service> requires,
      Duration retention,
      long memoryBytes,
      Map<String, String> operations) {
    this(
        component,
        version,
        mainClass,
        moduleName,
        api,
        platform,
        dependencies,
        provides,
        requires,
        retention,
        memoryBytes,
        operations,
        Isolation.LAYER,
        false,
        Extras.NONE);
  }

  /** Returns the name, if an operation may have it and this description. */
  public static String checkOperation(String name, String description) {
    Names.check("operation", name);
    Names.checkLine("description of operation " + name, description);
    return name;
  }

  /** A declaration with only the required fields. */
  public static Declaration of(
      ComponentId component, Version version, String mainClass, String moduleName) {
    return new Declaration(
        component,
        version,
        mainClass,
        moduleName,
        VersionRange.ANY,
        ANY_PLATFORM,
        List.of(),
        List.of(),
        List.of(),
        DEFAULT_RETENTION,
        0,
        Map.of());
  }

  /** The same with another version. */
  public Declaration withVersion(Version other) {
    return new Declaration(
        component,
        other,
        mainClass,
        moduleName,
        api,
        platform,
        dependencies,
        provides,
        requires,
        retention,
        memoryBytes,
        operations,
        isolation,
        restricted,
        extras);
  }

  /** The same with another retention. */
  public Declaration withRetention(Duration other) {
    return new Declaration(
        component,
        version,
        mainClass,
        moduleName,
        api,
        platform,
        dependencies,
        provides,
        requires,
        other,
        memoryBytes,
        operations,
        isolation,
        restricted,
        extras);
  }

  /** The same with another isolation. */
  public Declaration withIsolation(Isolation other) {
    return new Declaration(
        component,
        version,
        mainClass,
        moduleName,
        api,
        platform,
        dependencies,
        provides,
        requires,
        retention,
        memoryBytes,
        operations,
        other,
        restricted,
        extras);
  }

  /** The same with other dependencies. */
  public Declaration withDependencies(List<Dependency> other) {
    return new Declaration(
        component,
        version,
        mainClass,
        moduleName,
        api,
        platform,
        other,
        provides,
        requires,
        retention,
        memoryBytes,
        operations,
        isolation,
        restricted,
        extras);
  }

  /** The same with other extras. */
  public Declaration withExtras(Extras other) {
    return new Declaration(
        component,
        version,
        mainClass,
        moduleName,
        api,
        platform,
        dependencies,
        provides,
        requires,
        retention,
        memoryBytes,
        operations,
        isolation,
        restricted,
        other);
  }

  /** Whether its extension asks for links to input files. One that can't be read here does not. */
  public boolean linksInputs() {
    try {
      return !extras.extension().isEmpty()
          && Extension.parse(component, extras.extension()).linkInputs();
    } catch (IllegalArgumentException e) {
      return false;
    }
  }

  /** The health checks by operation. An extension that can't be read here has none. */
  public Map<String, HealthCheck> healthChecks() {
    Program program = extras.program();
    if (program != null) {
      Map<String, HealthCheck> checks = new TreeMap<>();
      program
          .operations()
          .forEach((name, operation) -> checks.compute(name, (_, _) -> operation.health()));
      return checks;
    }
    try {
      return extras.extension().isEmpty()
          ? Map.of()
          : Extension.parse(component, extras.extension()).health();
    } catch (IllegalArgumentException unreadable) {
      return Map.of();
    }
  }

  /**
   * The same with an extension, which is checked against the operations.
   *
   * @throws IllegalArgumentException with the field that is wrong
   */
  public Declaration withExtension(String json) {
    String compact = Extension.compact(json);
    for (String operation : Extension.parse(component, compact).operations()) {
      if (!operations.containsKey(operation)) {
        throw new IllegalArgumentException(
            "'%s' is none of the declared operations %s"
                .formatted(Names.shorten(operation), operations.keySet()));
      }
    }
    return withExtras(
        new Extras(
            extras.dataBytes(),
            extras.scratchBytes(),
            extras.permissions(),
            extras.inputs(),
            compact,
            extras.program(),
            extras.unpacked()));
  }

  /** The declaration of a program, which has no class and no module. */
  public static Declaration ofProgram(
      ComponentId component,
      Version version,
      String platform,
      long memoryBytes,
      Map<String, String> descriptions,
      Program program) {
    Map<String, String> operations = new TreeMap<>();
    program
        .operations()
        .keySet()
        .forEach(name -> operations.put(name, descriptions.getOrDefault(name, "")));
    return new Declaration(
        component,
        version,
        Isolation.PROGRAM.text(),
        Isolation.PROGRAM.text(),
        VersionRange.ANY,
        platform,
        List.of(),
        List.of(),
        List.of(),
        DEFAULT_RETENTION,
        memoryBytes,
        operations,
        Isolation.PROGRAM,
        false,
        new Extras(
            0,
            0,
            program.runsCommands() ? List.of(Extras.RUN_COMMANDS) : List.of(),
            Map.of(),
            "",
            program,
            null));
  }

  /** The same program with other variables. */
  public Declaration withEnv(Map<String, String> env) {
    return withExtras(extras.withEnv(env));
  }

  /** The declaration of an image for this program. */
  public Declaration ofImage(Image image, Version first, Unpacked size, Dependency unpacker) {
    Program none =
        new Program(
            Map.of(),
            Map.of(),
            false,
            Set.of(),
            Map.of(),
            false,
            new SandboxSpec("", Map.of(), List.of(), List.of(), image));
    Declaration plain =
        ofProgram(image.componentFor(component), first, platform, 0, Map.of(), none);
    return plain
        .withExtras(plain.extras.withUnpacked(size))
        .withRetention(retention)
        .withDependencies(List.of(unpacker));
  }

  /** Whether a node of this platform can run the bundle. */
  public boolean runsOn(String node) {
    return platform.equals(ANY_PLATFORM) || Platform.canonical(platform).equals(node);
  }

  /**
   * Tells this bundle from the others of its version, in file names and routes: the version, and
   * for a program of one platform also that platform, as in {@code 1.0.0-linux-x86-64}.
   */
  public Version bundleVersion() {
    if (!isOneOfSeveral()) {
      return version;
    }
    String name = Platform.canonical(platform).replace('_', '-');
    return Version.parse(version + (version.isRelease() ? "-" : ".") + name);
  }

  /**
   * The version under which a node of this platform holds the bundle. It holds those of other
   * platforms only as copies, apart from its own.
   */
  public Version versionOn(String node) {
    return runsOn(node) ? version : bundleVersion();
  }

  /** Why this bundle can't be added to the version that has the other one; empty if it can. */
  public Optional<String> conflictWith(Declaration other) {
    if (!isOneOfSeveral() || !other.isOneOfSeveral()) {
      return Optional.of("only programs that each name a platform can share a version");
    }
    if (runsOn(Platform.canonical(other.platform))) {
      return Optional.of("the version has a bundle for " + platform);
    }
    if (!dependencies.equals(other.dependencies)) {
      return Optional.of("all bundles of a version need the same version of their image");
    }
    return restricted == other.restricted && operations.keySet().equals(other.operations.keySet())
        ? Optional.empty()
        : Optional.of(
            "all bundles of a version need the same operations, here %s, and the same restriction"
                .formatted(other.operations.keySet()));
  }

  private boolean isOneOfSeveral() {
    return isolation == Isolation.PROGRAM && !platform.equals(ANY_PLATFORM);
  }

  /** A copy that is restricted to entitled nodes. */
  public Declaration asRestricted() {
    return new Declaration(
        component,
        version,
        mainClass,
        moduleName,
        api,
        platform,
        dependencies,
        provides,
        requires,
        retention,
        memoryBytes,
        operations,
        isolation,
        true,
        extras);
  }

  private static VerificationException malformed(String message) {
    return new VerificationException(Reason.MALFORMED_MANIFEST, message);
  }
}
