package io.mycelium.node.problem;

import io.mycelium.distribution.Digest;
import io.mycelium.fleet.api.Problem;
import io.mycelium.fleet.api.ProblemCode;
import io.mycelium.fleet.routes.ViewsApi;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds bundles, files and volumes that lack copies. */
public final class CopyProblems {
  private static final int MAX_NAMED = 3;
  private static final Duration VOLUME_GRACE = Duration.ofMinutes(1);

  /** A bundle is stored just after its publication, and a member may miss one question. */
  private static final Duration NO_COPY_GRACE = Duration.ofSeconds(10);

  private CopyProblems() {}

  /**
   * The copies of a bundle that is not withdrawn.
   *
   * @param name COMPONENT@VERSION
   * @param holders the running members' machines that have it
   * @param eligible the machines that may have it
   */
  public record Copies(String name, long holders, long eligible) {}

  /**
   * The problems of bundles.
   *
   * @param healing how long the fleet may take to replace a copy
   * @param isCertain whether all members have told their copies
   */
  public static List<Finding> ofBundles(
      List<Copies> bundles, int wanted, Duration healing, boolean isCertain) {
    return ifCertain(
        Stream.concat(
            ofMissingBundles(bundles).stream(),
            ofScarceBundles(bundles, wanted).map(each -> each.after(healing)).stream()),
        isCertain);
  }

  /** A member that can't be reached or does not answer may be running, and have the copies. */
  private static List<Finding> ifCertain(Stream<Finding> found, boolean isCertain) {
    return found.map(each -> isCertain ? each : each.ifListed()).toList();
  }

  /** One problem for all bundles that have a copy, but fewer than are wanted and possible. */
  private static Optional<Finding> ofScarceBundles(List<Copies> bundles, int wanted) {
    List<String> lacking =
        bundles.stream()
            .filter(
                each -> each.holders() > 0 && each.holders() < Math.min(wanted, each.eligible()))
            .sorted(Comparator.comparingLong(Copies::holders).thenComparing(Copies::name))
            .map(each -> "%s has %d".formatted(each.name(), each.holders()))
            .toList();
    return lacking.isEmpty()
        ? Optional.empty()
        : Optional.of(
            Finding.of(
                ProblemCode.COPIES_MISSING,
                "bundles",
                "bundles with too few copies on running members: %d (%s)"
                    .formatted(
                        lacking.size(),
                        lacking.stream().limit(MAX_NAMED).collect(Collectors.joining(", "))),
                "start the members that are down, and run 'mycelium release preheat COMPONENT VERSION --copies %d'"
                    .formatted(wanted)));
  }

  /** One problem for all bundles without a copy. */
  private static Optional<Finding> ofMissingBundles(List<Copies> bundles) {
    return withoutCopy(
        "releases",
        "releases",
        bundles.stream().filter(each -> each.holders() == 0).map(Copies::name).sorted().toList(),
        "start the members that are down, or publish the same content again; 'mycelium release preheat' fetches a release from a trusted source, and 'mycelium release yank' withdraws one");
  }

  /** One problem for all files that work needs and that have no copy. */
  public static List<Finding> ofMissingFiles(List<Digest> missing, boolean isCertain) {
    Optional<Finding> found =
        withoutCopy(
            "needed-files",
            "files of open work or schedules",
            missing.stream().map(Digest::hex).toList(),
            "start the members that are down, or give the same content to any task with --file; or else cancel the work, or replace the schedule");
    return ifCertain(found.stream(), isCertain);
  }

  private static Optional<Finding> withoutCopy(
      String subject, String kind, List<String> names, String remedy) {
    String says =
        "%s that no running member has: %d (%s)"
            .formatted(
                kind,
                names.size(),
                names.stream().limit(MAX_NAMED).collect(Collectors.joining(", ")));
    return names.isEmpty()
        ? Optional.empty()
        : Optional.of(
            Finding.of(ProblemCode.COPIES_MISSING, subject, says, remedy).after(NO_COPY_GRACE));
  }

  /** The problem of a member that has the only copy of this many files of tasks. */
  static Optional<Finding> ofFiles(String member, long single) {
    return single == 0
        ? Optional.empty()
        : Optional.of(
            Finding.of(
                ProblemCode.COPIES_MISSING,
                "files/" + member,
                "%d files of tasks are on this node only".formatted(single),
                "start the members that are down, or give the others more space: free their disks, or run 'mycelium config set files.max-bytes SIZE'"));
  }

  /** The problem of a member that has found the last copies of these files damaged. */
  public static List<Problem> ofLostFiles(String member, List<Digest> lost) {
    return lost.isEmpty()
        ? List.of()
        : List.of(
            Finding.of(
                    ProblemCode.COPIES_MISSING,
                    "damaged-files/" + member,
                    "%d files of tasks were damaged, and no running member has a copy, such as %s"
                        .formatted(lost.size(), lost.getFirst().hex()),
                    "start the members that are down, or upload the files again, which a backup may have; or else repeat their work ('mycelium audit why file DIGEST' names it), and delete nodes/%s/files/deleted/*.damaged"
                        .formatted(member))
                .problem());
  }

  /** The problem of a member that can't read its copies of these files. */
  public static List<Problem> ofUnreadableFiles(String member, List<Digest> unreadable) {
    return unreadable.stream()
        .limit(1)
        .map(Digest::hex)
        .map(
            first ->
                Finding.of(
                        ProblemCode.COPIES_MISSING,
                        "unreadable-files/" + member,
                        "%d files of tasks can't be read on this node, such as %s"
                            .formatted(unreadable.size(), first),
                        "check the node's disk and the permissions of nodes/%s/files/%s/%s; if it stays unreadable, delete it, so that the fleet uses another copy, and go on with the file that is named here next; at the end, run 'mycelium restart' on that machine"
                            .formatted(member, first.substring(0, 2), first))
                    .problem())
        .toList();
  }

  /** The problem of a member that can't list these folders of its files. */
  public static List<Problem> ofUnlistableFolders(String member, List<Path> folders) {
    return folders.stream()
        .limit(1)
        .map(
            first ->
                Finding.of(
                        ProblemCode.COPIES_MISSING,
                        "unlistable-files/" + member,
                        "%d folders with files of tasks can't be listed on this node, so their files are neither checked nor copied"
                            .formatted(folders.size()),
                        "check the node's disk and the permissions of %s; if it stays unreadable, move it away, so that the fleet uses other copies; at the end, run 'mycelium restart' on that machine"
                            .formatted(first))
                    .problem())
        .toList();
  }

  /** The problem of a volume. */
  public static Optional<Finding> of(ViewsApi.VolumeFacts volume) {
    return Optional.of(volume.state())
        .filter(Set.of("degraded", "unavailable")::contains)
        .map(
            state ->
                Finding.of(
                        ProblemCode.COPIES_MISSING,
                        "volume/" + volume.volume(),
                        "it is " + state,
                        "'mycelium volume list' gives the reason; start the nodes of its copies, or make new ones with 'mycelium volume replicate'")
                    .after(VOLUME_GRACE));
  }
}
