package io.mycelium.cli.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.cli.base.CommandGroup;
import io.mycelium.cli.base.FleetCommand;
import io.mycelium.cli.client.Answers;
import io.mycelium.fleet.api.ApiRecord;
import io.mycelium.fleet.api.Protocol;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.operator.UndecidedException;
import io.mycelium.fleet.routes.SecurityApi;
import io.mycelium.machine.identity.FleetTokens;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** A client of the certificate routes of {@code security-services}. */
@Command(
    name = "certificate",
    description = "Issues, renews and revokes short-lived certificates for workloads.")
public final class CertificateCommand extends CommandGroup {

  private static final String ROUTES = "/certificates";

  /** A certificate or a revocation list. */
  public record PemFacts(String pem) implements ApiRecord {}

  /** The certificates that a revocation has ended. */
  public record RevokedFacts(String workload, List<String> serials) implements ApiRecord {}

  public CertificateCommand() {
    super("init, root, grant, grants, issue, renew, revoke, list or crl");
  }

  @Command(
      name = "init",
      description = "Creates the authority for workloads. Needs the role admin.")
  int init(
      @Mixin FleetCommand verb,
      @Option(
              names = "--domain",
              description = "The only domain that it can certify (default: ${DEFAULT-VALUE}).",
              defaultValue = "workloads.internal")
          String domain,
      @Option(names = "--replace", description = "Replaces the authority, with a new root.")
          boolean replace) {
    ApiClient client = verb.fleet.client();
    // Fails before a secret is made if the component can't be loaded.
    var _ = get(client, "/grants");
    SecureRandom random = new SecureRandom();
    // A new name, so that an existing authority keeps its secret if this one is refused.
    String secret = "authority-" + Long.toHexString(random.nextLong());
    byte[] value = FleetTokens.newText(random).getBytes(UTF_8);
    var _ = client.json(SecurityApi.SET_SECRET.at(Protocol.POLICY_ENGINE, secret).body(value));
    JsonNode answer;
    try {
      answer =
          post(client, "/init", Map.of("domain", domain, "secret", secret, "replace", replace));
    } catch (RefusedException e) {
      if (!(e instanceof UndecidedException)) {
        var _ = client.json(SecurityApi.REMOVE_SECRET.at(Protocol.POLICY_ENGINE, secret));
      }
      throw e;
    }
    return verb.done(
        answer,
        "created the authority for %s; 'mycelium certificate root' prints what clients trust"
            .formatted(Answers.name(answer)));
  }

  @Command(name = "root", description = "Prints the root certificate, which clients trust.")
  int root(@Mixin FleetCommand verb) {
    return printPem(verb, get(verb.fleet.client(), "/root"));
  }

  @Command(
      name = "grant",
      description = "Sets the names that a token may get certificates for. Needs the role admin.")
  int grant(
      @Mixin FleetCommand verb,
      @Parameters(index = "0", paramLabel = "TOKEN", description = "The token's name.")
          String token,
      @Parameters(
              index = "1..*",
              arity = "0..*",
              paramLabel = "NAME",
              description = "A name, *.SUFFIX or *. Without any, the grant is removed.")
          @Nullable List<String> names) {
    ApiClient client = verb.fleet.client();
    List<String> granted = Objects.requireNonNullElse(names, List.of());
    if (!granted.isEmpty()
        && client.send(SecurityApi.LIST_TOKENS.at()).items().stream()
            .map(Resource::name)
            .noneMatch(token::equals)) {
      // Not repeated: it may be the token itself.
      throw new RefusedException("no token has this name; see 'mycelium token list'");
    }
    JsonNode answer = post(client, "/grants", Map.of("token", token, "names", granted));
    return verb.done(
        answer,
        "token %s may get certificates for %s"
            .formatted(token, granted.isEmpty() ? "no name" : String.join(", ", granted)));
  }

  @Command(name = "grants", description = "Lists the grants.")
  int grants(@Mixin FleetCommand verb) {
    return verb.list(Answers.items(get(verb.fleet.client(), "/grants")), List.of("token", "names"));
  }

  @Command(
      name = "issue",
      description = "Prints a certificate for the key of a request, and the intermediate.")
  int issue(
      @Mixin FleetCommand verb,
      @Parameters(index = "0", paramLabel = "NAME") String name,
      @Parameters(
              index = "1",
              paramLabel = "REQUEST",
              description = "PKCS #10 in PEM; - for stdin.")
          Path request,
      @Option(names = "--lifetime", description = "Such as 1h; at most 7d (default: 1d).")
          @Nullable Duration lifetime) {
    Map<String, Object> input = Map.of("name", name, "request", Documents.read(request));
    return printPem(verb, post(verb.fleet.client(), "/issue", with(lifetime, input)));
  }

  @Command(
      name = "renew",
      description = "Prints a new certificate for the name and key of a valid one.")
  int renew(
      @Mixin FleetCommand verb,
      @Parameters(paramLabel = "CERTIFICATE") Path certificate,
      @Option(names = "--lifetime", description = "At most 7d (default: that of the old one).")
          @Nullable Duration lifetime) {
    Map<String, Object> input = Map.of("certificate", Documents.read(certificate));
    return printPem(verb, post(verb.fleet.client(), "/renew", with(lifetime, input)));
  }

  @Command(name = "revoke", description = "Revokes a certificate and all others for its key.")
  int revoke(
      @Mixin FleetCommand verb,
      @Parameters(paramLabel = "CERTIFICATE", description = "A file or a serial number.")
          String certificate) {
    Map<String, Object> input =
        certificate.matches("[\\p{XDigit}:]{16,}")
            ? Map.of("serial", certificate)
            : Map.of("certificate", Documents.read(Path.of(certificate)));
    JsonNode answer = post(verb.fleet.client(), "/revoke", input);
    RevokedFacts revoked = Answers.facts(answer, RevokedFacts.class);
    return verb.done(
        answer,
        "revoked this key of %s, with its certificates %s"
            .formatted(revoked.workload(), String.join(", ", revoked.serials())));
  }

  @Command(name = "list", description = "Lists the certificates that have not expired.")
  int list(@Mixin FleetCommand verb) {
    return verb.list(
        Answers.items(get(verb.fleet.client(), "")),
        List.of("serial", "workload", "state", "expires", "principal"));
  }

  @Command(name = "crl", description = "Prints the revocation lists, valid for a day.")
  int crl(@Mixin FleetCommand verb) {
    return printPem(verb, get(verb.fleet.client(), "/crl"));
  }

  private static Map<String, Object> with(@Nullable Duration lifetime, Map<String, Object> input) {
    Map<String, Object> fields = new HashMap<>(input);
    if (lifetime != null) {
      fields.put("seconds", lifetime.toSeconds());
    }
    return fields;
  }

  private static JsonNode get(ApiClient client, String route) {
    return client.get(Documents.ROUTES + ROUTES + route);
  }

  private static JsonNode post(ApiClient client, String route, Map<String, Object> input) {
    return Documents.post(client, ROUTES + route, input);
  }

  private static int printPem(FleetCommand verb, JsonNode answer) {
    return verb.done(answer, Answers.facts(answer, PemFacts.class).pem().stripTrailing());
  }
}
