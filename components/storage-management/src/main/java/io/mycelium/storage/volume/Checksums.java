package io.mycelium.storage.volume;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;

/**
 * The checksums of one copy, one for each page. Their file has two equal halves, each a {@link
 * ChecksumHeader} and a table. A page is good if either table has its checksum, so damage to one
 * table harms no data.
 *
 * <p>INVARIANT: outside of the header's dirty regions, pages and checksums are both on disk. After
 * a crash the dirty regions are <i>unknown</i>: their checksums are taken from the data. A page
 * that was found damaged is <i>marked</i> on disk, and stays damaged in an unknown region too.
 *
 * <p>Until its page is written again, a checksum that was taken from the data is <i>adopted</i>:
 * the second table has its complement.
 *
 * <p>Callers must not use the same page at the same time.
 */
public final class Checksums implements Closeable {
  public static final int PAGE_BYTES = 4096;
  public static final int REGION_BYTES = 16 * Sizes.MIB;

  /** Regions that are this far apart form a group, which has one bit in the header. */
  public static final long GROUP_STEP_BYTES = (long) ChecksumHeader.GROUPS * REGION_BYTES;

  /** The entry of a damaged page; no page has this checksum. */
  public static final int MARK = 0x44414d47;

  private static final int OF_ZEROES = crc(ByteBuffer.allocate(PAGE_BYTES));

  private final Medium medium;
  private final long halfBytes;
  private final AtomicInteger restored = new AtomicInteger();
  private final AtomicLong failures = new AtomicLong();
  private volatile ChecksumHeader header;
  private volatile BitSet unknown;

  /** The last label that has reached the copy for certain. */
  private ChecksumHeader.Stamp written;

  private Checksums(Medium medium, ChecksumHeader header) {
    this.medium = medium;
    this.halfBytes = fileBytes(header.sizeBytes()) / 2;
    this.header = header;
    this.unknown = header.dirty();
    this.written = header.next();
  }

  /** The length of the file for a volume of this size. */
  public static long fileBytes(long sizeBytes) {
    long tableBytes = sizeBytes / PAGE_BYTES * Integer.BYTES;
    return 2 * (1 + Math.ceilDiv(tableBytes, PAGE_BYTES)) * PAGE_BYTES;
  }

  /** Begins a file of zeroes, for a copy that is all zeroes or whose content is unknown. */
  public static Checksums create(Medium medium, Label label, boolean isZero) throws IOException {
    BitSet dirty = new BitSet();
    long regions = Math.ceilDiv(label.sizeBytes(), REGION_BYTES);
    dirty.set(0, isZero ? 0 : (int) Math.min(regions, ChecksumHeader.GROUPS));
    Checksums checksums = new Checksums(medium, ChecksumHeader.of(label, dirty));
    checksums.store(checksums.header);
    return checksums;
  }

  /**
   * Opens a file, unless it is damaged or was made for another label.
   *
   * @param isSuspect whether a version without checksums may have written the copy since. It can
   *     have done so without changing a label that is not clean.
   */
  public static Optional<Checksums> open(Medium medium, Label label, boolean isSuspect)
      throws IOException {
    List<ChecksumHeader> headers = headers(medium);
    ChecksumHeader found = headers.stream().filter(it -> it.isFor(label)).findAny().orElse(null);
    boolean isAtRest =
        label.isClean()
            && label.generation() > 0
            && headers.stream().allMatch(it -> it.previous().equals(it.next()));
    if (found == null || (isSuspect && !isAtRest)) {
      return Optional.empty();
    }
    BitSet dirty = new BitSet();
    headers.forEach(it -> dirty.or(it.dirty()));
    Checksums checksums =
        new Checksums(medium, ChecksumHeader.of(label.withSize(found.sizeBytes()), dirty));
    checksums.store(checksums.header);
    return Optional.of(checksums);
  }

  /** The undamaged headers of a file. */
  static List<ChecksumHeader> headers(Medium medium) throws IOException {
    long length = medium.length();
    List<ChecksumHeader> headers = new ArrayList<>();
    for (int half = 0; half < 2 && length >= 2 * PAGE_BYTES; half++) {
      ChecksumHeader.parse(medium.read(half * length / 2, ChecksumHeader.BYTES))
          .filter(it -> fileBytes(it.sizeBytes()) == length)
          .ifPresent(headers::add);
    }
    return headers;
  }

