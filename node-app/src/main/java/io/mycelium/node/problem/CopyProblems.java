package io.mycelium.node.problem;

import io.mycelium.distribution.Digest;
import io.mycelium.fleet.api.Problem;
import io.mycelium.fleet.api.ProblemCode;
import io.mycelium.fleet.routes.ViewsApi;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Finds bundles, files and volumes that lack copies. */
public final class CopyProblems {
  private static final int MAX_NAMED = 3;
  private static final Duration VOLUME_GRACE = Duration.ofMinutes(1);

  private CopyProblems() {}

  /**
   * The copies of a bundle that is not withdrawn.
   *
   * @param name COMPONENT@VERSION
   * @param holders the running members' machines that have it
   * @param eligible the machines that may have it
   */
  public record Copies(String name, long holders, long eligible) {}

  /** One problem for all bundles with fewer copies than are wanted and possible. */
  public static Optional<Finding> ofBundles(List<Copies> bundles, int wanted) {
    List<String> lacking =
        bundles.stream()
            .filter(each -> each.holders() < Math.max(1, Math.min(wanted, each.eligible())))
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
                "start the members that are down, and run 'mycelium release preheat COMPONENT VERSION --copies %d'; withdraw a release that nobody has with 'mycelium release yank'"
                    .formatted(Math.max(1, wanted))));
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
                "start the members that are down, or give the others room: free their disks, or run 'mycelium config set files.max-bytes SIZE'"));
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
