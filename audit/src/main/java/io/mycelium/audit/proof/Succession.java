package io.mycelium.audit.proof;

import io.mycelium.actors.spore.CardSigner;
import io.mycelium.cluster.Authorities;
import io.mycelium.cluster.FleetAuthority;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.cbor.CborException;
import io.mycelium.distribution.cbor.CborReader;
import io.mycelium.distribution.cbor.CborWriter;
import io.mycelium.distribution.cose.CoseSign;
import io.mycelium.distribution.trust.Ed25519;
import io.mycelium.distribution.trust.KeyGroup;
import io.mycelium.distribution.trust.KeyId;
import io.mycelium.distribution.trust.PublicKeySet;
import io.mycelium.distribution.trust.RootOfTrust;
import io.mycelium.distribution.trust.SigningKey;
import io.mycelium.distribution.trust.VerificationException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The root's statement that a fleet has a new certificate authority. It names all authorities so
 * far and the nodes that keep their certificates, and it carries the rotations of the root. So it
 * can be verified with an earlier root alone, by a node that was off or by the reader of a file.
 * One that is decoded is only well-formed.
 */
public final class Succession {
  /** The longest encoded form, which must fit into an answer of the API. */
  public static final int MAX_BYTES = 5 << 19;

  private static final String CONTENT_TYPE = "application/vnd.mycelium.succession+cbor";
  private static final int PARTS = 4;
  private static final int FIELDS = 6;
  private static final int MAX_ITEMS = 1 << 16;

  /** The first byte of the encoded form, a CBOR array; a plain endorsement begins with a tag. */
  private static final byte FIRST_BYTE = (byte) (0x80 + PARTS);

  private final RootChain chain;
  private final CoseSign message;
  private final byte[] acceptance;
  private final String fleet;
  private final List<AuthorityLink> links;
  private final Authorities authorities;

  private Succession(
      PublicKeySet firstKey, List<byte[]> rotations, CoseSign message, byte[] acceptance) {
    this.message = message;
    this.acceptance = acceptance;
    CborReader in = new CborReader(message.payload(), MAX_BYTES);
    var _ = in.array(FIELDS);
    this.fleet = in.text(MAX_BYTES);
    boolean ofThisRoot = Arrays.equals(in.bytes(Digest.BYTES), firstKey.id().bytes());
    this.chain = new RootChain(firstKey, in.integer(1, Integer.MAX_VALUE), rotations);
    this.links = read(in).stream().map(AuthorityLink::decode).toList();
    this.authorities =
        new Authorities(links.stream().map(AuthorityLink::authority).toList(), ids(in), ids(in));
    in.end();
    if (!ofThisRoot || links.isEmpty()) {
      throw new IllegalArgumentException("it names another root key, or no authority");
    }
  }

  /**
   * A succession that the root has not signed yet.
   *
   * @param earlier the authorities so far
   * @param members the ids of the nodes that keep a member's certificate
   * @param workers the ids of the other nodes
   */
  public static Succession draft(
      RootChain chain,
      List<AuthorityLink> earlier,
      FleetAuthority next,
      Set<String> members,
      Set<String> workers) {
    KeyId root = chain.firstKey().id();
    CborWriter out =
        new CborWriter()
            .array(FIELDS)
            .text(next.fleet())
            .bytes(root.bytes())
            .integer(chain.oldest());
    AuthorityLink last = AuthorityLink.of(next.certificate(), next.certificate(), next.key(), root);
    write(out, Stream.concat(earlier.stream(), Stream.of(last)).map(AuthorityLink::encoded));
    write(out, members.stream().sorted().map(HexFormat.of()::parseHex));
    byte[] payload = write(out, workers.stream().sorted().map(HexFormat.of()::parseHex)).toBytes();
    return new Succession(
        chain.firstKey(),
        chain.rotations(),
        CoseSign.unsigned(CONTENT_TYPE, payload),
        CardSigner.of(next.certificate().getPublicKey(), next.key()).sign(accepted(payload)));
  }