  /** The size of the volume. */
  public long sizeBytes() {
    return header.sizeBytes();
  }

  /** The checksums of whole pages. That of zeroes is 0, so that the file stays sparse. */
  public static int[] of(ByteBuffer pages) {
    int[] sums = new int[pages.remaining() / PAGE_BYTES];
    for (int page = 0; page < sums.length; page++) {
      int sum = OF_ZEROES ^ crc(pages.slice(pages.position() + page * PAGE_BYTES, PAGE_BYTES));
      sums[page] = sum == MARK || sum == ~MARK ? MARK + 1 : sum;
    }
    return sums;
  }

  private static int crc(ByteBuffer bytes) {
    CRC32C crc = new CRC32C();
    crc.update(bytes);
    return (int) crc.getValue();
  }

  /**
   * Finds and marks the damaged ones of these pages, and stores missing checksums of the others.
   */
  public BitSet check(long offset, ByteBuffer pages) throws IOException {
    int[] sums = of(pages);
    int[] first = entries(0, offset, sums.length);
    int[] second = entries(1, offset, sums.length);
    BitSet damaged = new BitSet();
    if (Arrays.equals(sums, first)
        && IntStream.range(0, sums.length).allMatch(page -> matches(second[page], sums[page]))) {
      return damaged;
    }
    requireHeader();
    boolean marksChange = false;
    for (int page = 0; page < sums.length; page++) {
      boolean isMarked = first[page] == MARK || second[page] == MARK;
      boolean isKnown = !unknown.get(groupOf(offset + (long) page * PAGE_BYTES));
      boolean inSecond = matches(second[page], sums[page]);
      if (first[page] == sums[page] || inSecond || !(isMarked || isKnown)) {
        restored.addAndGet(isKnown && !isMarked && !matches(second[page], first[page]) ? 1 : 0);
        first[page] = sums[page];
        second[page] = inSecond ? second[page] : isKnown ? sums[page] : ~sums[page];
      } else {
        // The first table goes on telling which content would be right.
        damaged.set(page);
        second[page] = MARK;
      }
      marksChange |= isMarked != damaged.get(page);
    }
    try {
      write(offset, first, second, marksChange);
    } catch (IOException e) {
      // A full disk must not fail a read.
      countFailure();
    }
    return damaged;
  }

  private static boolean matches(int secondEntry, int sum) {
    return secondEntry == sum || secondEntry == ~sum;
  }

  /** Whether a checked page may have been damaged before it got its checksum. */
  public boolean isAdopted(long offset) throws IOException {
    return entries(1, offset, 1)[0] == ~entries(0, offset, 1)[0];
  }

  /** The marked ones of these pages. */
  public BitSet marked(long offset, int count) throws IOException {
    int[] first = entries(0, offset, count);
    int[] second = entries(1, offset, count);
    BitSet marked = new BitSet();
    for (int page = 0; page < count; page++) {
      marked.set(page, first[page] == MARK || second[page] == MARK);
    }
    return marked;
  }

  /** Marks the pages whose next entry is {@link #MARK}, and forgets what they should hold. */
  public void mark(long offset, int[] next) throws IOException {
    if (Arrays.stream(next).noneMatch(sum -> sum == MARK)) {
      return;
    }
    int[] first = entries(0, offset, next.length);
    int[] second = entries(1, offset, next.length);
    for (int page = 0; page < next.length; page++) {
      if (next[page] == MARK) {
        first[page] = MARK;
        second[page] = MARK;
      }
    }
    write(offset, first, second, true);
  }

  /** Whether these were the checksums of pages before they were damaged. */
  public boolean expects(long offset, int[] sums) throws IOException {
    return Arrays.equals(sums, entries(0, offset, sums.length));
  }

  /** Call it before pages are written; returns when their regions are dirty on disk. */
  public void announce(long offset, long length) throws IOException {
    BitSet missing = groupsOf(offset, length);
    missing.andNot(header.dirty());
    if (!missing.isEmpty()) {
      synchronized (this) {
        missing.or(header.dirty());
        replace(header.with(missing));
      }
    }
  }

  /** Stores the checksums of pages. Set {@code force} if that adds or removes a mark. */
  public void put(long offset, int[] sums, boolean force) throws IOException {
    write(offset, sums, sums, force);
  }

