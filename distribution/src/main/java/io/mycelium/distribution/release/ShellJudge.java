package io.mycelium.distribution.release;

import io.mycelium.api.ComponentId;
import io.mycelium.distribution.bundle.Declaration;
import io.mycelium.distribution.bundle.Extras;
import io.mycelium.distribution.bundle.Program;
import io.mycelium.distribution.release.AppendResult.Reason;
import io.mycelium.distribution.release.LogState.Verdict;
import io.mycelium.distribution.trust.KeyId;
import io.mycelium.distribution.trust.NamePattern;
import java.util.Collection;
import java.util.Optional;

/** Decides whether a release may run unsigned commands. Only the root can allow that. */
final class ShellJudge {
  private ShellJudge() {}

  /** Empty for a release that is no shell, or may be one. */
  static Optional<Verdict> refusal(
      LogState log, Declaration declaration, Collection<KeyId> signers) {
    if (!isShell(declaration)) {
      return Optional.empty();
    }
    ComponentId name = declaration.component();
    if (!Program.isShellName(name.value())) {
      return refused(
          Reason.BAD_MANIFEST,
          "%s runs unsigned commands; name it 'shell' or 'shell-NAME'".formatted(name));
    }
    NamePattern exact = new NamePattern(name.value());
    if (signers.stream()
        .noneMatch(key -> log.authority().trust().patternsOf(key).contains(exact))) {
      return refused(
          Reason.NAME_NOT_DELEGATED,
          "%1$s runs unsigned commands, which no pattern allows; where the root key is, run 'mycelium release delegate %1$s KEY.pub'"
              .formatted(name));
    }
    // The tokens that name such a component would gain the right to run commands.
    return log.catalogue().versions(name).values().stream()
            .allMatch(is -> isShell(is.declaration()))
        ? Optional.empty()
        : refused(
            Reason.BAD_MANIFEST,
            "%s has a release that is no shell, so it can't become one; give the shell another name"
                .formatted(name));
  }

  private static boolean isShell(Declaration declaration) {
    Program program = declaration.extras().program();
    return declaration.extras().permissions().contains(Extras.RUN_COMMANDS)
        || (program != null && program.runsCommands());
  }

  private static Optional<Verdict> refused(Reason reason, String why) {
    return Optional.of(LogState.refused(reason, why));
  }
}
