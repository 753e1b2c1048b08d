package io.mycelium.node.content;

import io.mycelium.actors.job.ItemPage;
import io.mycelium.actors.job.JobPlan;
import io.mycelium.distribution.Digest;
import java.util.Arrays;
import java.util.Base64;
import java.util.BitSet;
import java.util.Optional;

/**
 * The keys of one page of items.
 *
 * @param content the digest of the page in plain, by which a repeated upload is recognised; empty
 *     once an item is erased, because it would let a reader test a guess
 * @param erased the positions of the erased items, whose keys are zeros
 * @param keys one for each item; none for a page that is not encrypted
 */
public record PageKeys(Digest page, String content, int items, BitSet erased, byte[] keys) {
  static PageKeys ofPlain(JobPlan.Page page) {
    return new PageKeys(
        page.digest(), page.digest().hex(), page.items(), new BitSet(), new byte[0]);
  }

  static PageKeys parse(String text) {
    String[] fields = text.split(",", -1);
    return new PageKeys(
        new Digest(fields[0]),
        fields[1],
        Integer.parseInt(fields[2]),
        BitSet.valueOf(Base64.getDecoder().decode(fields[3])),
        Base64.getDecoder().decode(fields[4]));
  }

  /** The stored form. */
  String text() {
    Base64.Encoder base64 = Base64.getEncoder();
    return String.join(
        ",",
        page.hex(),
        content,
        Integer.toString(items),
        base64.encodeToString(erased.toByteArray()),
        base64.encodeToString(keys));
  }

  /** The same without the keys of the items from one position up to another. */
  PageKeys without(int from, int to) {
    BitSet gone = BitSet.valueOf(erased.toByteArray());
    gone.set(from, to);
    byte[] left = keys.clone();
    if (left.length > 0) {
      Arrays.fill(left, from * InputCipher.KEY_BYTES, to * InputCipher.KEY_BYTES, (byte) 0);
    }
    return new PageKeys(page, "", items, gone, left);
  }

  /** The stored item at a position, decrypted; empty if it is erased. */
  public Optional<ItemPage.Item> decrypted(int position, ItemPage.Item item) {
    return erased.get(position)
        ? Optional.empty()
        : Optional.of(keys.length == 0 ? item : run(keys, position, item));
  }

  /** Encrypts or decrypts an item. */
  static ItemPage.Item run(byte[] keys, int position, ItemPage.Item item) {
    byte[] input = item.input();
    return input == null
        ? item
        : new ItemPage.Item(item.name(), InputCipher.run(keys, position, input), item.files());
  }

  @Override
  public String toString() {
    return "the keys of page " + page;
  }
}