  private static byte[] accepted(byte[] payload) {
    return (CONTENT_TYPE + "\n" + Digest.of(payload).hex()).getBytes(StandardCharsets.UTF_8);
  }

  /** The succession in these bytes; empty if they are none, such as a plain endorsement. */
  public static Optional<Succession> in(byte[] encoded) {
    if (encoded.length == 0 || encoded[0] != FIRST_BYTE) {
      return Optional.empty();
    }
    try {
      CborReader in = new CborReader(encoded, MAX_BYTES);
      var _ = in.array(PARTS);
      Succession read =
          new Succession(
              PublicKeySet.decode(in.bytes(MAX_BYTES)),
              read(in),
              CoseSign.parse(in.bytes(MAX_BYTES), CONTENT_TYPE, MAX_BYTES),
              in.bytes(MAX_BYTES));
      in.end();
      return Optional.of(read);
    } catch (CborException | VerificationException | IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  /** As CBOR. */
  public byte[] encoded() {
    CborWriter out = new CborWriter().array(PARTS).bytes(chain.firstKey().encoded());
    return write(out, chain.rotations().stream())
        .bytes(message.toBytes())
        .bytes(acceptance)
        .toBytes();
  }

  private static CborWriter write(CborWriter out, Stream<byte[]> items) {
    List<byte[]> all = items.toList();
    out.array(all.size());
    all.forEach(out::bytes);
    return out;
  }

  private static List<byte[]> read(CborReader in) {
    List<byte[]> items = new ArrayList<>();
    for (int left = in.array(MAX_ITEMS); left > 0; left--) {
      items.add(in.bytes(MAX_BYTES));
    }
    return items;
  }

  private static Set<String> ids(CborReader in) {
    return read(in).stream().map(HexFormat.of()::formatHex).collect(Collectors.toSet());
  }

  /** The fleet's id. */
  public String fleet() {
    return fleet;
  }

  /** The authorities, and the nodes that keep their certificates. */
  public Authorities authorities() {
    return authorities;
  }

  /** The same authorities, each with its proof of the root. */
  public List<AuthorityLink> links() {
    return links;
  }

  /** The keys that claim to have signed. */
  public Set<KeyId> signers() {
    return message.claimedSigners();
  }

  /** The roots up to the one that must sign. */
  public RootChain chain() {
    return chain;
  }

  /**
   * The root that must sign.
   *
   * @throws VerificationException if a rotation is not genuine
   */
  public RootOfTrust root() {
    return chain.roots().getLast();
  }

  /** The same with one signature more; refuses a key whose signature would not count. */
  public Succession signedBy(SigningKey key) {
    var _ = keyOf(root().root(), key.id());
    return new Succession(chain.firstKey(), chain.rotations(), message.signedBy(key), acceptance);
  }

  private static PublicKeySet keyOf(KeyGroup root, KeyId id) {
    return root.key(id)
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "key %s is not of the fleet's root, which is %s".formatted(id, root)));
  }

  /**
   * Why this is not the word of the last root in its chain; empty if it is. The caller must know
   * one of the chain's roots, since anybody can write a chain that omits the first.
   */
  public Optional<String> fault(String ofFleet, PublicKeySet ofFirstKey) {
    if (!fleet.equals(ofFleet) || !chain.firstKey().equals(ofFirstKey)) {
      return Optional.of("it is of another fleet");
    }
    try {
      KeyGroup root = root().root();
      if (!root.isSatisfiedBy(signers())) {
        return Optional.of(
            "%d keys of the root have signed it, and %d must"
                .formatted(root.count(signers()), root.threshold()));
      }
      var _ = message.verify(id -> keyOf(root, id));
    } catch (VerificationException | IllegalArgumentException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    }
    byte[] newest = authorities.current().getPublicKey().getEncoded();
    return Ed25519.verifies(newest, accepted(message.payload()), acceptance)
            && links.stream().allMatch(link -> link.proves(fleet, ofFirstKey.id()))
        ? Optional.empty()
        : Optional.of("an authority in it does not belong to this root");
  }
}
