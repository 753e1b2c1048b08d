package io.mycelium.actors.spore;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.dataformat.cbor.CBORFactory;
import com.fasterxml.jackson.dataformat.cbor.CBORGenerator;
import io.mycelium.actors.node.NodeKind;
import io.mycelium.api.NodeId;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.trust.Ed25519;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;

/**
 * Signed cards as bytes: a CBOR array of the payload and its Ed25519 signature. Both are in the
 * canonical form of deterministic CBOR (RFC 8949, 4.2.1), and any other is refused. {@code
 * docs/reference/data-plane.md#node-cards} says what each byte means.
 */
public final class CardCodec {
  private static final int FORMAT = 2;
  private static final int SIGNED_FIELDS = 2;
  private static final int FIELDS = 20;
  private static final int MAX_KEY_BYTES = 64;
  // Keeps a signature on a card from being taken for a signature on anything else.
  private static final byte[] DOMAIN = "mycelium-card-2\0".getBytes(US_ASCII);
  private static final CBORFactory CBOR = new CBORFactory();

  private CardCodec() {}

  /** Signs a node's facts; refuses a card over the size limit. */
  public static NodeCard sign(CardSigner signer, CardVersion version, CardFacts facts) {
    byte[] payload = payload(signer.publicKey(), version, facts);
    byte[] signature = signer.sign(message(payload));
    byte[] signed = signed(payload, signature);
    if (signed.length > NodeCard.MAX_BYTES) {
      throw new IllegalArgumentException(
          "the card of this node has %d bytes, at most %d are allowed: shorten zone or addresses"
              .formatted(signed.length, NodeCard.MAX_BYTES));
    }
    return new NodeCard(signer.node(), version, facts, signed);
  }

  /**
   * Reads and verifies a card.
   *
   * @throws CardRefusedException if the card is malformed, or not signed by its node
   */
  public static NodeCard verify(byte[] signed) {
    if (signed.length > NodeCard.MAX_BYTES) {
      throw new CardRefusedException(
          "a card has %d bytes, at most %d are allowed"
              .formatted(signed.length, NodeCard.MAX_BYTES));
    }
    try (JsonParser in = CBOR.createParser(signed)) {
      expect(in, JsonToken.START_ARRAY);
      byte[] payload = bytes(in);
      byte[] signature = bytes(in);
      if (!Arrays.equals(signed, signed(payload, signature))) {
        throw new CardRefusedException("a signed card is not in canonical form");
      }
      return verified(payload, signature, signed);
    } catch (IOException | UncheckedIOException | IllegalArgumentException e) {
      throw new CardRefusedException("%d bytes are not a valid card".formatted(signed.length), e);
    }
  }

  private static NodeCard verified(byte[] payload, byte[] signature, byte[] signed)
      throws IOException {
    try (JsonParser in = CBOR.createParser(payload)) {
      expect(in, JsonToken.START_ARRAY);
      long format = number(in);
      if (format != FORMAT) {
        throw new CardRefusedException(
            "card format %d is not known, this program reads %d".formatted(format, FORMAT));
      }
      byte[] publicKey = bytes(in);
      CardVersion version = new CardVersion(number(in), number(in), number(in));
      CardFacts facts = facts(in);
      expect(in, JsonToken.END_ARRAY);
      if (!Arrays.equals(payload, payload(publicKey, version, facts))) {
        throw new CardRefusedException("a card is not in canonical form");
      }
      check(publicKey, payload, signature);
      return new NodeCard(new NodeId(Digest.of(publicKey).hex()), version, facts, signed);
    }
  }

  private static void check(byte[] publicKey, byte[] payload, byte[] signature) {
    if (publicKey.length > MAX_KEY_BYTES) {
      throw new CardRefusedException(
          "the key of a card has %d bytes, at most %d are allowed"
              .formatted(publicKey.length, MAX_KEY_BYTES));
    }
    if (!Ed25519.verifies(publicKey, message(payload), signature)) {
      throw new CardRefusedException(
          "the signature of a card of node %s is wrong".formatted(Digest.of(publicKey)));
    }
  }

  private static byte[] message(byte[] payload) {
    byte[] message = Arrays.copyOf(DOMAIN, DOMAIN.length + payload.length);
    System.arraycopy(payload, 0, message, DOMAIN.length, payload.length);
    return message;
  }

  private static byte[] signed(byte[] payload, byte[] signature) {
    return write(
        out -> {
          out.writeStartArray(null, SIGNED_FIELDS);
          out.writeBinary(payload);
          out.writeBinary(signature);
          out.writeEndArray();
        });
  }

  private static byte[] payload(byte[] publicKey, CardVersion version, CardFacts facts) {
    return write(
        out -> {
          out.writeStartArray(null, FIELDS);
          out.writeNumber(FORMAT);
          out.writeBinary(publicKey);
          out.writeNumber(version.incarnation());
          out.writeNumber(version.counter());
          out.writeNumber(version.writtenAtMs());
          out.writeString(facts.fleet());
          out.writeString(facts.kind().name());
          out.writeString(facts.zone());
          out.writeString(facts.host());
          out.writeNumber(facts.dataPort());
          out.writeString(facts.http());
          out.writeNumber(facts.capacity().cpuIdlePermille());
          out.writeNumber(facts.capacity().memoryFreeBytes());
          out.writeNumber(facts.capacity().memoryTotalBytes());
          out.writeNumber(facts.capacity().diskFreeBytes());
          out.writeBinary(facts.holdings().bits());
          out.writeBinary(facts.holdings().digest().bytes());
          out.writeNumber(facts.drained() ? 1 : 0);
          out.writeNumber(facts.releases().size());
          out.writeBinary(facts.releases().treeHead().bytes());
          out.writeEndArray();
        });
  }

  private static CardFacts facts(JsonParser in) throws IOException {
    return new CardFacts(
        string(in),
        NodeKind.valueOf(string(in)),
        string(in),
        string(in),
        Math.toIntExact(Math.min(number(in), Integer.MAX_VALUE)),
        string(in),
        new CardCapacity(
            Math.toIntExact(Math.min(number(in), Integer.MAX_VALUE)),
            number(in),
            number(in),
            number(in)),
        HoldingsFilter.received(bytes(in), Digest.ofRaw(bytes(in))),
        number(in) == 1,
        new LogHead(number(in), Digest.ofRaw(bytes(in))));
  }

  private static String string(JsonParser in) throws IOException {
    expect(in, JsonToken.VALUE_STRING);
    return in.getText();
  }

  // A card has no negative number, so that none can overflow a cast on the way.
  private static long number(JsonParser in) throws IOException {
    expect(in, JsonToken.VALUE_NUMBER_INT);
    long value = in.getLongValue();
    if (value < 0) {
      throw new CardRefusedException("a card has the negative number " + value);
    }
    return value;
  }

  private static byte[] bytes(JsonParser in) throws IOException {
    expect(in, JsonToken.VALUE_EMBEDDED_OBJECT);
    return in.getBinaryValue();
  }

  private static void expect(JsonParser in, JsonToken wanted) throws IOException {
    JsonToken actual = in.nextToken();
    if (actual != wanted) {
      throw new CardRefusedException(
          "a card has %s where %s is expected".formatted(actual, wanted));
    }
  }

  private static byte[] write(Encoding encoding) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (CBORGenerator out = CBOR.createGenerator(bytes)) {
      encoding.to(out);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteArray();
  }

  @FunctionalInterface
  private interface Encoding {
    void to(CBORGenerator out) throws IOException;
  }
}
