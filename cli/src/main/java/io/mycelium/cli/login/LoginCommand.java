package io.mycelium.cli.login;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.cli.base.OutputCommand;
import io.mycelium.cli.client.Answers;
import io.mycelium.cli.client.Context;
import io.mycelium.cli.client.Contexts;
import io.mycelium.cli.client.FleetOptions;
import io.mycelium.cli.client.ListedNode;
import io.mycelium.cli.client.TokenText;
import io.mycelium.cli.output.Refusals;
import io.mycelium.cli.output.TerminalText;
import io.mycelium.distribution.TextFile;
import io.mycelium.fleet.api.NodeNames;
import io.mycelium.fleet.api.Records;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.client.AuthorityPin;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.routes.NodesApi;
import io.mycelium.fleet.routes.SecurityApi;
import io.mycelium.fleet.routes.SecurityApi.IdentityFacts;
import io.mycelium.machine.settings.TlsListener;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Checks a server and a token, and stores them as a context. */
@Command(
    name = "login",
    description = "Stores a fleet's URL and a token as a context, which later commands use.")
public final class LoginCommand extends OutputCommand {
  private static final int MAX_FILE_BYTES = 16 << 10;

  @Parameters(paramLabel = "URL", description = "Any node's API, for example https://HOST:7480.")
  private String address = "";

  @Option(
      names = "--token-file",
      paramLabel = "FILE",
      description = "A file with the API token (default: MYCELIUM_TOKEN, or a prompt).")
  private @Nullable Path tokenFile;

  @Option(
      names = "--ca-file",
      paramLabel = "FILE",
      description = "The fleet's certificate authority: authority/authority.crt in its directory.")
  private @Nullable Path caFile;

  @Option(
      names = "--ca-digest",
      paramLabel = "DIGEST",
      description = "The SHA-256 of that certificate, as 'mycelium status' shows it on a machine.")
  private @Nullable String caDigest;

  @Option(names = "--name", description = "The context's name (default: the host and port).")
  private @Nullable String name;

  @Option(
      names = "--oidc",
      description =
          "Logs in with the fleet's OpenID Connect provider, in a browser, instead of with a token.")
  private boolean oidc;

  @Option(
      names = "--callback-port",
      paramLabel = "PORT",
      description =
          "The loopback port to which the browser returns (default: " + BrowserLogin.PORT + ").")
  private int callbackPort = BrowserLogin.PORT;

  /** The owner of a token. The role is text, because a later version may have further roles. */
  public record Owner(String name, String role, String expires) {}

  @Override
  public Integer call() {
    if (oidc && tokenFile != null) {
      throw usage("give --oidc or --token-file, not both");
    }
    URI url = url();
    String chosen =
        Contexts.checked(
            name != null
                ? name
                : url.getAuthority().replaceAll("[^A-Za-z0-9.]+", "-").replaceAll("^-|-$", ""));
    String authority = authority(url);
    String token =
        oidc
            ? BrowserLogin.token(
                ApiClient.ofAny(List.of(url), "none", authority), callbackPort, err())
            : token();
    ApiClient client = ApiClient.ofAny(List.of(url), token, authority);
    Owner who = Records.read(client.json(SecurityApi.GET_PRINCIPAL.at()), Owner.class);
    JsonNode fleet = client.json(SecurityApi.GET_IDENTITY.at());
    String rootKey =
        Base64.getEncoder().encodeToString(Answers.facts(fleet, IdentityFacts.class).rootKey());
    Context context =
        new Context(chosen, List.of(url), authority, token, rootKey)
            .withAddressesOf(ListedNode.all(client));
    Contexts contexts = Contexts.ofUser();
    contexts.save(context);
    contexts.use(chosen);
    String role = who.role().toLowerCase(Locale.ROOT);
    Map<String, Object> facts =
        Map.of("fleet", Answers.name(fleet), "token", who.name(), "role", role);
    return done(
        new Resource(chosen, facts),
        "logged in to fleet %s as %s (%s)%s; the current context is %s"
            .formatted(
                facts.get("fleet"),
                facts.get("token"),
                role,
                who.expires().isEmpty() ? "" : " until " + who.expires(),
                chosen));
  }

