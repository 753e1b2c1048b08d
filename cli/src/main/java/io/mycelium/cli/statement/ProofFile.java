package io.mycelium.cli.statement;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.actors.spore.CardCodec;
import io.mycelium.actors.spore.CardRefusedException;
import io.mycelium.actors.spore.LogHead;
import io.mycelium.actors.spore.NodeCard;
import io.mycelium.api.ComponentId;
import io.mycelium.audit.views.ReleaseView;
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
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.operator.RefusedException;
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

  private ProofFile() {}

  /**
   * Writes a proof.
   *
   * @param witnesses what a node says of those who vouch for the log
   */
  public static JsonNode of(
      String release, ReleaseProof proof, ReleaseLog log, JsonNode witnesses) {
    List<Map<String, Object>> vouches = new ArrayList<>();
    for (JsonNode witness : witnesses) {
      JsonNode facts = witness.path("facts");
      long index = facts.path("index").asLong();
      // One that is ahead of the node that was asked proves nothing of the log that it gave.
      if (index <= log.head().lastIndex()) {
        vouches.add(
            Map.of(
                "kind", facts.path("kind").asText(),
                "signed", facts.path("signed").asText(),
                "path", path(log.pathSince(index))));
      }
    }
    Map<String, Object> facts = new LinkedHashMap<>();
    facts.put("version", VERSION);
    facts.put("root-key", text(proof.firstKey().encoded()));
    facts.put("last-index", proof.head().lastIndex());
    facts.put("head", proof.head().root().hex());
    facts.put(
        "statements",
        proof.parts().stream()
            .map(
                part ->
                    Map.of(
                        "index", part.index(),
                        "statement", text(part.signed().cose()),
                        "path", path(part.path())))
            .toList());
    facts.put("witnesses", vouches);
    return Json.MAPPER.valueToTree(new Resource(release, facts));
  }

  private static List<String> path(List<Digest> digests) {
    return digests.stream().map(Digest::hex).toList();
  }

  private static String text(byte[] bytes) {
    return Base64.getEncoder().encodeToString(bytes);
  }

  /**
   * Checks a proof from the first root key on, and says in words what it shows.
   *
   * @param fleet the id of that key
   * @param trusted the ids of witnesses, from somebody who is trusted; each must have signed the
   *     log with the release. Whoever may publish can make up a log, but not their signatures.
   * @throws RefusedException if it shows nothing
   */
  public static Resource check(JsonNode file, KeyId fleet, Set<String> trusted) {
    try {
      JsonNode facts = file.path("facts");
      if (facts.path("version").asInt() != VERSION) {
        throw new RefusedException(
            "this is not a proof of version %d, which this program reads".formatted(VERSION));
      }
      ReleaseProof proof = read(facts);
      return new Checked(file.path("name").asText(), proof, proof.verify(fleet))
          .with(facts, trusted);
    } catch (VerificationException | IllegalArgumentException e) {
      throw new RefusedException("the proof is refused: " + e.getMessage(), e);
    } catch (IOException e) {
      throw new RefusedException("the proof is refused: " + RefusedException.reason(e), e);
    }
  }

  private static ReleaseProof read(JsonNode facts) throws IOException {
    List<ReleaseProof.Part> parts = new ArrayList<>();
    for (JsonNode part : facts.path("statements")) {
      parts.add(
          new ReleaseProof.Part(
              part.path("index").asLong(),
              new SignedStatement(part.path("statement").binaryValue()),
              path(part.path("path"))));
    }
    return new ReleaseProof(
        PublicKeySet.decode(facts.path("root-key").binaryValue()),
        new TreeHead(facts.path("last-index").asLong(), Digest.ofHex(facts.path("head").asText())),
        parts);
  }

  private static List<Digest> path(JsonNode digests) {
    List<Digest> path = new ArrayList<>();
    digests.forEach(digest -> path.add(Digest.ofHex(digest.asText())));
    return path;
  }

  /** A proof whose statements are proven; who has witnessed them is still to be seen. */
  private record Checked(String name, ReleaseProof proof, ReleaseLog shown) {
    Resource with(JsonNode facts, Set<String> trusted) throws IOException {
      Release release =
          shown.components().stream()
              .flatMap(component -> shown.releases(component).stream())
              .filter(each -> nameOf(each).equals(name))
              .findFirst()
              .orElseThrow(
                  () -> new RefusedException("the proof has no release with its name, " + name));
      SortedSet<String> members = new TreeSet<>();
      SortedSet<String> outside = new TreeSet<>();
      for (JsonNode witness : facts.path("witnesses")) {
        byte[] signed = witness.path("signed").binaryValue();
        List<Digest> path = path(witness.path("path"));
        if (witness.path("kind").asText().equals("outside")) {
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
