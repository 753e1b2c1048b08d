package io.mycelium.actors.job;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.mycelium.actors.instance.TaskFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The input of a task that ran several items of a job, as 0.4.0 and earlier stored it. The task's
 * result lists their {@link Outcome outcomes}. Its files and log lines have their item's number in
 * front, and input files without one are for all items.
 *
 * <p>INVARIANT: events store these records as JSON, and these prefixes.
 *
 * @param request the {@linkplain Submitter#trace request} that submitted or retried the job
 * @param timeLimitMs of each item
 * @param input of the items that have none of their own
 */
public record Batch(String request, long timeLimitMs, byte[] input, List<Member> items) {
  /** Among the files of a failed item, its whole standard output. */
  public static final String STDOUT = ".mycelium-stdout";

  private static final Pattern OF_AN_ITEM = Pattern.compile("#([1-9][0-9]{0,6})/");
  private static final ObjectMapper JSON =
      new ObjectMapper().setDefaultPropertyInclusion(JsonInclude.Include.NON_NULL);

  /** An item, which counts from 1. */
  public record Member(int number, byte @Nullable [] input) {}

  /** The result of an item, or else the reason for its failure. */
  public record Outcome(int number, byte @Nullable [] result, @Nullable String failure) {}

  /** Reads the input of a batch. */
  public static Batch of(byte[] json) {
    return read(json, Batch.class);
  }

  /** Reads the result of a batch. Bytes of another form, which 0.2.0 has stored, give none. */
  public static List<Outcome> outcomes(byte[] json) {
    try {
      return Stream.ofNullable(read(json, Outcome[].class))
          .flatMap(Stream::of)
          .filter(each -> each != null && (each.result() == null) != (each.failure() == null))
          .toList();
    } catch (UncheckedIOException e) {
      return List.of();
    }
  }

  /** The stored form of a batch, or of outcomes. */
  public static byte[] json(Object value) {
    try {
      return JSON.writeValueAsBytes(value);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static <T> T read(byte[] json, Class<T> type) {
    try {
      return JSON.readValue(json, type);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The input of an item. */
  public byte[] inputOf(Member item) {
    return Objects.requireNonNullElse(item.input(), input);
  }

  /** The beginning of the names of an item's files. */
  public static String filePrefix(int number) {
    return "#" + number + "/";
  }

  /** The beginning of an item's log lines. */
  public static String logPrefix(int number) {
    return "#" + number + " ";
  }

  /** The number of the item that a file of a batch belongs to; 0 for all. */
  public static int numberOf(TaskFile file) {
    Matcher prefix = OF_AN_ITEM.matcher(file.name());
    return prefix.lookingAt() ? Integer.parseInt(prefix.group(1)) : 0;
  }

  /** The files of a batch by their items, under the names that those see. */
  public static final class ItemFiles {
    private final Map<Integer, List<TaskFile>> byNumber = new HashMap<>();

    /** Sorts the input or output files of a batch. */
    public ItemFiles(List<TaskFile> files) {
      for (TaskFile file : files) {
        int number = numberOf(file);
        byNumber
            .computeIfAbsent(number, _ -> new ArrayList<>())
            .add(
                number == 0
                    ? file
                    : TaskFile.of(
                        file.name().substring(filePrefix(number).length()), file.content()));
      }
    }

    /** The files of this item alone. */
    public List<TaskFile> own(int number) {
      return byNumber.getOrDefault(number, List.of());
    }

    /** The files that all items share. */
    public List<TaskFile> shared() {
      return own(0);
    }

    /** The item's own files, and the files that all items share. */
    public List<TaskFile> all(int number) {
      return Stream.concat(shared().stream(), own(number).stream()).toList();
    }
  }
}