  private URI url() {
    String typed = address.contains("://") ? address.strip() : "https://" + address.strip();
    if (typed.contains("@") || !FleetOptions.isAddress(typed)) {
      throw usage(
          "'%s' is not a URL like https://HOST:7480"
              .formatted(address.replaceAll("[^/]*@", "...@")));
    }
    URI given = URI.create(typed);
    String scheme = given.getScheme().toLowerCase(Locale.ROOT);
    if (scheme.equals("http") && !given.getHost().matches("(?i)localhost|127\\.[0-9.]+|\\[::1]")) {
      throw new RefusedException(
          "%s would send the token unencrypted; use https://".formatted(address));
    }
    boolean usualPort = given.getPort() < 0 && !address.contains("://");
    return URI.create(
        scheme + "://" + given.getAuthority() + (usualPort ? ":" + TlsListener.PORT : ""));
  }

  /** The digest to pin; empty if the system trusts the server. No token is sent before this. */
  private String authority(URI url) {
    if (caFile != null && caDigest != null) {
      throw usage("give --ca-file or --ca-digest, not both");
    }
    if (url.getScheme().equals("http")) {
      return "";
    }
    String given = caFile != null ? digestOf(caFile) : caDigest == null ? "" : digest(caDigest);
    Optional<String> other = otherAuthority(url, given.isEmpty() ? "unknown" : given);
    if (other.isEmpty()) {
      return given;
    }
    if (!given.isEmpty()) {
      throw new RefusedException(
          "%s has the certificate authority %s, not %s; check the URL, since it is another fleet or someone in between"
              .formatted(url, other.get(), given));
    }
    if (isTrustedBySystem(url)) {
      return "";
    }
    String found =
        "%s has the certificate authority %s; compare it with the ca-digest that 'mycelium status' shows on a machine of the fleet"
            .formatted(url, other.get());
    if (TerminalText.console()
        .map(user -> user.readLine("%s.%nTrust it? Type yes: ", found))
        .filter("yes"::equals)
        .isEmpty()) {
      throw new RefusedException(found + ", and pass it with --ca-digest");
    }
    return other.get();
  }

  private static Optional<String> otherAuthority(URI url, String expected) {
    try {
      ApiClient.ofAny(List.of(url), "none", expected).json(NodesApi.GET_LIVENESS.at());
      return Optional.empty();
    } catch (RefusedException e) {
      for (Throwable cause = e; cause != null; cause = cause.getCause()) {
        if (cause instanceof AuthorityPin.OtherAuthorityException other) {
          return Optional.of(other.shown());
        }
      }
      throw e;
    }
  }

  private static boolean isTrustedBySystem(URI url) {
    try {
      return new ApiClient(url, "none").json(NodesApi.GET_LIVENESS.at()).isObject();
    } catch (RefusedException e) {
      return false;
    }
  }

  /** Also reads the form that {@code openssl x509 -fingerprint -sha256} prints. */
  private String digest(String typed) {
    String hex = typed.strip().toLowerCase(Locale.ROOT).replaceAll("^sha256:|^.*=|:", "");
    if (!NodeNames.ID.matcher(hex).matches()) {
      throw usage("--ca-digest '%s' is not 64 hexadecimal digits".formatted(typed));
    }
    return hex;
  }

  private static String digestOf(Path file) {
    try {
      byte[] pem = TextFile.lenient(read(file)).getBytes(UTF_8);
      return AuthorityPin.digestOf(
          (X509Certificate)
              CertificateFactory.getInstance("X.509")
                  .generateCertificate(new ByteArrayInputStream(pem)));
    } catch (CertificateException e) {
      throw new RefusedException(
          "%s is not a certificate in PEM; use authority/authority.crt of the fleet directory"
              .formatted(file),
          e);
    }
  }

  private String token() {
    if (tokenFile != null) {
      return TokenText.of(read(tokenFile), tokenFile.toString());
    }
    return TokenText.ofEnvironment().orElseGet(LoginCommand::askForToken);
  }

  private static String askForToken() {
    char[] typed = TerminalText.console().map(user -> user.readPassword("Token: ")).orElse(null);
    if (typed == null) {
      throw new RefusedException(
          "a token is needed: name its file with --token-file, or set MYCELIUM_TOKEN; or log in with --oidc");
    }
    return TokenText.of(new String(typed).getBytes(UTF_8), "the token");
  }

  private static byte[] read(Path file) {
    try (InputStream in = Files.newInputStream(file)) {
      byte[] bytes = in.readNBytes(MAX_FILE_BYTES + 1);
      if (bytes.length > MAX_FILE_BYTES) {
        throw new RefusedException(
            "%s has more than %d bytes; is it the right file?".formatted(file, MAX_FILE_BYTES));
      }
      return bytes;
    } catch (IOException e) {
      throw Refusals.cannotBe("read", file, e);
    }
  }
}
