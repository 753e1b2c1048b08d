package io.mycelium.cli.audit;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.mycelium.audit.packages.Unidentified;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/** The libraries of SBOMs that advisories affect or leave undecided. */
record Findings(List<Finding> all) {
  /**
   * One advisory and one library.
   *
   * @param purl as in the SBOM; empty if the advisory does not say which library it is about
   */
  record Finding(String purl, String advisory, Verdict verdict) {}

  static Findings of(List<Advisory> advisories, List<String> purls) {
    List<Finding> all = new ArrayList<>();
    for (String purl : purls) {
      String prefix = Unidentified.prefixOf(purl).orElse(null);
      if (prefix != null) {
        advisories.stream()
            .filter(each -> each.libraries().stream().anyMatch(name -> name.mayBeginWith(prefix)))
            .forEach(each -> all.add(new Finding(purl, each.id(), Verdict.UNIDENTIFIED)));
        continue;
      }
      List<PackageUrl> names = PackageUrl.namesOf(purl);
      if (names.isEmpty()) {
        all.add(new Finding(purl, "", Verdict.UNREADABLE));
      }
      for (Advisory advisory : advisories) {
        names.stream()
            .map(advisory.affects())
            .reduce(Verdict::or)
            .filter(verdict -> verdict != Verdict.CLEAR)
            .ifPresent(verdict -> all.add(new Finding(purl, advisory.id(), verdict)));
      }
    }
    advisories.stream()
        .filter(Advisory::lacksPackage)
        .forEach(advisory -> all.add(new Finding("", advisory.id(), Verdict.NO_PACKAGE)));
    return new Findings(all);
  }

  /** The libraries that are or may be affected, sorted. */
  List<String> purls() {
    return all.stream()
        .map(Finding::purl)
        .filter(purl -> !purl.isEmpty())
        .distinct()
        .sorted()
        .toList();
  }

  /** The findings about some libraries. */
  Findings about(Collection<String> purls) {
    return new Findings(all.stream().filter(each -> purls.contains(each.purl())).toList());
  }

  Stream<String> advisories() {
    return all.stream().map(Finding::advisory).filter(id -> !id.isEmpty()).distinct();
  }

  Verdict verdict() {
    return all.stream().map(Finding::verdict).reduce(Verdict.CLEAR, Verdict::or);
  }

  /** Adds a row for each undecided finding. */
  void listUndecided(ArrayNode rows) {
    for (Finding each : all) {
      if (each.verdict().isUndecided()) {
        ObjectNode row =
            rows.addObject().put("name", each.purl().isEmpty() ? each.advisory() : each.purl());
        row.putObject("facts")
            .put("library", each.purl())
            .put("advisory", each.advisory())
            .put("reason", each.verdict().reason());
      }
    }
  }
}
