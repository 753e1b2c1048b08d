package io.mycelium.cli.statement;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.mycelium.actors.spore.CardCodec;
import io.mycelium.actors.spore.CardRefusedException;
import io.mycelium.actors.spore.LogHead;
import io.mycelium.actors.spore.NodeCard;
import io.mycelium.api.ComponentId;
import io.mycelium.audit.views.ReleaseView;
import io.mycelium.cli.client.Answers;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.release.Release;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.distribution.release.ReleaseProof;
import io.mycelium.distribution.release.SignedStatement;
import io.mycelium.distribution.release.TreeHead;
import io.mycelium.distribution.release.WitnessedHead;
import io.mycelium.distribution.trust.KeyGroup;
import io.mycelium.distribution.trust.KeyId;
import io.mycelium.distribution.trust.PublicKeySet;
import io.mycelium.distribution.trust.VerificationException;
import io.mycelium.fleet.api.ApiRecord;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.routes.ReleasesApi.WitnessFacts;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/** A proof of a release as JSON; {@code docs/reference/release-statements.md} specifies it. */
public final class ProofFile {
  private static final int VERSION = 1;

  /** The facts of the file; bytes are in base64. */
  public record Content(
      int version,
      String rootKey,
      long lastIndex,
      String head,
      List<Part> statements,
      List<Witness> witnesses)
      implements ApiRecord {}

  /** A statement, with its path to the head. */
  public record Part(long index, String statement, List<String> path) implements ApiRecord {}

  /** The head that a witness has signed, with its path to the proof's head. */
  public record Witness(String kind, String signed, List<String> path) implements ApiRecord {}

  private ProofFile() {}

  /**
   * Writes a proof.
   *
   * @param witnesses the items of a node's report on the log's witnesses
   */
  public static JsonNode of(
      String release, ReleaseProof proof, ReleaseLog log, JsonNode witnesses) {
    List<Witness> vouches =
        Answers.each(witnesses, WitnessFacts.class)
            // A witness that is ahead of the asked node proves nothing of that node's log.
            .filter(each -> each.index() <= log.head().lastIndex())
            .map(
                each ->
                    new Witness(
                        each.kind(), text(each.signed()), path(log.pathSince(each.index()))))
            .toList();
    List<Part> parts =
        proof.parts().stream()
            .map(part -> new Part(part.index(), text(part.signed().cose()), path(part.path())))
            .toList();
    TreeHead head = proof.head();
    Content content =
        new Content(
            VERSION,
            text(proof.firstKey().encoded()),
            head.lastIndex(),
            head.root().hex(),
            parts,
            vouches);
    return Json.MAPPER.valueToTree(Resource.of(release, content));
  }

  private static List<String> path(List<Digest> digests) {
    return digests.stream().map(Digest::hex).toList();
  }

  private static String text(byte[] bytes) {
    return Base64.getEncoder().encodeToString(bytes);
  }

  /**
   * Verifies a proof from the first root key on, and describes the result.
   *
   * @param fleet the id of that key
   * @param trusted the ids of witnesses, from a trusted source; each must have signed a log with
   *     the release. Any publisher can forge a log, but not these signatures.
   * @throws RefusedException if the proof is not valid
   */
  public static Resource check(JsonNode file, KeyId fleet, Set<String> trusted) {
    try {
      Content facts = Answers.facts(file, Content.class);
      if (facts.version() != VERSION) {
        throw new RefusedException(
            "this is not a proof of version %d, which this program reads".formatted(VERSION));
      }
      ReleaseProof proof = read(facts);
      return new Checked(Answers.name(file), proof, proof.verify(fleet)).with(facts, trusted);
    } catch (VerificationException | IllegalArgumentException e) {
      throw new RefusedException("the proof is refused: " + e.getMessage(), e);
    } catch (IOException e) {
      throw new RefusedException("the proof is refused: " + RefusedException.reason(e), e);
    }
  }

  private static ReleaseProof read(Content facts) throws IOException {
    List<ReleaseProof.Part> parts = new ArrayList<>();
    for (Part part : facts.statements()) {
      parts.add(
          new ReleaseProof.Part(
              part.index(), new SignedStatement(bytes(part.statement())), digests(part.path())));
    }
    return new ReleaseProof(
        PublicKeySet.decode(bytes(facts.rootKey())),
        new TreeHead(facts.lastIndex(), Digest.ofHex(facts.head())),
        parts);
  }

