package io.mycelium.kit;

import io.mycelium.distribution.TextFile;
import io.mycelium.distribution.bundle.Declaration;
import io.mycelium.distribution.bundle.Extras;
import io.mycelium.distribution.bundle.Manifest;
import io.mycelium.distribution.bundle.PreparedBundle;
import io.mycelium.distribution.ignore.PreparedFolder;
import io.mycelium.distribution.source.ReleaseTarget;
import io.mycelium.distribution.source.SourceException;
import io.mycelium.distribution.trust.KeyFiles;
import io.mycelium.distribution.trust.KeyId;
import io.mycelium.distribution.trust.SigningKey;
import io.mycelium.distribution.trust.VerificationException;
import io.mycelium.kit.ComponentDescription.Links;
import io.mycelium.runtime.pins.PinReport;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.maven.artifact.Artifact;
import org.apache.maven.model.Dependency;
import org.apache.maven.plugin.AbstractMojo;
import org.apache.maven.plugin.MojoExecutionException;
import org.apache.maven.plugin.MojoFailureException;
import org.apache.maven.plugins.annotations.LifecyclePhase;
import org.apache.maven.plugins.annotations.Mojo;
import org.apache.maven.plugins.annotations.Parameter;
import org.apache.maven.plugins.annotations.ResolutionScope;
import org.apache.maven.project.MavenProject;
import org.jspecify.annotations.Nullable;

/**
 * Prepares a bundle of this module and of the jars that it needs at run time, and signs it if a key
 * is given.
 */
@Mojo(
    name = "bundle",
    defaultPhase = LifecyclePhase.PACKAGE,
    requiresDependencyResolution = ResolutionScope.RUNTIME,
    threadSafe = true)
public final class BundleMojo extends AbstractMojo {
  /** Not {@code mycelium.version}, which a POM may well use for the version of this plugin. */
  static final String VERSION_PROPERTY = "mycelium.bundle.version";

  private static final String API_GROUP = "io.mycelium";
  private static final String API_ARTIFACT = "component-api";
  private static final Set<String> RUNTIME_SCOPES =
      Set.of(Artifact.SCOPE_COMPILE, Artifact.SCOPE_RUNTIME);

  private final UnaryOperator<@Nullable String> environment;

  /** The module that is built. */
  @SuppressWarnings("NullAway.Init")
  @Parameter(defaultValue = "${project}", readonly = true, required = true)
  MavenProject project;

  /** The directory that receives the folder {@code bundle} and the signed file. */
  @SuppressWarnings("NullAway.Init")
  @Parameter(defaultValue = "${project.build.directory}", readonly = true, required = true)
  File buildDirectory;

  /** The name of the component. */
  @Parameter(defaultValue = "${project.artifactId}", required = true)
  String component = "";

  /** The version of the release, which is mapped to a semantic version. */
  @Parameter(defaultValue = "${project.version}", required = true)
  String version = "";

  /** Replaces the version of the release, even one that the POM configures. */
  @Parameter(property = VERSION_PROPERTY)
  String versionOverride = "";

  /** The class that implements {@code io.mycelium.api.Component}; must be given. */
  @Parameter String mainClass = "";

  /** The module of the main class. Optional; if given, it must match the jar's module name. */
  @Parameter String moduleName = "";

  /**
   * The range of component API versions that the component runs on. The default is the versions
   * compatible with the one that this module is compiled against.
   */
  @Parameter String api = "";

  /** The platform that the component runs on: {@code any}, or such as {@code linux-x86_64}. */
  @Parameter(defaultValue = "any")
  String platform = "any";

  /** Components that must be loaded first, each with a range: {@code <acme.base>^1.0.0}. */
  @Parameter Properties dependencies = new Properties();

  /** Services that the component offers, each with its version: {@code <acme.Greeter>1.0.0}. */
  @Parameter Properties provides = new Properties();

  /** Services that the component needs, each with a range: {@code <acme.Clock>*}. */
  @Parameter Properties requires = new Properties();

  /** How long a node keeps the bundle after its last use: {@code 30s}, {@code 15m}, {@code 2h}. */
  @Parameter(defaultValue = "1h")
  String retention = "1h";

  /** The memory that one instance is expected to use: {@code 64 MiB}; 0 for unspecified. */
  @Parameter(defaultValue = "0")
  String memory = "0";

  /** The minimum isolation tier: {@code layer} or {@code process}. */
  @Parameter(defaultValue = "layer")
  String isolation = "layer";

  /** Whether nodes give the bundle only to nodes that an operator has entitled. */
  @Parameter(defaultValue = "false")
  boolean restricted;

