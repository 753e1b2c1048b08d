package io.mycelium.cli.client;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.cli.output.NameSource;
import io.mycelium.cluster.IdentityFiles;
import io.mycelium.distribution.trust.PublicKeySet;
import io.mycelium.fleet.api.NodeNames;
import io.mycelium.fleet.api.Protocol;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.client.AuthorityPin;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.routes.NodesApi;
import io.mycelium.fleet.routes.ResourcesApi;
import io.mycelium.fleet.routes.SecurityApi;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.identity.NodeNameFiles;
import io.mycelium.machine.warden.OrphanNodes;
import io.mycelium.machine.warden.WardenClient;
import io.mycelium.machine.warden.WardenState;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/**
 * Which fleet a command is for. The first that is given counts: {@code --context}, a URL, a
 * directory, {@code MYCELIUM_CONTEXT}, the current context, the default directory.
 */
public final class FleetOptions implements NameSource {
  private static final int MAX_PORT = 65_535;

  /** How long a command that asks every node waits for a frozen one. */
  private static final Duration PATIENCE = Duration.ofSeconds(2);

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

  private @Nullable NodeNames names;
  private boolean needsNoLogin;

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
    Path usual = Path.of(System.getProperty("user.home"), ".mycelium", "fleet");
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
        && running().stream()
            .filter(WardenState.NodeState::isReady)
            .noneMatch(each -> URI.create(each.http()).getPort() == asked.getPort());
  }

  private boolean isSecure() {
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
    String key = Names.fact(client().json(SecurityApi.GET_IDENTITY.at()), "root-key");
    return PublicKeySet.decode(Base64.getDecoder().decode(key));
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
    ApiClient any = anyNode();
    return node == null || isLocalNode() ? any : any.about(Protocol.encode(node));
  }

  private ApiClient anyNode() {
    String authority = context().map(Context::caDigest).orElseGet(this::authorityWithoutContext);
    return ApiClient.ofAny(addresses(), token(), authority);
  }

  /** A fleet on one machine may be behind a proxy, whose certificate the system verifies. */
  private String authorityWithoutContext() {
    URI asked = url;
    return isSecure() && asked != null
        ? directory()
            .flatMap(FleetOptions::caDigest)
            .filter(pin -> isServedBy(asked, pin))
            .orElse("")
        : "";
  }

  private static boolean isServedBy(URI url, String authority) {
    try {
      return ApiClient.ofAny(List.of(url), "none", authority)
          .json(NodesApi.GET_LIVENESS.at())
          .isObject();
    } catch (RefusedException e) {
      return !(e.getCause() instanceof SSLHandshakeException);
    }
  }

  /** The digest of a directory's certificate authority. */
  public static Optional<String> caDigest(FleetDirectory directory) {
    try {
      return Optional.of(
          AuthorityPin.digestOf(
              IdentityFiles.loadAuthorityCertificate(directory.root().resolve("authority"))));
    } catch (IOException e) {
      // 'doctor' reports a damaged directory.
      return Optional.empty();
    }
  }

  /** Whether --node, if given, is left to the directory: it is not a node of another machine. */
  private boolean isLocalNode() {
    return !isRemote()
        && (node == null
            || names()
                .find(node)
                .map(names().nameOfId()::get)
                .filter(name -> Files.notExists(directory().orElseThrow().node(name)))
                .isEmpty());
  }

  /** Lets a command that is about this machine use the machine's own token if it has no other. */
  public void needNoLogin() {
    needsNoLogin = true;
  }

  /** A client of one node of the directory. */
  public ApiClient clientOf(WardenState.NodeState ready) {
    directory().ifPresent(DirectoryAccess::requireApi);
    return ApiClient.impatient(URI.create(ready.http()), token(), PATIENCE);
  }

  /** A client of the node with this id, for the routes of a component that is loaded there. */
  public ApiClient clientOfNode(String id) {
    Optional<WardenState.NodeState> local =
        context().isPresent()
            ? Optional.empty()
            : running().stream()
                .filter(each -> each.isReady() && each.node().equals(id))
                .findFirst();
    if (local.isPresent()) {
      return clientOf(local.get());
    }
    String address =
        Names.fact(anyNode().json(ResourcesApi.one(ResourceKind.NODES, id)), "address");
    String authority =
        context()
            .map(Context::caDigest)
            .or(() -> directory().flatMap(FleetOptions::caDigest))
            .orElse("");
    // The token goes where a node's card points only if the fleet's authority verifies the server.
    return address.startsWith("https://") && isAddress(address) && !authority.isEmpty()
        ? ApiClient.ofAny(List.of(URI.create(address)), token(), authority)
        : anyNode();
  }

  /**
   * The same for what belongs to one node: that must be named where there are several.
   *
   * @param what for the refusal
   */
  public ApiClient clientOfOneNode(String what) {
    List<String> names =
        url != null || node != null
            ? List.of()
            : isRemote()
                ? List.copyOf(liveNodes().keySet())
                : running().stream().map(WardenState.NodeState::name).toList();
    if (names.size() > 1) {
      throw new RefusedException(
          "%s is specific to a node: choose one with --node, one of %s"
              .formatted(what, String.join(", ", names)));
    }
    return client();
  }

  /** Clients of all nodes that are ready, by name, or of the one that is meant. */
  public Map<String, ApiClient> clientsOfEachNode() {
    Map<String, ApiClient> clients = new TreeMap<>();
    if (node != null && !isLocalNode()) {
      return Map.of(node, client());
    }
    if (url == null && node == null && (isRemote() || hasOtherMachines())) {
      ApiClient any = anyNode();
      liveNodes().forEach((name, id) -> clients.put(name, any.about(id)));
    } else if (url == null) {
      running().stream()
          .filter(this::isMeant)
          .forEach(each -> clients.put(each.name(), clientOf(each)));
    }
    return clients.isEmpty() ? Map.of(addresses().getFirst().toString(), client()) : clients;
  }

  /** The ids of the nodes that are not lost, by name. */
  private Map<String, String> liveNodes() {
    Map<String, String> ids = new TreeMap<>();
    for (JsonNode each : nodesOverHttp()) {
      String id = each.path("name").asText();
      if (!Names.fact(each, "state").equals("lost")) {
        ids.put(each.path("facts").path("name").asText(id), id);
      }
    }
    return ids;
  }

  /** The names in the fleet directory; for a remote fleet, those that its node has. */
  @Override
  public NodeNames names() {
    if (names == null) {
      names = isRemote() ? namesOverHttp() : NodeNameFiles.read(data());
    }
    return names;
  }

  private NodeNames namesOverHttp() {
    try {
      return namesOf(nodesOverHttp());
    } catch (RefusedException e) {
      // A command that has succeeded must not fail for want of names; it shows ids.
      return NodeNames.NONE;
    }
  }

  private static NodeNames namesOf(JsonNode nodes) {
    return new NodeNames(
        nodes
            .valueStream()
            .filter(each -> !Names.fact(each, "name").isEmpty())
            .collect(
                Collectors.toMap(
                    each -> each.path("name").asText(), each -> Names.fact(each, "name"))));
  }

  /** The list of nodes; the context learns their addresses from it. */
  private JsonNode nodesOverHttp() {
    JsonNode nodes = anyNode().json(ResourcesApi.all(ResourceKind.NODES)).path("items");
    context().ifPresent(known -> Contexts.ofUser().learn(known, nodes));
    return nodes;
  }

  /** The name of a resource with a node's id in place of the node's name. */
  public String resourceName(ResourceKind kind, String typed) {
    return kind == ResourceKind.TASKS ? typed : names().inResource(kind, typed);
  }

  /** The id of the node with this name, id or id prefix. */
  public String nodeId(String typed) {
    if (NodeNames.ID.matcher(typed).matches()) {
      return typed;
    }
    if (names == null && isRemote()) {
      // A fleet that does not answer must not be reported as a node that does not exist.
      names = namesOf(nodesOverHttp());
    }
    return LocalNames.id(names(), typed);
  }

  /** If --node was given, a hint that --on is the option for this purpose. */
  public Optional<String> nodeHint(String purpose) {
    return Optional.ofNullable(node)
        .map(
            name ->
                "hint: --node only chooses the node to ask; to %s, use --on %s"
                    .formatted(purpose, name));
  }

  private boolean isMeant(WardenState.NodeState each) {
    return each.isReady()
        && (node == null
            || each.name().equals(node)
            || new NodeNames(Map.of(each.node(), each.name()))
                .find(node)
                .equals(Optional.of(each.node())));
  }

  private List<WardenState.NodeState> running() {
    return WardenState.read(data()).stream()
        .flatMap(state -> state.nodes().stream())
        .filter(WardenState.NodeState::isRunning)
        .toList();
  }

  private String token() {
    return TokenText.ofEnvironment()
        .or(() -> context().map(Context::token))
        .orElseGet(this::tokenOfDirectory);
  }

  private String tokenOfDirectory() {
    FleetDirectory here =
        directory()
            .orElseThrow(
                () ->
                    new RefusedException(
                        "a token is needed: set MYCELIUM_TOKEN; there is no fleet in %s to take one from"
                            .formatted(data())));
    return DirectoryAccess.token(here, needsNoLogin && url == null);
  }

  /** MYCELIUM_URL must not send the token of a named context to another server. */
  private boolean urlWasTyped() {
    return !String.valueOf(url).equals(System.getenv("MYCELIUM_URL"));
  }

  private List<URI> addresses() {
    if (url != null && (contextName == null || Contexts.isLocal(contextName) || urlWasTyped())) {
      return List.of(url);
    }
    if (context().isPresent()) {
      return context().get().urls();
    }
    directory().ifPresent(DirectoryAccess::requireApi);
    // Nodes answer without their warden too, so what counts is the nodes.
    List<WardenState.NodeState> running = running();
    if (running.isEmpty()) {
      throw new RefusedException(
          "no fleet runs in %s; start one with 'mycelium up --data %s'".formatted(data(), data()));
    }
    List<URI> ready =
        running.stream()
            .filter(each -> isLocalNode() ? isMeant(each) : each.isReady())
            .map(each -> URI.create(each.http()))
            .toList();
    if (ready.isEmpty()) {
      throw new RefusedException(
          (node == null ? "no node" : "no node named " + node) + " is ready in " + data());
    }
    return ready;
  }
}
