package io.mycelium.audit.replay;

import io.mycelium.audit.saved.Borrowing;
import io.mycelium.audit.saved.Lender;
import io.mycelium.audit.saved.SavedFile;
import io.mycelium.audit.saved.SavedView;
import io.mycelium.audit.saved.Thinning;
import io.mycelium.audit.saved.ViewReader;
import io.mycelium.persistence.JournalReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The saved points at which a replay can begin, one file each. Their gaps grow with their age, so
 * the work of a query depends on how far back it asks, not on the length of the log.
 */
public final class ReplayPoints implements SavedView {
  static final int MAX_POINTS = 24;

  private static final Pattern NAME = Pattern.compile("(\\d{1,18})-(\\d{1,18})");

  private final Path folder;
  private final JournalReader journal;
  private final Supplier<String> basis;
  private final int spacing;
  private final ReentrantLock transfer = new ReentrantLock();
  private volatile Borrowing borrowing = Borrowing.NONE;

  /** The name of a file, by which a point is chosen without reading it. */
  record Name(long index, long latestMs) {
    static Name of(ReplayPoint point) {
      return new Name(point.index(), point.latestMs());
    }
  }

  /**
   * The points of a journal.
   *
   * @param basis see {@link SavedFile}
   * @param spacing the distance between the indexes of two new points
   */
  public ReplayPoints(Path folder, JournalReader journal, Supplier<String> basis, int spacing) {
    this.folder = folder;
    this.journal = journal;
    this.basis = basis;
    this.spacing = spacing;
  }

  /** The newest usable point whose name passes a test; without one, the start of the log. */
  ReplayPoint newest(Predicate<Name> test) {
    // A query does not wait for the transfer of another, which may have stalled.
    if (transfer.tryLock()) {
      try {
        borrow(test);
      } finally {
        transfer.unlock();
      }
    }
    return saved(test).map(SavedFile.Saved::content).orElseGet(() -> new ReplayPoint(journal));
  }

  /** Lets queries fetch the points of another member. */
  public void borrowFrom(Borrowing others) {
    borrowing = others;
  }

  private void borrow(Predicate<Name> test) {
    long reached =
        names().reversed().stream()
            .filter(test)
            .mapToLong(name -> file(name).index())
            .filter(index -> index > 0)
            .findFirst()
            .orElse(0);
    for (Lender lender : borrowing.lendersAfter(reached)) {
      Optional<Name> newer =
          parsed(lender.names(folder).stream()).reversed().stream()
              .filter(test)
              .findFirst()
              .filter(name -> name.index() >= reached + borrowing.minGain());
      if (newer.isPresent()) {
        // First, so that the new point is not the one that goes.
        dropOutdated();
        thinOut();
        if (file(newer.get()).borrow(lender, newer.get().index())) {
          return;
        }
      }
    }
  }

  private void dropOutdated() {
    names().stream().map(this::file).filter(file -> file.index() == 0).forEach(SavedFile::delete);
  }

  private Optional<SavedFile.Saved<ReplayPoint>> saved(Predicate<Name> test) {
    for (Name name : names().reversed()) {
      if (test.test(name)) {
        Optional<SavedFile.Saved<ReplayPoint>> saved =
            file(name).read(in -> ReplayPoint.read(in, journal));
        if (saved.filter(is -> Name.of(is.content()).equals(name)).isPresent()) {
          return saved;
        }
      }
    }
    return Optional.empty();
  }

  @Override
  public long savedIndex() {
    return names().reversed().stream().mapToLong(name -> file(name).index()).findFirst().orElse(0);
  }

  @Override
  public long heapBytes() {
    return 32 << 20;
  }

  @Override
  public void save() {
    dropOutdated();
    ViewReader<ReplayPoint> reader =
        new ViewReader<>(journal, saved(_ -> true).orElseGet(this::start));
    reader.readToEnd(
        () -> {
          if (reader.unsavedIndexes() >= spacing) {
            reader.saveTo(file(Name.of(reader.content())));
            thinOut();
          }
        });
  }

  private SavedFile.Saved<ReplayPoint> start() {
    ReplayPoint empty = new ReplayPoint(journal);
    return new SavedFile.Saved<>(file(Name.of(empty)).start(), empty);
  }

  private void thinOut() {
    List<Name> names = names();
    if (names.size() > MAX_POINTS) {
      file(names.get(Thinning.dropped(names.stream().map(Name::index).toList()))).delete();
    }
  }

  /** The oldest first. */
  private List<Name> names() {
    try (Stream<Path> files = Files.list(folder)) {
      return parsed(files.map(file -> file.getFileName().toString()));
    } catch (IOException | UncheckedIOException e) {
      return List.of();
    }
  }

  private static List<Name> parsed(Stream<String> files) {
    return files
        .map(NAME::matcher)
        .filter(Matcher::matches)
        .map(name -> new Name(Long.parseLong(name.group(1)), Long.parseLong(name.group(2))))
        .sorted(Comparator.comparingLong(Name::index))
        .toList();
  }

  private SavedFile file(Name name) {
    return new SavedFile(folder.resolve(name.index() + "-" + name.latestMs()), journal, basis);
  }
}