  /** The operations that tasks can ask for, each with one line of description. */
  @Parameter Properties operations = new Properties();

  /** The inputs of operations: {@code <greet>name:text times?:number}. */
  @Parameter Properties inputs = new Properties();

  /** The file with the component's commands, tables and residents. It need not exist. */
  @Parameter(defaultValue = "${project.basedir}/src/main/extension.json", readonly = true)
  @Nullable File extension;

  /** The quota of the data directory: {@code 20 GiB}; 0 for the node's default. */
  @Parameter(defaultValue = "0")
  String dataQuota = "0";

  /** The quota of the scratch directory, in the format of {@code dataQuota}. */
  @Parameter(defaultValue = "0")
  String scratchQuota = "0";

  /**
   * The component's permissions: {@code submit-tasks}, {@code read-audit}, {@code manage-updates},
   * {@code kubernetes}, {@code run-steps}.
   */
  @Parameter List<String> permissions = new ArrayList<>();

  /**
   * Harmless findings of the lint for calls that prevent unloading. Each {@code <acceptedPin>} has
   * a {@code <rule>}, a class or package {@code <where>} and a {@code <reason>}.
   */
  @Parameter List<AcceptedPin> acceptedPins = new ArrayList<>();

  /**
   * The publisher's private key. Without it the bundle is prepared and not signed. The passphrase
   * of an encrypted key is read from the environment variable {@code MYCELIUM_PASSPHRASE}.
   */
  @Parameter(property = "mycelium.key")
  @Nullable File key;

  /**
   * A folder, or a registry such as {@code oci://registry.example/acme}, that gets the signed
   * bundle and its release log. It needs {@code key}.
   */
  @Parameter(property = "mycelium.to")
  @Nullable String to;

  /** The registry's login: a file with {@code USER:PASSWORD}, or a Docker {@code config.json}. */
  @Parameter(property = "mycelium.login")
  @Nullable File login;

  /** A PEM file with authorities of the registry, besides the system's. */
  @Parameter(property = "mycelium.ca")
  @Nullable File ca;

  /** For Maven. */
  public BundleMojo() {
    this(System::getenv);
  }

  BundleMojo(UnaryOperator<@Nullable String> environment) {
    this.environment = environment;
  }

  @Override
  public void execute() throws MojoExecutionException, MojoFailureException {
    if (to != null && key == null) {
      throw new MojoFailureException(
          "mycelium.to needs a signing key: add -Dmycelium.key=FILE; 'mycelium keys generate NAME' makes one");
    }
    try {
      PreparedBundle prepared = prepared();
      Path folder = buildDirectory.toPath().resolve("bundle");
      if (key == null) {
        prepared.write(folder);
        getLog().info("prepared, not signed: " + folder);
        getLog().info("sign it with: mycelium bundle create " + folder + " --key KEY");
        return;
      }
      SigningKey publisher = publisher(key.toPath());
      prepared.write(folder);
      Optional<String> refusal = PreparedFolder.refusal(folder);
      if (refusal.isPresent()) {
        throw new MojoFailureException(refusal.get());
      }
      Path target = buildDirectory.toPath().resolve(prepared.fileName());
      Manifest manifest = prepared.sign(publisher, target);
      getLog()
          .info(
              "signed by %s: %s, %d bytes of content"
                  .formatted(publisher.id(), target, manifest.contentBytes()));
      if (to != null) {
        publish(to, target, publisher);
      }
    } catch (KitException | VerificationException | SourceException e) {
      throw new MojoFailureException(e.getMessage(), e);
    } catch (IOException e) {
      throw new MojoExecutionException("the bundle can't be written: " + e, e);
    }
  }

  private void publish(String place, Path bundle, SigningKey publisher) {
    ReleaseTarget target =
        ReleaseTarget.of(
            place,
            project.getBasedir().toPath(),
            Optional.ofNullable(ca).map(File::toPath),
            Optional.ofNullable(login).map(File::toPath).stream().toList());
    KeyId root = target.publish(bundle, publisher).log().firstKey().id();
    getLog().info("published to %s, whose readers trust the root %s".formatted(target, root.hex()));
  }

