package io.mycelium.kit;

import io.mycelium.runtime.pins.AcceptedPins;
import io.mycelium.runtime.pins.PinFinding;
import io.mycelium.runtime.pins.PinLint;
import io.mycelium.runtime.pins.PinReport;
import java.io.IOException;
import java.util.List;
import java.util.TreeMap;

/** Lints a component's jars for pins (calls that prevent unloading), minus accepted ones. */
final class ComponentPins {
  private final AcceptedPins accepted;

  ComponentPins(List<AcceptedPin> accepted) {
    List<AcceptedPins.Entry> entries = accepted.stream().map(AcceptedPin::entry).toList();
    try {
      this.accepted = new AcceptedPins(entries);
    } catch (IllegalArgumentException e) {
      throw new KitException("<acceptedPins>: " + e.getMessage(), e);
    }
  }

  /** Refuses findings in the component's own jar that are not accepted; reports the others. */
  PinReport report(ComponentJars jars) throws IOException {
    PinLint.Linted linted;
    try {
      linted = PinLint.lint(List.copyOf(new TreeMap<>(jars.files()).values()));
    } catch (IllegalArgumentException e) {
      throw new KitException("the component can't be linted: " + e.getMessage(), e);
    }
    AcceptedPins.Verdict verdict = accepted.judge(linted.findings());
    List<PinFinding> own =
        verdict.refused().stream()
            .filter(each -> each.jar().equals(jars.own().name()))
            .filter(each -> jars.own().classes().containsKey(each.className()))
            .toList();
    if (!own.isEmpty()) {
      throw new KitException(refusal(own));
    }
    if (!verdict.unused().isEmpty()) {
      AcceptedPins.Entry unused = verdict.unused().getFirst();
      throw new KitException(
          "<acceptedPin> of %s in %s matches no finding: remove it"
              .formatted(unused.rule().id(), unused.where()));
    }
    return new PinReport(linted, verdict.accepted(), verdict.refused());
  }

  private static String refusal(List<PinFinding> findings) {
    return PinFinding.listed(
        ("%d calls prevent the component from unloading or affect the whole JVM; fix each,"
                    + " or accept it with a")
                .formatted(findings.size())
            + " reason in <acceptedPins><acceptedPin><rule/><where/><reason/>:",
        findings);
  }
}
