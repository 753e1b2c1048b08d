package io.mycelium.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Stored lists of files, for tasks with more than {@link FileNames#MAX_FILES} inputs or outputs.
 * The task then names lists like {@code ./list-1}, or {@code DIR/./list-1} for files below a
 * folder. No file can have such a name. Since API 0.1.2.
 *
 * <p>INVARIANT: a list has one line {@code DIGEST SIZE NAME} for each of its files, in UTF-8.
 */
public final class FileLists {
  /** The most input files of a task, and the most output files, with those in its lists. */
  public static final int MAX_FILES = 200_000;

  private static final int MAX_LIST_BYTES = FileNames.MAX_FILES * (FileNames.MAX_NAME_BYTES + 80);
  private static final String MARK = "./list-";
  private static final Pattern LIST = Pattern.compile("((?s:.+)/)?\\./list-[1-9][0-9]{0,2}");
  private static final Pattern LINE = Pattern.compile("([0-9a-f]{64}) ([0-9]{1,13}) ((?s:.+))");

  /**
   * A file in the fleet's store, or a list; {@code digest} is its SHA-256 in hexadecimal digits.
   */
  public record Entry(String name, long sizeBytes, String digest) {
    /** The same content under another name. */
    public Entry named(String other) {
      return new Entry(other, sizeBytes, digest);
    }
  }

  private FileLists() {}

  /** Whether this is the name of a list. */
  public static boolean isList(String name) {
    return name.contains(MARK) && LIST.matcher(name).matches();
  }

  /** Like {@link FileNames#check}, for up to {@value #MAX_FILES} names. */
  public static void check(Collection<String> names) {
    FileNames.check(names, MAX_FILES);
  }

  /** Like {@link FileNames#check}, for the files and lists that a task names. */
  public static void checkPacked(Collection<String> names) {
    FileNames.check(
        names.stream()
            .map(name -> isList(name) ? name.replace(MARK, ".mycelium-list-") : name)
            .toList());
  }

  /**
   * The files themselves if they are at most {@code room}, and else lists of them.
   *
   * @param store stores a list, and returns it under any name
   */
  public static List<Entry> pack(List<Entry> files, int room, Function<byte[], Entry> store) {
    if (files.size() <= room) {
      return files;
    }
    List<Entry> sorted = files.stream().sorted(Comparator.comparing(Entry::name)).toList();
    List<Entry> lists = new ArrayList<>();
    for (int from = 0; from < sorted.size(); from += FileNames.MAX_FILES) {
      byte[] list =
          encode(sorted.subList(from, Math.min(sorted.size(), from + FileNames.MAX_FILES)));
      lists.add(store.apply(list).named(MARK + (lists.size() + 1)));
    }
    return lists;
  }

  /**
   * The files, with the content of each list in its place.
   *
   * @throws IllegalArgumentException if a list is malformed, or the names break the rules
   */
  public static List<Entry> expand(List<Entry> packed, Function<Entry, byte[]> read) {
    if (packed.stream().noneMatch(entry -> isList(entry.name()))) {
      return packed;
    }
    List<Entry> files = new ArrayList<>();
    for (Entry entry : packed) {
      if (!isList(entry.name())) {
        files.add(entry);
      } else if (entry.sizeBytes() > MAX_LIST_BYTES) {
        throw malformed(
            "has %d bytes, the limit is %d".formatted(entry.sizeBytes(), MAX_LIST_BYTES));
      } else if (files.size() <= MAX_FILES) {
        String folder = entry.name().substring(0, entry.name().lastIndexOf(MARK));
        decode(read.apply(entry)).forEach(file -> files.add(file.named(folder + file.name())));
      }
    }
    check(files.stream().map(Entry::name).toList());
    return files;
  }

  /** The content of a list. */
  public static byte[] encode(List<Entry> files) {
    StringBuilder text = new StringBuilder();
    files.forEach(
        file -> text.append(file.digest() + " " + file.sizeBytes() + " " + file.name() + "\n"));
    return text.toString().getBytes(UTF_8);
  }

  /**
   * The files of a list, whose names are not checked.
   *
   * @throws IllegalArgumentException if the bytes are no list
   */
  public static List<Entry> decode(byte[] list) {
    List<Entry> files = new ArrayList<>();
    for (String text : new String(list, UTF_8).lines().toList()) {
      Matcher line = LINE.matcher(text);
      if (!line.matches()) {
        throw malformed("has no 'DIGEST SIZE NAME' in line " + (files.size() + 1));
      }
      files.add(new Entry(line.group(3), Long.parseLong(line.group(2)), line.group(1)));
    }
    return files;
  }

  private static IllegalArgumentException malformed(String why) {
    return new IllegalArgumentException("a list of files %s; give the files again".formatted(why));
  }
}
