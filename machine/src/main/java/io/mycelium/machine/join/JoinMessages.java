package io.mycelium.machine.join;

import static io.mycelium.fleet.api.ApiError.CONFLICT;
import static io.mycelium.fleet.api.ApiError.FORBIDDEN;
import static io.mycelium.fleet.api.ApiError.INVALID;
import static io.mycelium.fleet.api.ApiError.OVERLOADED;
import static io.mycelium.fleet.api.ApiError.UNAVAILABLE;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.mycelium.cluster.NodeIdentity;
import io.mycelium.fleet.api.Access;
import io.mycelium.fleet.api.Field;
import io.mycelium.fleet.routes.Body;
import io.mycelium.fleet.routes.DrainWork;
import io.mycelium.fleet.routes.MachinesApi;
import io.mycelium.fleet.routes.Operation;
import io.mycelium.machine.identity.FleetMember;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.spec.X509EncodedKeySpec;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The JSON bodies of joining and renewal. Byte arrays are written in base64. */
public final class JoinMessages {
  public static final Operation<Request, Object> JOIN =
      MachinesApi.API
          .post(
              "/v1/join",
              "join",
              Body.json(Object.class, Checked.class, Grant.class),
              "Checks or admits a machine; sent by 'mycelium join'")
          .needs(Access.PUBLIC)
          .takes(Body.json(Request.class), MachinesApi.MAX_BYTES)
          .fails(INVALID, FORBIDDEN, CONFLICT, OVERLOADED, UNAVAILABLE);

  public static final Operation<Renewal, Renewed> RENEW =
      MachinesApi.API
          .post(
              "/v1/certificates",
              "renewCertificate",
              Body.json(Renewed.class),
              "Renews a node's certificate; sent by the node, and signed with its key")
          .needs(Access.PUBLIC)
          .takes(Body.json(Renewal.class), MachinesApi.MAX_BYTES)
          .fails(INVALID, FORBIDDEN, CONFLICT, OVERLOADED, UNAVAILABLE);

  public static final Operation<Leaving, DrainWork> LEAVE =
      MachinesApi.API
          .post(
              "/v1/leave",
              "leave",
              Body.json(DrainWork.class),
              "Drains or removes the worker that has signed the request; sent by 'mycelium leave'")
          .needs(Access.PUBLIC)
          .takes(Body.json(Leaving.class), MachinesApi.MAX_BYTES)
          .fails(INVALID, FORBIDDEN, CONFLICT, OVERLOADED, UNAVAILABLE);

  /** The role of a machine that can only be a member. */
  public static final String MEMBER = "member";

  static final String WORKER = "worker";

  /** The role of a machine that becomes a worker if the fleet or the token demands that. */
  static final String ANY = "any";

  private static final String ALGORITHM = "Ed25519";

  private JoinMessages() {}

  /**
   * Asks for admission.
   *
   * @param version the version of the machine's program
   * @param timeMs the machine's clock
   * @param name the wanted name; may be empty
   * @param signature by the node's key, over {@link #joinStatement}
   * @param nonce the text that the machine answers on its ports during the check
   * @param commit false to check only
   * @param role a worker sends no host, address, ports and nonce
   */
  @Field(schema = "JoinRequest")
  public record Request(
      String version,
      long timeMs,
      String secret,
      String name,
      byte[] publicKey,
      byte[] signature,
      String host,
      String ip,
      List<Integer> ports,
      String nonce,
      boolean commit,
      @Field(oneOf = "member worker any", orElse = "\"member\"")
          @JsonInclude(JsonInclude.Include.NON_NULL)
          String role) {
    @Override
    public String toString() {
      return "Request[" + host + "]";
    }
  }

  /**
   * The answer to a request that only checks.
   *
   * @param authorities the URLs to ask instead, if this node can't admit; otherwise empty
   * @param cassandra the servers of the journal's store, of which the machine must reach one
   * @param ports the node's cluster and data ports as HOST:PORT, which the machine must reach; for
   *     a worker the gateways, of which it must reach one
   * @param worker why the machine becomes a worker; null for a member
   * @param store the scheme of the journal's address; null for Cassandra, and for a worker
   */
  @Field(schema = "JoinCheck")
  public record Checked(
      List<String> authorities,
      List<String> cassandra,
      List<String> ports,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String worker,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String store) {
    /** An answer that names no store. */
    public Checked(
        List<String> authorities,
        List<String> cassandra,
        List<String> ports,
        @Nullable String worker) {
      this(authorities, cassandra, ports, worker, null);
    }
  }

  /**
   * The answer to a request that commits.
   *
   * @param authorityKey in PKCS #8; empty unless the token grants it
   * @param revoked the reason for each revoked node id
   * @param roster for a worker, the members and itself
   */
  @Field(schema = "JoinGrant")
  public record Grant(
      String fleet,
      String name,
      String zone,
      byte[] certificate,
      byte[] authority,
      byte[] authorityKey,
      byte[] root,
      byte[] endorsement,
      Map<String, String> revoked,
      FleetSettings settings,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable List<FleetMember> roster) {
    @Override
    public String toString() {
      return "Grant[" + name + "]";
    }
  }

  /** Asks for a new certificate; the signature is over {@link #renewalStatement}. */
  public record Renewal(byte[] certificate, String host, long timeMs, byte[] signature) {}

  /** The answer to a renewal. */
  public record Renewed(byte[] certificate) {}

  /**
   * A step of a worker that leaves; the signature is over {@link #statement}.
   *
   * @param id names the drain, so that a repeated request follows it
   * @param timeoutSeconds how long the drain moves tasks
   * @param remove false to drain
   * @param incarnation of the process that the sender's directory runs or has just stopped, or 0
   */
  public record Leaving(
      byte[] certificate,
      String id,
      long timeoutSeconds,
      boolean remove,
      long incarnation,
      long timeMs,
      byte[] signature) {
    String statement(String fleet) {
      return "mycelium/leave/1\n%s\n%b\n%d\n%d\n%d\n%s"
          .formatted(fleet, remove, incarnation, timeoutSeconds, timeMs, id);
    }

    Leaving signedBy(NodeIdentity worker) {
      byte[] signed = sign(worker.key(), statement(worker.fleet()));
      return new Leaving(certificate, id, timeoutSeconds, remove, incarnation, timeMs, signed);
    }
  }

  public static String joinStatement(String secret) {
    return "mycelium/join/1\n" + secret;
  }

  static String renewalStatement(String fleet, String host, long timeMs) {
    return "mycelium/renewal/1\n%s\n%s\n%d".formatted(fleet, host, timeMs);
  }

  public static byte[] sign(PrivateKey key, String statement) {
    try {
      Signature signer = Signature.getInstance(ALGORITHM);
      signer.initSign(key);
      signer.update(statement.getBytes(StandardCharsets.UTF_8));
      return signer.sign();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("the node's key can't sign", e);
    }
  }

  /** The public key, if its owner has signed the statement. */
  static Optional<PublicKey> signer(byte[] publicKey, String statement, byte[] signature) {
    try {
      PublicKey key =
          KeyFactory.getInstance(ALGORITHM).generatePublic(new X509EncodedKeySpec(publicKey));
      Signature verifier = Signature.getInstance(ALGORITHM);
      verifier.initVerify(key);
      verifier.update(statement.getBytes(StandardCharsets.UTF_8));
      return verifier.verify(signature) ? Optional.of(key) : Optional.empty();
    } catch (GeneralSecurityException e) {
      return Optional.empty();
    }
  }
}
