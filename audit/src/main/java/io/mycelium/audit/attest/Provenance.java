package io.mycelium.audit.attest;

import io.mycelium.fleet.api.ApiRecord;
import io.mycelium.runtime.exec.StdoutFile;
import java.time.Instant;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The history of one result. All digests are SHA-256 in hex.
 *
 * <p>INVARIANT: proofs that users keep hold these records as JSON, so fields are only added.
 *
 * @param steps in the order in which they ended
 * @param given the inputs of steps that somebody has submitted
 * @param gaps why the history is incomplete; empty if it is whole
 * @param nodes the names of the steps' nodes, by id
 */
public record Provenance(
    List<File> subjects,
    List<Step> steps,
    List<Given> given,
    List<Bundle> bundles,
    List<String> gaps,
    Map<String, String> nodes)
    implements ApiRecord {
  /** The origin in {@link #gapOf} for a file that nothing explains. */
  public static final String NO_ORIGIN = "no known origin";

  /** A file under the name that its step saw, unless it is {@link #unnamed}. */
  public record File(String name, String digest) implements ApiRecord {
    /** The file by its digest alone. A standard output still says that it is one. */
    public File unnamed() {
      return new File(isStdout() ? StdoutFile.NAME : "", digest);
    }

    private boolean isStdout() {
      return ("/" + name).endsWith("/" + StdoutFile.NAME);
    }
  }

  /** A file and its submitter, in words. The name is empty if it is left out. */
  public record Given(String name, String digest, String by) implements ApiRecord {}

  /** An event, by its index in the feed and the digest of its envelope. */
  public record Event(long index, String digest) implements ApiRecord {}

  /** A task's input: as text if it is UTF-8, and otherwise as bytes. */
  public record Arguments(@Nullable String text, byte @Nullable [] base64) implements ApiRecord {}

  /**
   * A task, or one item of a batch.
   *
   * @param name its step or job in words; empty for none
   * @param arguments null if they are left out
   * @param outputs the digests of those outputs that the history uses
   */
  public record Step(
      String id,
      String name,
      Execution execution,
      @Nullable Arguments arguments,
      List<File> inputs,
      List<String> outputs,
      List<Event> events)
      implements ApiRecord {
    /** The same with those outputs that pass a test. */
    public Step keeping(Predicate<String> output) {
      List<String> kept = outputs.stream().filter(output).toList();
      return new Step(id, name, execution, arguments, inputs, kept, events);
    }
  }

  /**
   * The facts of a step that its events alone determine.
   *
   * @param item its number in the batch {@code task}; 0 for the whole task
   * @param startedBy the run or job that started it, which differs for a reused step; may be empty
   * @param releases its own first
   * @param erasable whether its arguments and its standard output are encrypted in the log
   */
  public record Execution(
      String task,
      int item,
      String submitter,
      String startedBy,
      String operation,
      List<String> releases,
      String node,
      Instant started,
      Instant ended,
      boolean succeeded,
      boolean erasable)
      implements ApiRecord {}

  /**
   * One bundle of a release. No event names a node's platform, so a history has all of them.
   *
   * @param root the Merkle root of its content
   * @param host the folders and devices of the host that it may use
   */
  public record Bundle(
      String release,
      String platform,
      String root,
      String publisher,
      String image,
      String imageDigest,
      List<String> host)
      implements ApiRecord {}

  /** The same with the names of its own nodes. */
  public Provenance named(Map<String, String> names) {
    Map<String, String> own = new TreeMap<>(names);
    own.keySet().retainAll(steps.stream().map(step -> step.execution().node()).toList());
    return new Provenance(subjects, steps, given, bundles, gaps, own);
  }

  /** The gap for an input of a step; {@code origin} says how many origins it has. */
  public static String gapOf(File input, String step, String origin) {
    return "the input '%s' of %s has %s"
        .formatted(input.name().isEmpty() ? input.digest() : input.name(), step, origin);
  }

  /** The stated gaps, and one for each step with a file that nothing in the history explains. */
  public List<String> allGaps() {
    Set<String> all = new LinkedHashSet<>(gaps);
    Set<String> known = new HashSet<>(given.stream().map(Given::digest).toList());
    Set<String> made = new HashSet<>();
    // The log has no digest of an encrypted result, so each explains one file by its name.
    int encrypted = 0;
    for (Step step : steps) {
      for (File file : step.inputs()) {
        if (known.contains(file.digest())) {
          continue;
        }
        if (encrypted == 0 || !file.isStdout()) {
          all.add(gapOf(file, step.id(), NO_ORIGIN));
          break;
        }
        known.add(file.digest());
        encrypted--;
      }
      known.addAll(step.outputs());
      made.addAll(step.outputs());
      encrypted += step.execution().erasable() ? 1 : 0;
    }
    subjects.stream()
        .filter(file -> !made.contains(file.digest()))
        .limit(1)
        .forEach(file -> all.add("no step is known to have made '%s'".formatted(file.name())));
    return List.copyOf(all);
  }
}