  void force() throws IOException {
    medium.force();
  }

  /** Makes the regions of an announced write unknown, since the write has failed. */
  public synchronized void distrust(long offset, long length) {
    BitSet groups = groupsOf(offset, length);
    groups.and(header.dirty());
    groups.or(unknown);
    unknown = groups;
    countFailure();
  }

  /** Notes that a page may have got no checksum. */
  public void countFailure() {
    failures.incrementAndGet();
  }

  /** The offsets of the first regions of the unknown groups. */
  public long[] unknownGroups() {
    return unknown.stream().mapToLong(group -> (long) group * REGION_BYTES).toArray();
  }

  /** The count for {@link #trust}. */
  public long failures() {
    return failures.get();
  }

  /** Makes a group known whose pages were all checked, unless there was a failure meanwhile. */
  public synchronized void trust(long offset, long failuresBefore) {
    if (failures.get() == failuresBefore) {
      BitSet groups = (BitSet) unknown.clone();
      groups.clear(groupOf(offset));
      unknown = groups;
    }
  }

  /** Call it before the copy gets another label. */
  public synchronized void expect(Label label) throws IOException {
    replace(header.between(written, ChecksumHeader.Stamp.of(label)));
  }

  /** Call it when the expected label is on disk. */
  public synchronized void confirm() {
    written = header.next();
  }

  /** Makes the known regions clean. The caller has flushed the copy, and holds back writes. */
  public synchronized void settle() throws IOException {
    ChecksumHeader settled = header.between(written, header.next()).with(unknown);
    if (!settled.equals(header)) {
      medium.force();
      replace(settled);
    }
  }

  void countRestored() {
    restored.incrementAndGet();
  }

  /** The number of damaged checksums that were restored since the last call. */
  public int takeRestored() {
    return restored.getAndSet(0);
  }

  /** Fills the new file of a copy that has grown. */
  void copyTo(Checksums larger) throws IOException {
    for (long offset = 0; offset < sizeBytes(); offset += REGION_BYTES) {
      int count = (int) Math.min(REGION_BYTES, sizeBytes() - offset) / PAGE_BYTES;
      larger.write(offset, entries(0, offset, count), entries(1, offset, count), false);
    }
    larger.unknown = unknown;
    larger.store(larger.header.with(unknown));
  }

  private synchronized void replace(ChecksumHeader next) throws IOException {
    if (!next.equals(header)) {
      requireHeader();
      store(next);
    }
  }

  private synchronized void store(ChecksumHeader next) throws IOException {
    medium.write(0, next.bytes());
    medium.write(halfBytes, next.bytes());
    medium.force();
    header = next;
  }

  /** A file that was cut or written over as a whole says nothing about the pages. */
  private synchronized void requireHeader() throws IOException {
    if (headers(medium).isEmpty()) {
      throw new IOException("its file of checksums is damaged");
    }
  }

  private void write(long offset, int[] first, int[] second, boolean force) throws IOException {
    for (int half = 0; half < 2; half++) {
      int[] sums = half == 0 ? first : second;
      if (!Arrays.equals(sums, entries(half, offset, sums.length))) {
        ByteBuffer bytes = ByteBuffer.allocate(sums.length * Integer.BYTES);
        bytes.asIntBuffer().put(sums);
        medium.write(position(half, offset), bytes);
      }
    }
    if (force) {
      medium.force();
    }
  }

  private int[] entries(int half, long offset, int count) throws IOException {
    int[] sums = new int[count];
    medium.read(position(half, offset), count * Integer.BYTES).asIntBuffer().get(sums);
    return sums;
  }

  private long position(int half, long offset) {
    return half * halfBytes + PAGE_BYTES + offset / PAGE_BYTES * Integer.BYTES;
  }

  private static int groupOf(long offset) {
    return (int) (offset % GROUP_STEP_BYTES / REGION_BYTES);
  }

  private static BitSet groupsOf(long offset, long length) {
    BitSet groups = new BitSet();
    for (long at = offset - offset % REGION_BYTES; at < offset + length; at += REGION_BYTES) {
      groups.set(groupOf(at));
    }
    return groups;
  }

  @Override
  public void close() throws IOException {
    medium.close();
  }
}
