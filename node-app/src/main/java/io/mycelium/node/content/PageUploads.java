package io.mycelium.node.content;

import io.mycelium.actors.job.ItemPage;
import io.mycelium.actors.job.ItemPageActor;
import io.mycelium.distribution.Digest;
import io.mycelium.machine.journal.RecordCopies;
import java.time.Duration;
import java.time.InstantSource;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Encrypts pages of items, and holds their keys for the jobs and schedules that name them. Nobody
 * can ask to erase a page that none has taken, so its keys expire. Blocks.
 */
public record PageUploads(KeyRecords records, InstantSource clock) {
  /** How long a page waits for its first job or schedule. */
  public static final Duration UNUSED_LIMIT = Duration.ofDays(1);

  private static final String PREFIX = "page:";

  /** The page to store in place of a plain one. Its keys are durable. */
  public ItemPage encrypted(ItemPage plain) {
    List<ItemPage.Item> items = plain.items();
    byte[] keys = InputCipher.newKeys(items.size());
    ItemPage page =
        new ItemPage(
            IntStream.range(0, items.size())
                .mapToObj(at -> PageKeys.run(keys, at, items.get(at)))
                .toList(),
            UUID.randomUUID().toString());
    Digest digest = ItemPageActor.digest(page);
    String content = ItemPageActor.digest(plain).hex();
    // INVARIANT: the note precedes the keys, so that no crash leaves keys that never expire.
    var _ =
        records.store().swap(kindOfNote(digest), digest.hex(), "", clock.millis() + " " + content);
    records.add(
        PREFIX + digest.hex(),
        new PageKeys(digest, content, items.size(), new BitSet(), keys).text());
    return page;
  }

  Optional<PageKeys> find(Digest page) {
    return records.get(PREFIX + page.hex()).map(PageKeys::parse);
  }

  /** A job or schedule has copied the keys, so its erasure finds them. */
  void taken(Digest page) {
    records.delete(kindOfNote(page), page.hex());
  }

  /** Destroys the keys of these pages, and of unused ones with the same items. */
  void destroy(List<PageKeys> pages) {
    if (!pages.isEmpty()) {
      Set<String> contents = pages.stream().map(PageKeys::content).collect(Collectors.toSet());
      destroyUnused(note -> contents.contains(note.substring(note.indexOf(' ') + 1)));
      pages.forEach(keys -> records.delete(PREFIX + keys.page().hex()));
    }
  }

  /** Destroys the keys of the pages that have been unused for {@link #UNUSED_LIMIT}. */
  public void expire() {
    long beforeMs = clock.millis() - UNUSED_LIMIT.toMillis();
    destroyUnused(note -> Long.parseLong(note, 0, note.indexOf(' '), 10) < beforeMs);
  }

  private void destroyUnused(Predicate<String> byNote) {
    for (String kind : RecordCopies.UPLOADS) {
      records
          .store()
          .all(kind)
          .forEach(
              (digest, note) -> {
                if (byNote.test(note)) {
                  records.delete(PREFIX + digest);
                  records.delete(kind, digest);
                }
              });
    }
  }

  private static String kindOfNote(Digest page) {
    return RecordCopies.kindOf(page.hex(), RecordCopies.UPLOADS);
  }
}
