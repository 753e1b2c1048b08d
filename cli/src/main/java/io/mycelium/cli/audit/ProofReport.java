package io.mycelium.cli.audit;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.mycelium.audit.attest.Attestation;
import io.mycelium.audit.attest.Provenance;
import io.mycelium.cli.base.OutputCommand;
import io.mycelium.cli.output.ExitCodes;
import io.mycelium.cli.output.TerminalText;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.operator.RefusedException;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Shows the history in a proof. Its text is the signer's, so each line is escaped.
 *
 * @param matched the names in the proof of each file that was checked
 */
record ProofReport(Attestation proof, Map<String, List<String>> matched) {
  ProofReport(Attestation proof) {
    this(proof, Map.of());
  }

  /** Reads and verifies a proof, but does not check whose it is. */
  static Attestation read(String name, InputStream in) throws IOException {
    try {
      return Attestation.read(in);
    } catch (IllegalArgumentException e) {
      throw new RefusedException("%s is NOT VERIFIED: %s".formatted(name, e.getMessage()), e);
    }
  }

  /** The limits of every proof, and the host's folders and devices that these steps could use. */
  List<String> unproved() {
    List<String> host =
        proof.history().bundles().stream()
            .flatMap(bundle -> bundle.host().stream())
            .distinct()
            .toList();
    return List.of(
        "that the signer and the nodes were honest",
        "that no key or release has been revoked since",
        "the content of a host's folder that a step has read"
            + (host.isEmpty() ? "" : "; these steps could use the " + String.join(", ", host)),
        "anything that a step got from the network, a secret or a setting");
  }

  /** Prints a verdict, the history and closing lines; a history with a gap fails. */
  int print(OutputCommand command, String verdict, List<String> closing) {
    Provenance history = proof.history();
    List<String> gaps = history.allGaps();
    List<String> lines = new ArrayList<>();
    lines.add(gaps.isEmpty() ? verdict : "INCOMPLETE: this history has gaps; " + verdict);
    gaps.forEach(gap -> lines.add("gap: " + gap));
    lines.add(
        "signed by %s of fleet %s at %s"
            .formatted(node(proof.signer().value()), proof.trust().fleet(), proof.signedOn()));
    lines.addAll(List.of("", "Result:"));
    history.subjects().forEach(file -> lines.add("  " + file.digest() + "  " + file.name()));
    lines.addAll(List.of("", "Steps, the earliest first:"));
    history.steps().forEach(step -> add(step, lines));
    addSources(lines);
    lines.add("");
    lines.addAll(closing);
    ObjectNode facts =
        Json.MAPPER
            .createObjectNode()
            .put("complete", gaps.isEmpty())
            .put("fleet", proof.trust().fleet())
            .put("root", proof.trust().root().id().hex())
            .put("authority", proof.trust().authorityDigest().hex())
            .put("signer", proof.signer().value())
            .put("signed-on", proof.signedOn().toString());
    facts.setAll(Json.MAPPER.<ObjectNode>valueToTree(history));
    if (!matched.isEmpty()) {
      facts.set("matched", Json.MAPPER.valueToTree(matched));
    }
    gaps.forEach(facts.putArray("gaps")::add);
    closing.stream().map(String::strip).forEach(facts.putArray("notes")::add);
    var _ =
        command.output.isForPrograms()
            ? command.show(facts)
            : command.print(String.join("\n", lines.stream().map(TerminalText::line).toList()));
    return ExitCodes.of(gaps.isEmpty());
  }

  private void add(Provenance.Step step, List<String> lines) {
    Provenance.Execution ran = step.execution();
    lines.add(
        "  %s%s: operation '%s' of %s"
            .formatted(
                step.id(),
                step.name().isEmpty() ? "" : " (" + step.name() + ")",
                ran.operation(),
                String.join(" with ", ran.releases())));
    lines.add(
        "    for '%s'%s, on %s, from %s to %s"
            .formatted(
                ran.submitter(),
                ran.startedBy().isEmpty() ? "" : " in " + ran.startedBy(),
                node(ran.node()),
                ran.started(),
                ran.ended()));
    String arguments = arguments(step);
    if (!arguments.isEmpty()) {
      lines.add("    arguments: " + arguments);
    }
    step.inputs()
        .forEach(file -> lines.add("    read " + file.digest() + "  " + shown(file.name())));
    step.outputs().forEach(digest -> lines.add("    made " + digest));
  }

  private static String shown(String name) {
    return name.isEmpty() ? "(of an earlier run)" : name;
  }

  private static String arguments(Provenance.Step step) {
    Provenance.Arguments given = step.arguments();
    if (given == null) {
      return step.execution().erasable() ? "left out, since they are erasable" : "left out";
    }
    return given.base64() == null
        ? Objects.toString(given.text(), "")
        : "in base64, " + Base64.getEncoder().encodeToString(given.base64());
  }

  private void addSources(List<String> lines) {
    Provenance history = proof.history();
    // A step may pass a given file on, so only a file that it has not read counts as made.
    Set<String> read = new HashSet<>();
    Set<String> made = new HashSet<>();
    for (Provenance.Step step : history.steps()) {
      step.inputs().forEach(file -> read.add(file.digest()));
      step.outputs().stream().filter(digest -> !read.contains(digest)).forEach(made::add);
    }
    lines.addAll(List.of("", history.given().isEmpty() ? "No file was given." : "Given files:"));
    for (Provenance.Given file : history.given()) {
      String link = made.contains(file.digest()) ? "; only the digest links it to a step" : "";
      lines.add("  %s  %s, by %s%s".formatted(file.digest(), shown(file.name()), file.by(), link));
    }
    lines.addAll(List.of("", "Releases:"));
    for (Provenance.Bundle bundle : history.bundles()) {
      lines.add(
          "  %s for %s, published with key %s"
              .formatted(bundle.release(), bundle.platform(), bundle.publisher()));
      if (!bundle.image().isEmpty()) {
        lines.add("    image %s (sha256:%s)".formatted(bundle.image(), bundle.imageDigest()));
      }
    }
  }

  private String node(String id) {
    return proof.history().nodes().getOrDefault(id, "node " + id);
  }
}
