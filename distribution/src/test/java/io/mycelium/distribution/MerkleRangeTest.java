package io.mycelium.distribution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class MerkleRangeTest {
  private static final List<byte[]> LEAVES =
      IntStream.range(0, 21).mapToObj(i -> new byte[] {(byte) i}).toList();

  @Test
  void root_withAnyRunReplacedByItsSubtrees_isThatOfTheTree() {
    for (int size = 0; size <= LEAVES.size(); size++) {
      for (int from = 0; from <= size; from++) {
        for (int to = from; to <= size; to++) {
          MerkleRange run = new MerkleRange(from);
          LEAVES.subList(from, to).forEach(run::addLeaf);
          MerkleRange all = new MerkleRange(0);
          LEAVES.subList(0, from).forEach(all::addLeaf);
          run.subtrees().forEach(all::add);
          LEAVES.subList(to, size).forEach(all::addLeaf);

          assertThat(all.root()).isEqualTo(MerkleTree.root(LEAVES.subList(0, size)));
          assertThat(all.subtrees()).hasSize(Integer.bitCount(size));
        }
      }
    }
  }

  @Test
  void add_ofAnUnalignedSubtree_isRefused() {
    MerkleRange range = new MerkleRange(2);

    assertThatIllegalArgumentException()
        .isThrownBy(() -> range.add(new MerkleRange.Subtree(2, new byte[Digest.BYTES])));
  }
}
