package io.mycelium.cli.client;

import io.mycelium.cli.output.NameSource;
import io.mycelium.distribution.trust.PublicKeySet;
import io.mycelium.fleet.api.NodeNames;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.routes.SecurityApi;
import io.mycelium.fleet.routes.SecurityApi.IdentityFacts;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.identity.NodeNameFiles;
import io.mycelium.machine.warden.OrphanNodes;
import io.mycelium.machine.warden.WardenClient;
import java.net.URI;
import java.net.http.HttpRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/**
 * The options that choose a command's fleet. The first that is given counts: {@code --context}, a
 * URL, a directory, {@code MYCELIUM_CONTEXT}, the current context, the default directory.
 */
public final class FleetOptions implements NameSource {
  private static final int MAX_PORT = 65_535;

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description = "The fleet's directory (default: MYCELIUM_DATA, or ~/.mycelium/fleet).",
      defaultValue = "${env:MYCELIUM_DATA}")
  private @Nullable Path data;

  @Option(
      names = "--context",
      paramLabel = "NAME",
      description = "A context that 'login' has stored, instead of the current one.")
  private @Nullable String contextName;

  @Option(
      names = "--url",
      paramLabel = "URL",
      description = "The URL of a node's API, instead of a node from the fleet directory.",
      converter = AddressConverter.class,
      defaultValue = "${env:MYCELIUM_URL}")
  private @Nullable URI url;

  @Option(
      names = "--node",
      paramLabel = "NAME",
      description = "The node to ask, for example node-2; it neither filters nor places anything.")
  private @Nullable String node;

  private final ApiCredentials credentials = new ApiCredentials(this);
  private final NodeClients clients = new NodeClients(this, credentials);
  private final FleetNames names = new FleetNames(this);

  /**
   * Reads the address of a node's API; an empty one, as of a variable that was cleared, is none.
   */
  static final class AddressConverter implements ITypeConverter<URI> {
    @Override
    public @Nullable URI convert(String value) {
      if (value.isBlank()) {
        return null;
      }
      if (!isAddress(value)) {
        throw new TypeConversionException(
            "'%s' is not a URL like http://127.0.0.1:PORT".formatted(value));
      }
      return URI.create(value);
    }
  }

  /** Whether a text is an HTTP or HTTPS URL. */
  public static boolean isAddress(String value) {
    try {
      return HttpRequest.newBuilder(URI.create(value)).build().uri().getPort() <= MAX_PORT;
    } catch (IllegalArgumentException e) {
      return false;
    }
  }

  /** The fleet's directory, absolute. */
  public Path data() {
    // The launcher of a Debian package names the machine's fleet. A context still comes before it.
    String packaged = System.getenv("MYCELIUM_DEFAULT_DATA");
    Path usual =
        packaged != null
            ? Path.of(packaged)
            : Path.of(System.getProperty("user.home"), ".mycelium", "fleet");
    return (data == null ? usual : data).toAbsolutePath().normalize();
  }

  /** Whether the fleet is given by a URL or a context, so that no warden here knows its nodes. */
  public boolean isRemote() {
    return url != null || context().isPresent();
  }

  /** The context in use. A URL that a context lists brings that context's token and authority. */
  public Optional<Context> context() {
    Contexts stored = Contexts.ofUser();
    if (contextName == null && url != null) {
      URI asked = url.resolve("/");
      return stored.all().stream()
          .filter(each -> each.urls().stream().anyMatch(is -> is.resolve("/").equals(asked)))
          .max(Comparator.comparing(each -> each.name().equals(stored.current())));
    }
    String name =
        contextName != null
            ? contextName
            : data != null
                ? Contexts.LOCAL
                : Optional.ofNullable(System.getenv("MYCELIUM_CONTEXT"))
                    .filter(set -> !set.isBlank())
                    .orElseGet(stored::current);
    return Contexts.isLocal(name) ? Optional.empty() : Optional.of(stored.named(name));
  }

  /** The directory, if it exists and no context names the fleet. */
  public Optional<FleetDirectory> directory() {
    return context().isPresent() ? Optional.empty() : FleetDirectory.open(data());
  }

  /** The directory, if the node that is asked is one of its own and so shares its files. */
  public Optional<FleetDirectory> sharedDirectory() {
    return isSecure() ? Optional.empty() : directory();
  }

  /** Whether {@code --url} is given without a directory, and is no node of the default one. */
  public boolean isForeignUrl() {
    URI asked = url;
    return asked != null
        && data == null
        && LocalNodes.ready(data()).stream()
            .noneMatch(each -> URI.create(each.http()).getPort() == asked.getPort());
  }

  /** The value of {@code --url}. */
  Optional<URI> url() {
    return Optional.ofNullable(url);
  }

  /** The value of {@code --node}. */
  Optional<String> node() {
    return Optional.ofNullable(node);
  }

  /** Whether {@code --context} names a stored context. */
  boolean namesContext() {
    return contextName != null && !Contexts.isLocal(contextName);
  }

  boolean isSecure() {
    return url != null && "https".equalsIgnoreCase(url.getScheme());
  }

  /** Whether the command is about the directory of a worker, which has no API to ask. */
  public boolean isWorker() {
    return !isRemote() && directory().filter(FleetDirectory::isWorker).isPresent();
  }

  /** Whether the directory knows of nodes on other machines. */
  public boolean hasOtherMachines() {
    return directory()
        .filter(
            here -> !here.nodeNames().containsAll(NodeNameFiles.read(data()).nameOfId().values()))
        .isPresent();
  }

  /** The fleet's first root key, if the context or the directory has it. */
  public Optional<PublicKeySet> storedRoot() {
    return context().map(Context::root).or(() -> directory().map(FleetDirectory::rootPublicKey));
  }

  /** The same, or else the key that the node names. */
  public PublicKeySet root() {
    return storedRoot().orElseGet(this::rootOverHttp);
  }

  private PublicKeySet rootOverHttp() {
    if (url == null) {
      throw noFleet();
    }
    return PublicKeySet.decode(
        Answers.facts(client().json(SecurityApi.GET_IDENTITY.at()), IdentityFacts.class).rootKey());
  }

  /** The refusal of a command that has neither a directory nor a context. */
  public RefusedException noFleet() {
    return new RefusedException(
        "there is no fleet in %s; for a fleet elsewhere, run 'mycelium login URL --token-file FILE'"
            .formatted(data()));
  }

  /** The directory's private root key; null without a directory, where --key must name it. */
  public @Nullable Path rootKeyFile() {
    return directory().map(FleetDirectory::rootKey).orElse(null);
  }

  /** The private root key, if the directory has it and is of the fleet that is meant. */
  public Optional<Path> rootKeyHere() {
    return FleetDirectory.open(data())
        .filter(here -> storedRoot().filter(here.rootPublicKey()::equals).isPresent())
        .map(FleetDirectory::rootKey)
        .filter(Files::exists);
  }

  /** The options that name the same fleet in a suggested command, each after a space. */
  public String asOptions() {
    return (contextName == null ? "" : " --context " + contextName)
        + (url == null ? "" : " --url " + url)
        + (data == null ? "" : " --data " + word(data().toString()));
  }

  /** The text as one word of a shell. */
  public static String word(String text) {
    return text.matches("[\\w/.-]+") ? text : "\"" + text.replaceAll("[\"$`\\\\]", "\\\\$0") + "\"";
  }

  /** The warden that looks after the nodes of the directory. */
  public WardenClient warden() {
    return WardenClient.find(data())
        .orElseThrow(
            () ->
                new RefusedException(
                    OrphanNodes.of(data()).nodes().isEmpty()
                        ? "no fleet runs in " + data()
                        : ("the warden has died; start a new one with 'mycelium up" + " --data %s'")
                            .formatted(data())));
  }

  /** A client of the API; the token comes from MYCELIUM_TOKEN, the context or the directory. */
  public ApiClient client() {
    return clients.chosen();
  }

  /** The clients of single nodes. */
  public NodeClients nodes() {
    return clients;
  }

  /** Lets a command that is about this machine use the machine's own token if it has no other. */
  public void needNoLogin() {
    credentials.allowMachineToken();
  }

  /** The names in the fleet directory; for a remote fleet, those that its node has. */
  @Override
  public NodeNames names() {
    return names.all();
  }

  /** The name of a resource with a node's id in place of the node's name. */
  public String resourceName(ResourceKind kind, String typed) {
    return kind == ResourceKind.TASKS ? typed : names().inResource(kind, typed);
  }

  /** The id of the node with this name, id or id prefix. */
  public String nodeId(String typed) {
    return names.id(typed);
  }

  /** If --node was given, a hint that --on is the option for this purpose. */
  public Optional<String> nodeHint(String purpose) {
    return Optional.ofNullable(node)
        .map(
            name ->
                "hint: --node only chooses the node to ask; to %s, use --on %s"
                    .formatted(purpose, name));
  }
}
