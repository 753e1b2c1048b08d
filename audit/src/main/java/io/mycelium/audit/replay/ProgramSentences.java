package io.mycelium.audit.replay;

import io.mycelium.distribution.bundle.Manifest;
import io.mycelium.distribution.bundle.SandboxSpec;
import io.mycelium.distribution.release.Release;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.runtime.lifecycle.Lease;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Says what a program had in its sandbox besides its own files. */
final class ProgramSentences {
  private ProgramSentences() {}

  /** Clauses on the images, folders and devices of the leased releases; empty if they have none. */
  static String surroundings(List<Lease> leases, ReleaseLog log) {
    return leases.reversed().stream()
        .map(
            lease ->
                clause(
                    log.bundle(lease.component(), lease.version()).stream()
                        .flatMap(Release::bundles)
                        .map(bundle -> bundle.verified().manifest())
                        .toList()))
        .collect(Collectors.joining());
  }

  /** No event names the node's platform, so bundles that differ are all listed. */
  private static String clause(List<Manifest> bundles) {
    boolean alike = bundles.stream().map(ProgramSentences::words).distinct().count() == 1;
    return bundles.stream()
        .filter(bundle -> !words(bundle).isEmpty())
        .map(bundle -> words(bundle) + (alike ? "" : " if the node is " + bundle.platform()))
        .distinct()
        .collect(Collectors.joining());
  }

  /** The folders and devices of the host that a bundle may use. */
  static List<String> ofHost(Manifest bundle) {
    SandboxSpec spec = bundle.program().map(program -> program.sandbox()).orElse(SandboxSpec.NONE);
    return Stream.concat(
            spec.folders().stream().map("folder '%s'"::formatted),
            spec.devices().stream().map("device '%s'"::formatted))
        .toList();
  }

  private static String words(Manifest bundle) {
    List<String> offered = ofHost(bundle);
    return bundle.image().map(image -> ", in " + image).orElse("")
        + (offered.isEmpty()
            ? ""
            : ", with the host's %s in reach (whose content is not recorded)"
                .formatted(String.join(" and ", offered)));
  }
}
