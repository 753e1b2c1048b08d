package io.mycelium.audit.proof;

import io.mycelium.distribution.AtomicFile;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.MerkleRange;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The complete subtrees of a node's latest checkpoint, from which it can go on signing after a
 * start. The file is disposable, and counts only if it gives the checkpoint's root.
 *
 * @param last the last leaf of the tree
 */
record SignedTree(List<MerkleRange.Subtree> subtrees, Leaf last) {
  static final String NAME = "checkpoints.tree";

  private static final Logger LOG = LoggerFactory.getLogger(SignedTree.class);

  static Optional<SignedTree> read(Path node, Checkpoint latest) {
    int length = Leaf.BYTES + Long.bitCount(latest.size()) * Digest.BYTES;
    try (InputStream file = Files.newInputStream(node.resolve(NAME))) {
      ByteBuffer in = ByteBuffer.wrap(file.readNBytes(length));
      Leaf last = Leaf.read(in);
      MerkleRange tree = new MerkleRange(0);
      for (long rest = latest.size(); rest > 0; rest -= Long.highestOneBit(rest)) {
        byte[] digest = new byte[Digest.BYTES];
        in.get(digest);
        tree.add(
            new MerkleRange.Subtree(Long.numberOfTrailingZeros(Long.highestOneBit(rest)), digest));
      }
      return tree.root().equals(latest.root()) && last.index() == latest.last().index()
          ? Optional.of(new SignedTree(tree.subtrees(), last))
          : Optional.empty();
    } catch (IOException | BufferUnderflowException e) {
      LOG.debug("the tree is computed from the whole feed", e);
      return Optional.empty();
    }
  }

  void write(Path node) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.writeBytes(last.bytes());
    subtrees.forEach(subtree -> out.writeBytes(subtree.digest()));
    AtomicFile.replace(node.resolve(NAME), draft -> Files.write(draft, out.toByteArray()));
  }
}
