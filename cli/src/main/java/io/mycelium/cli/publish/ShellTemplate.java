package io.mycelium.cli.publish;

import io.mycelium.distribution.bundle.Program;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Objects;

/** The files of a component that runs the commands of {@code mycelium exec}. */
final class ShellTemplate {
  /** The name of the script. */
  static final String SCRIPT = "exec.sh";

  private ShellTemplate() {}

  /** The fields of {@code component.yaml} after the name; {@code image} is its line or empty. */
  static String fields(String image) {
    return """
        unsigned-commands: true   # for admins, and for tokens that name this component
        %s# conda: environment.yml
        # network: true
        # folders: [work]         # for --shared; the nodes offer it with same-path
        memory: 1 GiB             # unless a command has --memory
        operations:
          %s:
            description: Runs a command of 'mycelium exec'
            command: [sh, %s]
            shell-errors: ignore
        """
        .formatted(image, Program.EXEC, SCRIPT);
  }

  static String script() throws IOException {
    try (InputStream in = Objects.requireNonNull(ShellTemplate.class.getResourceAsStream(SCRIPT))) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }
}
