package io.mycelium.node.oidc;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.jwk.source.JWKSource;
import com.nimbusds.jose.jwk.source.JWKSourceBuilder;
import com.nimbusds.jose.proc.BadJOSEException;
import com.nimbusds.jose.proc.JWSVerificationKeySelector;
import com.nimbusds.jose.proc.SecurityContext;
import com.nimbusds.jose.util.Resource;
import com.nimbusds.jwt.JWT;
import com.nimbusds.oauth2.sdk.AuthorizationCode;
import com.nimbusds.oauth2.sdk.AuthorizationCodeGrant;
import com.nimbusds.oauth2.sdk.AuthorizationGrant;
import com.nimbusds.oauth2.sdk.GeneralException;
import com.nimbusds.oauth2.sdk.ParseException;
import com.nimbusds.oauth2.sdk.ResponseType;
import com.nimbusds.oauth2.sdk.Scope;
import com.nimbusds.oauth2.sdk.TokenRequest;
import com.nimbusds.oauth2.sdk.TokenResponse;
import com.nimbusds.oauth2.sdk.auth.ClientAuthenticationMethod;
import com.nimbusds.oauth2.sdk.auth.ClientSecretBasic;
import com.nimbusds.oauth2.sdk.auth.ClientSecretPost;
import com.nimbusds.oauth2.sdk.auth.Secret;
import com.nimbusds.oauth2.sdk.http.HTTPRequest;
import com.nimbusds.oauth2.sdk.id.ClientID;
import com.nimbusds.oauth2.sdk.id.Issuer;
import com.nimbusds.oauth2.sdk.id.State;
import com.nimbusds.oauth2.sdk.pkce.CodeChallenge;
import com.nimbusds.oauth2.sdk.pkce.CodeChallengeMethod;
import com.nimbusds.oauth2.sdk.pkce.CodeVerifier;
import com.nimbusds.openid.connect.sdk.AuthenticationRequest;
import com.nimbusds.openid.connect.sdk.Nonce;
import com.nimbusds.openid.connect.sdk.OIDCScopeValue;
import com.nimbusds.openid.connect.sdk.OIDCTokenResponse;
import com.nimbusds.openid.connect.sdk.OIDCTokenResponseParser;
import com.nimbusds.openid.connect.sdk.op.OIDCProviderMetadata;
import com.nimbusds.openid.connect.sdk.validators.IDTokenValidator;
import io.mycelium.distribution.Deadline;
import io.mycelium.distribution.TextFile;
import io.mycelium.distribution.source.access.Proxies;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.fleet.api.UnavailableException;
import io.mycelium.fleet.operator.OperatorWords;
import io.mycelium.fleet.routes.SecurityApi;
import io.mycelium.machine.settings.OidcSettings;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** This fleet as a client of its provider. Thread-safe; calls block. */
final class OidcProvider {
  private static final Duration DISCOVER_EVERY = Duration.ofMinutes(10);

  private final OidcSettings settings;
  private final ClientID client;
  private final ProviderHttp http;
  private volatile @Nullable Discovered discovered;

  private record Discovered(
      OIDCProviderMetadata metadata, JWKSource<SecurityContext> keys, Deadline stale) {}

  OidcProvider(OidcSettings settings, Proxies proxies) {
    this.http = new ProviderHttp(proxies);
    this.settings = settings;
    this.client = new ClientID(settings.clientId());
  }

  /** The nonce is the challenge, so that the verifier alone ties the ID token to this start. */
  SecurityApi.LoginStart start(URI redirect) {
    CodeVerifier verifier = new CodeVerifier();
    State state = new State();
    Scope scope = new Scope(settings.scopes().toArray(String[]::new));
    scope.add(OIDCScopeValue.OPENID);
    URI url =
        new AuthenticationRequest.Builder(ResponseType.CODE, scope, client, redirect)
            .endpointURI(provider().metadata().getAuthorizationEndpointURI())
            .state(state)
            .nonce(nonce(verifier))
            .codeChallenge(verifier, CodeChallengeMethod.S256)
            .build()
            .toURI();
    return new SecurityApi.LoginStart(url.toString(), state.getValue(), verifier.getValue());
  }

  private static Nonce nonce(CodeVerifier verifier) {
    return new Nonce(CodeChallenge.compute(CodeChallengeMethod.S256, verifier).getValue());
  }

