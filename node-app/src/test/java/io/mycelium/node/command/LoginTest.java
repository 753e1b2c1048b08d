package io.mycelium.node.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.cli.RootCommand;
import io.mycelium.cli.client.Context;
import io.mycelium.cli.client.Contexts;
import io.mycelium.cli.client.ListedNode;
import io.mycelium.cluster.FleetAuthority;
import io.mycelium.cluster.IdentityFiles;
import io.mycelium.cluster.MutualTls;
import io.mycelium.cluster.NodeIdentity;
import io.mycelium.distribution.trust.PublicKeySet;
import io.mycelium.distribution.trust.SigningKey;
import io.mycelium.fleet.api.Access;
import io.mycelium.fleet.api.ApiToken;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.api.Role;
import io.mycelium.fleet.client.AuthorityPin;
import io.mycelium.machine.settings.TlsListener;
import io.mycelium.node.api.FakeFleet;
import io.mycelium.node.api.http.ApiResponse;
import io.mycelium.node.api.http.FakeRemote;
import io.mycelium.node.api.http.HttpApi;
import io.mycelium.node.api.http.HttpSettings;
import io.mycelium.node.api.http.Route;
import io.mycelium.node.api.http.Tokens;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two TLS servers of one fleet, and a command line that has no fleet directory. */
final class LoginTest {
  private static final String TOKEN = "secret-of-ada";
  private static final PublicKeySet ROOT = SigningKey.generate(new SecureRandom()).publicKeys();

  @TempDir private Path temp;
  private final List<Resource> nodes = new CopyOnWriteArrayList<>();
  private final FleetAuthority authority =
      FleetAuthority.create("one", InstantSource.system().instant(), new SecureRandom());
  private final String digest = AuthorityPin.digestOf(authority.certificate());
  private final HttpApi first = serve();
  private final String url = first.address().toString();

  private HttpApi serve() {
    SecureRandom random = new SecureRandom();
    KeyPair keys = FleetAuthority.newKeyPair(random);
    var certificate =
        authority.admit(keys.getPublic(), "127.0.0.1", InstantSource.system().instant(), random);
    var self = new NodeIdentity("one", keys.getPrivate(), certificate, authority.certificate());
    var tls =
        new TlsListener(
            "127.0.0.1", "127.0.0.1", 0, Set.of(), new MutualTls(self, _ -> true).context());
    var ada = new ApiToken(new Principal("ada", Role.ADMIN), ApiToken.hash(TOKEN));
    Resource identity =
        new Resource("one", Map.of("root-key", Base64.getEncoder().encodeToString(ROOT.encoded())));
    List<Route> routes = new ArrayList<>(FakeRemote.routes(new FakeFleet().api(), identity));
    routes.addFirst(
        new Route(
            "GET", "/v1/nodes", Access.VIEWER, 0, _ -> ApiResponse.ok(Map.of("items", nodes))));
    return HttpApi.start(
        HttpSettings.loopback(0).withTls(tls), new Tokens(() -> List.of(ada)), routes);
  }

  @BeforeEach
  void start() throws IOException {
    System.setProperty("MYCELIUM_CONFIG", temp.resolve("config").toString());
    Files.writeString(temp.resolve("token"), "\ufeff" + TOKEN + "\r\n");
  }

  @AfterEach
  void stop() {
    System.clearProperty("MYCELIUM_CONFIG");
    first.close();
  }

  private static String run(int expected, String... arguments) {
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text, true);
    int code =
        RootCommand.commandLineOf(arguments[0])
            .orElseThrow()
            .setOut(out)
            .setErr(out)
            .execute(arguments);
    assertThat(code).as(text.toString()).isEqualTo(expected);
    assertThat(text.toString()).doesNotContain(TOKEN);
    return text.toString();
  }

  private String login(int expected, String address, String... options) {
    Stream<String> always =
        Stream.of("login", address, "--token-file", temp.resolve("token").toString());
    return run(expected, Stream.concat(always, Stream.of(options)).toArray(String[]::new));
  }

  @Test
  void context_servesCommands_failsOver_andEndsWithLogout() throws IOException {
    IdentityFiles.save(authority.certificate(), temp.resolve("ca.crt"));
    try (HttpApi second = serve()) {
      nodes.add(new Resource(FakeFleet.NODE.value(), Map.of("address", second.address())));
      assertThat(login(0, url, "--ca-file", temp.resolve("ca.crt").toString(), "--name", "Home"))
          .contains("as ada (admin)");
      assertThat(Files.getPosixFilePermissions(temp.resolve("config/contexts/home.json")))
          .isEqualTo(PosixFilePermissions.fromString("rw-------"));
      assertThat(Contexts.ofUser().named("home").root()).isEqualTo(ROOT);
      first.close();

      assertThat(run(0, "token", "list")).contains("ci");
      assertThat(run(0, "context", "list")).containsPattern("home +true");
      assertThat(run(2, "down", "--context", "home")).contains("'mycelium down' is local");
      assertThat(run(1, "token", "list", "--data", temp.toString())).contains("there is no fleet");
      run(0, "context", "use", "local");
      assertThat(run(0, "token", "list", "--url", second.address().toString())).contains("ci");
    }
    run(0, "logout", "home");
    assertThat(run(1, "get", "nodes", "--context", "home")).contains("no context 'home'");
  }

  @Test
  void login_withBadInput_namesTheCause_andStoresNothing() throws IOException {
    assertThat(login(1, url)).contains(digest, "--ca-digest");
    assertThat(login(1, url, "--ca-digest", "0".repeat(64))).contains(digest, "another fleet");
    assertThat(login(2, url, "--ca-digest", "abc")).contains("64 hexadecimal digits");
    assertThat(login(1, url, "--ca-file", temp.resolve("token").toString())).contains("PEM");
    assertThat(login(1, url, "--name", "../x")).contains("'../x'");
    assertThat(login(1, "http://fleet.invalid:7480")).contains("unencrypted");
    assertThat(login(2, "https://ada:" + TOKEN + "@127.0.0.1")).contains("not a URL");
    Files.writeString(temp.resolve("token"), "wrong");
    assertThat(login(1, url, "--ca-digest", "SHA256:" + digest.toUpperCase(Locale.ROOT)))
        .contains("the token is not valid");
    assertThat(temp.resolve("config")).doesNotExist();
  }

  @Test
  void context_withoutAPinnedAuthority_learnsNoAddresses() {
    Resource node = new Resource("n", Map.of("address", "https://elsewhere.invalid"));
    Context context = new Context("a", List.of(first.address()), "", TOKEN, "");

    assertThat(context.withAddressesOf(ListedNode.of(Json.MAPPER.valueToTree(List.of(node)))))
        .isEqualTo(context);
  }
}