  private PreparedBundle prepared() throws IOException {
    ComponentJars jars = ComponentJars.of(ownJar(), libraries());
    Declaration declaration = extended(description().declaration(jars).withExtras(extras()));
    PinReport pins = new ComponentPins(acceptedPins).report(jars);
    ComponentLinking.check(jars, mainClass).forEach(getLog()::warn);
    Map<String, Path> files = new TreeMap<>(jars.files());
    files.putAll(jars.writeIndex(buildDirectory.toPath()));
    if (!jars.classPathReason().isEmpty()) {
      getLog().info("the component will run on a class path: " + jars.classPathReason());
    }
    // Written next to the bundle folder, and copied into it with the jars.
    files.put(
        PinReport.PATH, Files.write(buildDirectory.toPath().resolve(PinReport.PATH), pins.json()));
    files.putAll(attestations(jars).write(buildDirectory.toPath()));
    getLog()
        .info(
            "linted %d classes in %d jars for pins: %d findings, %s accepted"
                .formatted(
                    pins.linted().classes(),
                    pins.linted().jars(),
                    pins.linted().findings().size(),
                    pins.libraries().isEmpty() ? "all" : pins.accepted().size()));
    LibraryFindings.report(pins.libraries(), buildDirectory.toPath()).forEach(getLog()::warn);
    return new PreparedBundle(declaration, files);
  }

  private ComponentDescription description() {
    return new ComponentDescription(
        component,
        versionOverride.isBlank() ? version : versionOverride,
        mainClass,
        moduleName,
        api.isBlank() ? compatibleApi() : api,
        platform,
        retention,
        memory,
        isolation,
        restricted,
        new Links(texts(dependencies), texts(provides), texts(requires)),
        texts(operations));
  }

  private Declaration extended(Declaration declaration) throws IOException {
    if (extension == null || !extension.exists()) {
      return declaration;
    }
    try {
      return declaration.withExtension(TextFile.read(extension.toPath()));
    } catch (IllegalArgumentException e) {
      throw new KitException("%s: %s".formatted(extension, e.getMessage()), e);
    }
  }

  private Extras extras() {
    Map<String, String> lines = texts(inputs);
    lines.replaceAll((_, text) -> text.strip().replaceAll("\\s+", " "));
    return new Extras(
        ComponentDescription.size("dataQuota", dataQuota),
        ComponentDescription.size("scratchQuota", scratchQuota),
        permissions,
        lines);
  }

  private static Map<String, String> texts(Properties properties) {
    Map<String, String> texts = new TreeMap<>();
    properties.stringPropertyNames().forEach(name -> texts.put(name, properties.getProperty(name)));
    return texts;
  }

  private String compatibleApi() {
    for (Dependency each : project.getDependencies()) {
      if (API_GROUP.equals(each.getGroupId()) && API_ARTIFACT.equals(each.getArtifactId())) {
        return "^" + each.getVersion();
      }
    }
    return "";
  }

  private Path ownJar() {
    File jar = project.getArtifact().getFile();
    if (jar == null) {
      throw new KitException(
          "this module has no jar yet: run the phase 'package', which makes it and the bundle");
    }
    return jar.toPath();
  }

  private List<Path> libraries() {
    return runtimeArtifacts().map(each -> each.getFile().toPath()).toList();
  }

  private Stream<Artifact> runtimeArtifacts() {
    return project.getArtifacts().stream()
        .filter(each -> RUNTIME_SCOPES.contains(each.getScope()))
        .filter(each -> each.getArtifactHandler().isAddedToClasspath());
  }

  private Attestations attestations(ComponentJars jars) {
    Map<Path, Attestations.Part> known = new HashMap<>();
    runtimeArtifacts().forEach(each -> known.put(each.getFile().toPath(), part(each)));
    Attestations.Part own =
        new Attestations.Part(
            project.getGroupId(), project.getArtifactId(), project.getVersion(), "", ownJar());
    known.put(own.file(), own);
    Map<String, Attestations.Part> parts = new TreeMap<>();
    jars.files()
        .forEach((path, file) -> parts.put(path, Objects.requireNonNull(known.get(file), path)));
    return new Attestations(own, parts);
  }

  private static Attestations.Part part(Artifact artifact) {
    return new Attestations.Part(
        artifact.getGroupId(),
        artifact.getArtifactId(),
        artifact.getVersion(),
        Objects.requireNonNullElse(artifact.getClassifier(), ""),
        artifact.getFile().toPath());
  }

  private SigningKey publisher(Path file) {
    try {
      if (!KeyFiles.isEncrypted(file)) {
        return KeyFiles.readPrivate(file);
      }
      String passphrase = environment.apply(KeyFiles.PASSPHRASE_VARIABLE);
      if (passphrase == null || passphrase.isEmpty()) {
        throw new KitException(
            "key file %s is encrypted: put its passphrase into the environment variable %s"
                .formatted(file, KeyFiles.PASSPHRASE_VARIABLE));
      }
      return KeyFiles.readPrivate(file, passphrase.toCharArray());
    } catch (IOException e) {
      throw new KitException("key file %s can't be read: %s".formatted(file, e), e);
    }
  }
}
