package io.mycelium.audit.proof;

import io.mycelium.distribution.Digest;
import io.mycelium.distribution.MerkleRange;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.Records;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * How the tree over the feed grew in one round of a member that reads the feed. It is a proof of
 * consistency: only the tree from before that round gives the root with these subtrees.
 *
 * @param subtrees cover the new leaves; none if the member knows no earlier round
 * @param size the number of leaves afterwards
 * @param root the root over them
 * @param lastIndex the index of the last of these events
 * @param lastDigest the SHA-256 of its envelope
 */
public record TreeStep(
    List<MerkleRange.Subtree> subtrees, long size, byte[] root, long lastIndex, byte[] lastDigest) {
  /** Copies the list. */
  public TreeStep {
    subtrees = List.copyOf(subtrees);
  }

  /** The form between members. */
  public record Steps(List<TreeStep> steps) {}

  /** As JSON. */
  public static String encode(List<TreeStep> steps) {
    return Json.write(new Steps(steps));
  }

  /** Reads the form of {@link #encode}; no value for any other text. */
  public static Optional<List<TreeStep>> decode(String json) {
    byte[] bytes = json.getBytes(StandardCharsets.UTF_8);
    try {
      Steps read = Records.read(Json.readObject(bytes, "the steps of the tree"), Steps.class);
      return Optional.of(read.steps()).filter(all -> all.stream().allMatch(TreeStep::isWhole));
    } catch (RuntimeException e) {
      return Optional.empty();
    }
  }

  private boolean isWhole() {
    return lastIndex > 0
        && subtrees.stream().map(MerkleRange.Subtree::digest).allMatch(Objects::nonNull);
  }

  /** Whether the step adds leaves to the tree that these subtrees make up. */
  boolean continues(List<MerkleRange.Subtree> before) {
    MerkleRange tree = new MerkleRange(0);
    for (MerkleRange.Subtree next : Stream.concat(before.stream(), subtrees.stream()).toList()) {
      if (!tree.fits(next.level())) {
        return false;
      }
      tree.add(next);
    }
    return !subtrees.isEmpty() && endsAt(tree.end(), tree.root());
  }

  boolean endsAt(long leaves, Digest rootOfLeaves) {
    return leaves == size && Arrays.equals(rootOfLeaves.bytes(), root);
  }
}
