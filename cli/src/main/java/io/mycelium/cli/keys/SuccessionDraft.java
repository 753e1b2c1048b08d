package io.mycelium.cli.keys;

import io.mycelium.audit.proof.Succession;
import io.mycelium.cli.base.OutputCommand;
import io.mycelium.cli.output.Refusals;
import io.mycelium.cli.output.TerminalText;
import io.mycelium.cluster.Authorities;
import io.mycelium.distribution.trust.KeyGroup;
import io.mycelium.distribution.trust.SigningKey;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.client.AuthorityPin;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** The statement of a new certificate authority in a file, which the root's keys sign in turn. */
record SuccessionDraft(Path file, Succession succession) {
  /** The draft in a file; empty if the file is missing or holds something else. */
  static Optional<SuccessionDraft> in(Path file) {
    if (!Files.isRegularFile(file)) {
      return Optional.empty();
    }
    try (InputStream in = Files.newInputStream(file)) {
      return Succession.in(in.readNBytes(Succession.MAX_BYTES))
          .map(read -> new SuccessionDraft(file, read));
    } catch (IOException e) {
      throw Refusals.cannotBe("read", file, e);
    }
  }

  SuccessionDraft write(StandardOpenOption... how) {
    try {
      Files.write(file, succession.encoded(), how);
      return this;
    } catch (IOException e) {
      throw Refusals.cannotBe("written", file, e);
    }
  }

  SuccessionDraft signedBy(SigningKey key) {
    return new SuccessionDraft(file, Refusals.ofIllegal(() -> succession.signedBy(key))).write();
  }

  boolean isComplete() {
    return root().isSatisfiedBy(succession.signers());
  }

  private KeyGroup root() {
    return succession.root().root();
  }

  /** The statement for a signer. */
  List<String> words() {
    Authorities next = succession.authorities();
    return List.of(
        "Fleet %s gets the certificate authority %s."
            .formatted(
                TerminalText.line(succession.fleet()), AuthorityPin.digestOf(next.current())),
        "Earlier certificates stay valid only for %d workers, and for the members %s."
            .formatted(
                next.workers().size(),
                next.members().stream().sorted().collect(Collectors.joining(", "))),
        "It carries the roots %d to %d."
            .formatted(succession.chain().oldest(), succession.chain().newest()),
        "%d keys have signed; needed are %s.".formatted(succession.signers().size(), root()));
  }

  int show(OutputCommand verb) {
    String next =
        isComplete()
            ? "It has enough signatures; where it was drafted, run: mycelium keys replace authority --draft %s"
            : "Nothing has changed yet. Each signer runs: mycelium keys sign %s --key KEY";
    List<String> signers = succession.signers().stream().map(Object::toString).toList();
    return verb.done(
        new Resource(
            file.toString(), Map.of("says", words(), "signers", signers, "complete", isComplete())),
        String.join("\n", words()) + "\n" + next.formatted(file));
  }
}
