package io.mycelium.distribution.source.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.api.json.Json;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Runs {@code docker-credential-NAME get}, which reads a registry's name and prints JSON. */
final class CredentialHelper {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final int MAX_SHOWN_CHARS = 200;

  /** How a helper reports that it has no entry. */
  private static final String NOT_FOUND = "credentials not found";

  private CredentialHelper() {}

  static Optional<Credentials> get(String name, String registry, Environment environment) {
    Path program = find("docker-credential-" + name, environment);
    Process process;
    try {
      process = new ProcessBuilder(program.toString(), "get").start();
    } catch (IOException e) {
      throw new IllegalArgumentException("%s can't be started: %s".formatted(program, e), e);
    }
    try {
      return ask(program, process, registry);
    } catch (IOException e) {
      throw new IllegalArgumentException("%s can't be read: %s".formatted(program, e), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalArgumentException("interrupted while waiting for " + program, e);
    } finally {
      process.destroyForcibly();
    }
  }

  private static Path find(String program, Environment environment) {
    return Stream.of(environment.find("PATH").orElse("").split(File.pathSeparator))
        .filter(folder -> !folder.isEmpty() && program.matches("[\\w.-]+"))
        .map(folder -> Path.of(folder, program))
        .filter(Files::isExecutable)
        .findFirst()
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "the credential helper %s is not on the PATH; install it".formatted(program)));
  }

  private static Optional<Credentials> ask(Path program, Process process, String registry)
      throws IOException, InterruptedException {
    send(process, registry);
    // The answer fits into the pipe, so it is read afterwards and no read blocks.
    if (!process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
      throw new IllegalArgumentException(
          "%s did not answer within %s; run it by hand to see why".formatted(program, TIMEOUT));
    }
    byte[] output = process.getInputStream().readNBytes(process.getInputStream().available());
    if (process.exitValue() == 0) {
      return parse(program, output);
    }
    byte[] errors = process.getErrorStream().readNBytes(process.getErrorStream().available());
    // Everything from a brace on is left out: it may be the credentials.
    String said =
        (new String(errors, UTF_8) + " " + new String(output, UTF_8))
            .replaceFirst("(?s)\\{.*", "")
            .replaceAll("[\\s\\p{Cc}]+", " ")
            .strip();
    if (said.contains(NOT_FOUND)) {
      return Optional.empty();
    }
    throw new IllegalArgumentException(
        "%s failed for %s with exit code %d: %s"
            .formatted(
                program,
                registry,
                process.exitValue(),
                said.substring(0, Math.min(said.length(), MAX_SHOWN_CHARS))));
  }

  private static void send(Process process, String registry) {
    try (OutputStream input = process.getOutputStream()) {
      input.write(registry.getBytes(UTF_8));
    } catch (IOException e) {
      // The helper has ended without reading; its exit code and output tell the result.
    }
  }

  @SuppressWarnings("UnusedException") // The parser's message can quote a secret.
  private static Optional<Credentials> parse(Path program, byte[] output) {
    Map<String, @Nullable Object> fields;
    try {
      fields = Json.object(output);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(program + " printed no JSON with Username and Secret");
    }
    return fields.get("Username") instanceof String user
            && fields.get("Secret") instanceof String secret
            && !secret.isEmpty()
        ? Optional.of(new Credentials(user, secret))
        : Optional.empty();
  }
}