  /** Exchanges a code, and returns the verified claims of the ID token. */
  Map<String, Object> finish(String code, String secret, URI redirect) {
    Discovered provider = provider();
    CodeVerifier verifier = new CodeVerifier(secret);
    try {
      HTTPRequest request =
          request(
                  provider.metadata(),
                  new AuthorizationCodeGrant(new AuthorizationCode(code), redirect, verifier))
              .toHTTPRequest();
      TokenResponse answer = OIDCTokenResponseParser.parse(http.send(request));
      JWT token =
          answer instanceof OIDCTokenResponse success ? success.getOIDCTokens().getIDToken() : null;
      if (token == null) {
        String error =
            answer.indicatesSuccess()
                ? "no ID token"
                : answer.toErrorResponse().getErrorObject().getCode();
        throw new ApiException(
            ApiError.FORBIDDEN,
            "the provider has refused the code (%s); log in again, or check the client in mycelium.oidc"
                .formatted(error));
      }
      if (JWSAlgorithm.Family.ED.contains(token.getHeader().getAlgorithm())) {
        throw new BadJOSEException(
            "it is signed with %s; have the provider use RSA or ECDSA, such as RS256 or ES256"
                .formatted(token.getHeader().getAlgorithm()));
      }
      // Only public keys count: neither an unsigned token nor one under the client's secret.
      var keys = new JWSVerificationKeySelector<>(JWSAlgorithm.Family.SIGNATURE, provider.keys());
      return new IDTokenValidator(provider.metadata().getIssuer(), client, keys, null)
          .validate(token, nonce(verifier))
          .toJSONObject();
    } catch (BadJOSEException e) {
      throw new ApiException(
          ApiError.FORBIDDEN, "the provider's ID token is not valid here: " + e.getMessage());
    } catch (IOException | ParseException | JOSEException e) {
      throw unavailable(e);
    }
  }

  private TokenRequest request(OIDCProviderMetadata provider, AuthorizationGrant grant) {
    Path file = settings.secretFile();
    if (file == null) {
      return new TokenRequest.Builder(provider.getTokenEndpointURI(), client, grant).build();
    }
    Secret secret;
    try {
      secret = new Secret(TextFile.read(file).strip());
    } catch (IOException e) {
      throw new UnavailableException(
          "mycelium.oidc.client-secret-file can't be read on this node: " + OperatorWords.reason(e),
          e);
    }
    List<ClientAuthenticationMethod> offered = provider.getTokenEndpointAuthMethods();
    boolean basic =
        offered == null || offered.contains(ClientAuthenticationMethod.CLIENT_SECRET_BASIC);
    return new TokenRequest.Builder(
            provider.getTokenEndpointURI(),
            basic ? new ClientSecretBasic(client, secret) : new ClientSecretPost(client, secret),
            grant)
        .build();
  }

  private Discovered provider() {
    Discovered known = discovered;
    if (known == null || known.stale().isOver()) {
      try {
        OIDCProviderMetadata metadata = metadata();
        JWKSource<SecurityContext> keys =
            JWKSourceBuilder.<SecurityContext>create(
                    metadata.getJWKSetURI().toURL(), url -> new Resource(http.get(url), null))
                .refreshAheadCache(false)
                .build();
        known = new Discovered(metadata, keys, Deadline.after(DISCOVER_EVERY));
        discovered = known;
      } catch (GeneralException | IOException e) {
        throw unavailable(e);
      }
    }
    return known;
  }

  private OIDCProviderMetadata metadata() throws GeneralException, IOException {
    Issuer issuer = new Issuer(settings.issuer());
    OIDCProviderMetadata metadata =
        OIDCProviderMetadata.parse(http.get(OIDCProviderMetadata.resolveURL(issuer)));
    if (!issuer.equals(metadata.getIssuer())) {
      throw new GeneralException("it calls itself " + metadata.getIssuer());
    }
    return metadata;
  }

  private UnavailableException unavailable(Exception cause) {
    return new UnavailableException(
        "the provider %s gives no usable answer (%s); check it and mycelium.oidc.issuer, or use an API token"
            .formatted(settings.issuer(), cause.getMessage()),
        cause);
  }
}