  private static byte[] bytes(String base64) throws IOException {
    return TextNode.valueOf(base64).binaryValue();
  }

  private static List<Digest> digests(List<String> path) {
    return path.stream().map(Digest::ofHex).toList();
  }

  /** A proof whose statements are verified, and whose witnesses are not checked yet. */
  private record Checked(String name, ReleaseProof proof, ReleaseLog shown) {
    Resource with(Content facts, Set<String> trusted) throws IOException {
      Release release =
          shown.components().stream()
              .flatMap(component -> shown.releases(component).stream())
              .filter(each -> nameOf(each).equals(name))
              .findFirst()
              .orElseThrow(
                  () -> new RefusedException("the proof has no release with its name, " + name));
      SortedSet<String> members = new TreeSet<>();
      SortedSet<String> outside = new TreeSet<>();
      for (Witness witness : facts.witnesses()) {
        byte[] signed = bytes(witness.signed());
        List<Digest> path = digests(witness.path());
        if (witness.kind().equals("outside")) {
          WitnessedHead head = WitnessedHead.verify(signed, shown.firstKey().id(), this::witness);
          if (proof.isCoveredBy(head.head(), path)) {
            outside.add(head.witness().hex());
          }
        } else {
          member(signed, path, members);
        }
      }
      requireEnough(outside);
      SortedSet<String> heard = new TreeSet<>(members);
      heard.addAll(outside);
      requireTrusted(trusted, heard);
      return said(release, members, outside);
    }

    private void member(byte[] signed, List<Digest> path, SortedSet<String> members) {
      try {
        NodeCard card = CardCodec.verify(signed);
        LogHead head = card.facts().releases();
        if (proof.isCoveredBy(new TreeHead(head.size(), head.treeHead()), path)) {
          members.add(card.node().value());
        }
      } catch (CardRefusedException e) {
        throw new RefusedException("a witness is refused: " + e.getMessage(), e);
      }
    }

    private PublicKeySet witness(KeyId id) {
      KeyGroup named = shown.root().witnesses();
      if (named == null) {
        throw new RefusedException(
            "the root of the fleet names no witnesses, but %s has signed".formatted(id));
      }
      return named
          .key(id)
          .orElseThrow(
              () ->
                  new RefusedException(
                      "key %s is not a witness; the root of the fleet names %s"
                          .formatted(id, named)));
    }

    private void requireEnough(SortedSet<String> outside) {
      KeyGroup named = shown.root().witnesses();
      if (named != null && outside.size() < named.threshold()) {
        throw new RefusedException(
            "%d of the root's witnesses have signed the log containing %s, %d are required"
                .formatted(outside.size(), name, named.threshold()));
      }
    }

    private void requireTrusted(Set<String> trusted, Set<String> heard) {
      if (heard.isEmpty()) {
        throw new RefusedException(
            "no witness has signed the release log containing %s yet; nodes do so within a minute"
                .formatted(name));
      }
      for (String witness : trusted) {
        if (!heard.contains(witness)) {
          throw new RefusedException(
              "the proof is refused: witness %s has not signed the log containing %s"
                  .formatted(witness, name));
        }
      }
    }

    private Resource said(Release release, SortedSet<String> members, SortedSet<String> outside) {
      Map<String, Object> said = new LinkedHashMap<>();
      said.put("release", name);
      said.put("fleet", shown.firstKey().id().hex());
      said.put("content", release.verified().manifest().root().hex());
      said.put("publishers", release.verified().signers().stream().map(KeyId::hex).toList());
      if (!release.others().isEmpty()) {
        said.put("bundles", ReleaseView.bundles(release));
      }
      said.put(
          "state",
          release.withdrawn().isEmpty() ? "published" : release.isRevoked() ? "revoked" : "yanked");
      said.put("last-index", proof.head().lastIndex());
      said.put("head", proof.head().root().hex());
      said.put("witnesses-outside", List.copyOf(outside));
      said.put("witness-nodes", List.copyOf(members));
      return new Resource(name, said);
    }

    private static String nameOf(Release release) {
      ComponentId component = release.verified().manifest().component();
      return component + "@" + release.verified().manifest().version();
    }
  }
}
