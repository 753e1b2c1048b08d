package io.mycelium.node.cli.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.distribution.TextFile;
import io.mycelium.node.api.NodeNames;
import io.mycelium.node.api.ResourceKind;
import io.mycelium.node.cli.output.NameSource;
import io.mycelium.node.identity.FleetDirectory;
import io.mycelium.node.identity.NodeNameFiles;
import io.mycelium.node.operator.RefusedException;
import io.mycelium.node.warden.OrphanNodes;
import io.mycelium.node.warden.WardenClient;
import io.mycelium.node.warden.WardenState;
import java.net.URI;
import java.net.http.HttpRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** Which fleet a verb is for: a directory on this machine, or an address with a token. */
public final class FleetOptions implements NameSource {
  /** How long a command that asks every node waits for a frozen one. */
  private static final Duration PATIENCE = Duration.ofSeconds(2);

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description = "The fleet's directory (default: ${DEFAULT-VALUE}).",
      defaultValue = "${env:MYCELIUM_DATA:-${sys:user.home}/.mycelium/fleet}")
  private Path data = Path.of("");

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

  /**
   * Reads the address of a node's API; an empty one, as of a variable that was cleared, is none.
   */
  static final class AddressConverter implements ITypeConverter<URI> {
    private static final int MAX_PORT = 65_535;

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

    private static boolean isAddress(String value) {
      try {
        URI address = HttpRequest.newBuilder(URI.create(value)).build().uri();
        return address.getPort() <= MAX_PORT;
      } catch (IllegalArgumentException e) {
        return false;
      }
    }
  }

  /** The fleet's directory, absolute. */
  public Path data() {
    return data.toAbsolutePath().normalize();
  }

  /** Whether the fleet is given by a URL, so that the directory says nothing about it. */
  public boolean isRemote() {
    return url != null;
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

  /** A client of the API; the token comes from MYCELIUM_TOKEN or the directory. */
  public ApiClient client() {
    return ApiClient.ofAny(addresses(), token());
  }

  /** A client of one node of the directory. */
  public ApiClient clientOf(WardenState.NodeState ready) {
    return ApiClient.impatient(URI.create(ready.http()), token(), PATIENCE);
  }

  /**
   * The same for what belongs to one node: that must be named where there are several.
   *
   * @param what for the refusal
   */
  public ApiClient clientOfOneNode(String what) {
    List<String> names = running().stream().map(WardenState.NodeState::name).toList();
    if (url == null && node == null && names.size() > 1) {
      throw new RefusedException(
          "%s is specific to a node: choose one with --node, one of %s"
              .formatted(what, String.join(", ", names)));
    }
    return client();
  }

  /** Clients of all nodes of the directory that are ready, by name, or of the one that is meant. */
  public Map<String, ApiClient> clientsOfEachNode() {
    Map<String, ApiClient> clients = new TreeMap<>();
    if (url == null) {
      running().stream()
          .filter(this::isMeant)
          .forEach(each -> clients.put(each.name(), clientOf(each)));
    }
    return clients.isEmpty() ? Map.of(addresses().getFirst().toString(), client()) : clients;
  }

  /** The names in the fleet directory; with a URL, which may be another fleet's, the node's. */
  @Override
  public NodeNames names() {
    if (names == null) {
      names = url == null ? NodeNameFiles.read(data()) : namesOverHttp();
    }
    return names;
  }

  private NodeNames namesOverHttp() {
    try {
      return new NodeNames(
          client()
              .get("/v1/nodes")
              .path("items")
              .valueStream()
              .filter(each -> !Names.fact(each, "name").isEmpty())
              .collect(
                  Collectors.toMap(
                      each -> each.path("name").asText(), each -> Names.fact(each, "name"))));
    } catch (RefusedException e) {
      // A command that has succeeded must not fail for want of names; it shows ids.
      return NodeNames.NONE;
    }
  }

  /** The name of a resource with a node's id in place of the node's name. */
  public String resourceName(ResourceKind kind, String typed) {
    return kind == ResourceKind.TASKS ? typed : names().inResource(kind, typed);
  }

  /** The id of the node with this name, id or id prefix. */
  public String nodeId(String typed) {
    return NodeNames.ID.matcher(typed).matches() ? typed : LocalNames.id(names(), typed);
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
    String fromEnvironment = System.getenv("MYCELIUM_TOKEN");
    if (fromEnvironment != null && !fromEnvironment.isBlank()) {
      // A token that was read from a file may begin with that file's byte order mark.
      String token = TextFile.lenient(fromEnvironment.getBytes(UTF_8)).strip();
      if (token.chars().anyMatch(Character::isWhitespace)) {
        throw new RefusedException(
            ("MYCELIUM_TOKEN (%d characters) contains spaces or line breaks, which a token"
                    + " never has")
                .formatted(token.length()));
      }
      if (token.chars().anyMatch(each -> each < ' ' || each > '~')) {
        throw new RefusedException(
            "MYCELIUM_TOKEN has characters that a token never has; if it comes from a file saved"
                + " as UTF-16, save that as UTF-8");
      }
      return token;
    }
    return FleetDirectory.open(data())
        .orElseThrow(
            () ->
                new RefusedException(
                    "a token is needed: set MYCELIUM_TOKEN; there is no fleet in %s to take one from"
                        .formatted(data())))
        .client()
        .token();
  }

  private List<URI> addresses() {
    if (url != null) {
      return List.of(url);
    }
    // Nodes answer without their warden too, so what counts is the nodes.
    List<WardenState.NodeState> running = running();
    if (running.isEmpty()) {
      throw new RefusedException(
          "no fleet runs in %s; start one with 'mycelium up --data %s'".formatted(data(), data()));
    }
    List<URI> ready =
        running.stream().filter(this::isMeant).map(each -> URI.create(each.http())).toList();
    if (ready.isEmpty()) {
      throw new RefusedException(
          (node == null ? "no node" : "no node named " + node) + " is ready in " + data());
    }
    return ready;
  }
}
