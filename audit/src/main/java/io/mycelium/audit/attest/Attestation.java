package io.mycelium.audit.attest;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.mycelium.api.NodeId;
import io.mycelium.audit.proof.FleetTrust;
import io.mycelium.audit.proof.NodeKey;
import io.mycelium.cluster.NodeCertificates;
import io.mycelium.distribution.TextFile;
import io.mycelium.distribution.cbor.CborException;
import io.mycelium.distribution.trust.Ed25519;
import io.mycelium.distribution.trust.PublicKeySet;
import io.mycelium.distribution.trust.VerificationException;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.fleet.api.ApiRecord;
import io.mycelium.fleet.api.AuditException;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.Outcome;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Base64;
import java.util.regex.Pattern;

/**
 * A history that a member has signed. Anybody can found a fleet, so the reader must still compare
 * {@code trust} with a digest that they know.
 *
 * @param signedOn by the signer's clock
 * @param publicKey the signer's, as a SubjectPublicKeyInfo
 */
public record Attestation(
    Provenance history, FleetTrust trust, NodeId signer, Instant signedOn, byte[] publicKey) {
  /** The largest proof, which must fit into an answer of the API. */
  public static final int MAX_BYTES = 16 << 20;

  private static final String PAYLOAD_TYPE = "application/vnd.in-toto+json";
  private static final String CHAIN = "mycelium_chain";
  private static final Pattern START = Pattern.compile("\\s*\\{\\s*\"(payload|signatures)");
  private static final int START_BYTES = 256;

  /** The certificates from the root to the signer; none needs the envelope's signature. */
  public record Chain(
      String fleet, byte[] root, byte[] endorsement, byte[] authority, byte[] certificate)
      implements ApiRecord {}

  /** The DSSE envelope of a history. */
  public static JsonNode sign(Provenance history, FleetTrust trust, NodeKey key, Instant now) {
    byte[] payload = Json.write(SlsaStatement.write(history, trust, now)).getBytes(UTF_8);
    JsonNode envelope = envelope(payload, trust, key);
    if (Json.write(envelope).length() >= MAX_BYTES) {
      throw tooLarge();
    }
    return envelope;
  }

  static JsonNode envelope(byte[] payload, FleetTrust trust, NodeKey key) {
    Base64.Encoder base64 = Base64.getEncoder();
    Chain chain =
        new Chain(
            trust.fleet(),
            trust.root().encoded(),
            trust.endorsement(),
            NodeCertificates.encoded(trust.authority()),
            key.certificate());
    ObjectNode envelope = Json.MAPPER.createObjectNode().put("payloadType", PAYLOAD_TYPE);
    envelope
        .put("payload", base64.encodeToString(payload))
        .putArray("signatures")
        .addObject()
        .put("sig", base64.encodeToString(key.signer().sign(signed(payload))))
        .set(CHAIN, Json.MAPPER.valueToTree(chain));
    return envelope;
  }

  /** The refusal of a history that exceeds {@link #MAX_BYTES}. */
  public static AuditException tooLarge() {
    return new AuditException(
        Outcome.Reason.INVALID,
        "the proof would have more than %d MiB; add --no-arguments, attest the result of an earlier step, or use 'mycelium audit export'"
            .formatted(MAX_BYTES >> 20));
  }

  /** DSSE's pre-authentication encoding. No other message that a node signs begins like it. */
  private static byte[] signed(byte[] payload) {
    byte[] start =
        ("DSSEv1 " + PAYLOAD_TYPE.length() + " " + PAYLOAD_TYPE + " " + payload.length + " ")
            .getBytes(UTF_8);
    return ByteBuffer.allocate(start.length + payload.length).put(start).put(payload).array();
  }

  /** Whether a file begins like an envelope; false if it can't be read. */
  public static boolean isIn(Path file) {
    if (!Files.isRegularFile(file)) {
      return false;
    }
    try (InputStream in = Files.newInputStream(file)) {
      return START.matcher(TextFile.lenient(in.readNBytes(START_BYTES))).lookingAt();
    } catch (IOException e) {
      return false;
    }
  }

  /**
   * Verifies the signature and the signer's certificate.
   *
   * @throws IllegalArgumentException with the cause, if the proof is not sound
   */
  public static Attestation read(InputStream in) throws IOException {
    JsonNode envelope = parse(in.readNBytes(MAX_BYTES + 1));
    JsonNode signature =
        envelope
            .path("signatures")
            .valueStream()
            .filter(each -> each.has(CHAIN))
            .findFirst()
            .filter(_ -> envelope.path("payloadType").asText().equals(PAYLOAD_TYPE))
            .orElseThrow(
                () -> new IllegalArgumentException("it is no proof from 'mycelium audit attest'"));
    JsonNode chain = signature.path(CHAIN);
    try {
      FleetTrust trust =
          new FleetTrust(
              chain.path("fleet").asText(),
              PublicKeySet.decode(bytes(chain, "root")),
              NodeCertificates.decoded(bytes(chain, "authority")),
              bytes(chain, "endorsement"));
      byte[] certificate = bytes(chain, "certificate");
      NodeId signer = trust.nodeOf(certificate);
      byte[] key = NodeCertificates.decoded(certificate).getPublicKey().getEncoded();
      byte[] payload = bytes(envelope, "payload");
      if (!Ed25519.verifies(key, signed(payload), bytes(signature, "sig"))) {
        throw new IllegalArgumentException(
            "its history was changed after it was signed; get a sound copy");
      }
      JsonNode statement = Json.MAPPER.readTree(new String(payload, UTF_8));
      Provenance history = SlsaStatement.read(statement, trust);
      return new Attestation(history, trust, signer, SlsaStatement.signedOn(statement), key);
    } catch (CertificateException | CborException | VerificationException e) {
      throw new IllegalArgumentException(
          "its signer is no member of the fleet that it names: " + e.getMessage(), e);
    } catch (JsonProcessingException | DateTimeException | ApiException e) {
      throw new IllegalArgumentException("its statement is malformed", e);
    }
  }

  private static JsonNode parse(byte[] file) {
    if (file.length > MAX_BYTES) {
      throw new IllegalArgumentException(
          "it has more than %d MiB, the limit of a proof; name the file from 'mycelium audit attest'"
              .formatted(MAX_BYTES >> 20));
    }
    String text = TextFile.lenient(file);
    try {
      return Json.MAPPER.readTree(text);
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException(
          START.matcher(text).lookingAt()
              ? "it is cut or damaged, with %d bytes; get a sound copy".formatted(file.length)
              : "it is no proof from 'mycelium audit attest'",
          e);
    }
  }

  /** DSSE allows both alphabets of base64. */
  private static byte[] bytes(JsonNode object, String field) {
    try {
      return Base64.getDecoder()
          .decode(object.path(field).asText().replace('-', '+').replace('_', '/'));
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "its field '%s' is damaged; get a sound copy".formatted(field), e);
    }
  }

  /** The signer's public key in PEM. */
  public String pem() {
    return "-----BEGIN PUBLIC KEY-----\n%s\n-----END PUBLIC KEY-----"
        .formatted(Base64.getEncoder().encodeToString(publicKey));
  }
}
