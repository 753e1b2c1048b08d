package io.mycelium.distribution.source.access;

import io.mycelium.distribution.TextFile;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The credentials for one server: from a login file, or else from the server's address. The file's
 * content tells its format, because a joining machine stores its copy under another name.
 */
public final class Login {
  private static final int MAX_FILE_BYTES = 1 << 20;

  /** A user name may begin with a brace too. */
  private static final Pattern JSON = Pattern.compile("\\{\\s*[\"}]");

  private static final Pattern XML = Pattern.compile("<(\\?xml|!|settings[\\s>/])");

  private final URI address;
  private final @Nullable Path file;
  private final @Nullable String server;
  private final Environment environment;
  private final boolean needsPassword;

  /**
   * Checks the file; runs no credential helper.
   *
   * @param server the id of an entry in Maven's settings
   * @throws IllegalArgumentException if the file can't be used as it is now
   */
  public Login(URI address, Optional<Path> file, Optional<String> server, Environment environment) {
    this(address, file, server, environment, true);
  }

  private Login(
      URI address,
      Optional<Path> file,
      Optional<String> server,
      Environment environment,
      boolean needsPassword) {
    this.needsPassword = needsPassword;
    this.address = address;
    this.file = file.orElse(null);
    this.server = server.orElse(null);
    this.environment = environment;
    var _ = parse();
  }

  /** A login whose file may also hold a user alone, as mirroring to Maven allows. */
  public static Login withOptionalPassword(
      URI address, Optional<Path> file, Optional<String> server, Environment environment) {
    return new Login(address, file, server, environment, false);
  }

  /**
   * Reads the file again, since short-lived logins are renewed there. Blocks.
   *
   * @throws IllegalArgumentException if the file or its credential helper fails
   */
  public Optional<Credentials> read() {
    return parse().get();
  }

  /** The advice to give if a server wants a login and {@link #read} has none. */
  public String remedy() {
    return file == null
        ? "name a file with USER:PASSWORD, a Docker config.json or a Maven settings.xml as"
            + " 'login' of the source"
        : "%s has no password for %s; run 'docker login'".formatted(file, address.getHost());
  }

  private Supplier<Optional<Credentials>> parse() {
    String text = file == null ? "" : text(file);
    boolean xml = XML.matcher(text).lookingAt();
    if (server != null && !xml) {
      throw new IllegalArgumentException(
          "'server' is '%s', but 'login' names no Maven settings.xml".formatted(server));
    }
    if (file == null) {
      return () -> Credentials.in(address);
    }
    if (JSON.matcher(text).lookingAt()) {
      DockerConfig config = new DockerConfig(file, text, address);
      return () -> config.credentials(environment);
    }
    Credentials credentials =
        xml ? new MavenSettings(file, text, environment).of(address, server) : line(file, text);
    if (credentials.secret().indexOf(TextFile.INVALID) >= 0
        || credentials.user().indexOf(TextFile.INVALID) >= 0) {
      throw new IllegalArgumentException(
          "the login in %s is not valid UTF-8; save the file as UTF-8".formatted(file));
    }
    return () -> Optional.of(credentials);
  }

  private Credentials line(Path file, String text) {
    if ((needsPassword && !text.contains(":")) || text.lines().count() != 1) {
      throw new IllegalArgumentException(
          ("the login file %s must have one line, USER:PASSWORD, or be a Docker config.json or a"
                  + " Maven settings.xml")
              .formatted(file));
    }
    return Credentials.of(text);
  }

  private static String text(Path file) {
    try {
      long length = Files.size(file);
      if (length > MAX_FILE_BYTES) {
        throw new IllegalArgumentException(
            "the login file %s has %d bytes, the limit is %d"
                .formatted(file, length, MAX_FILE_BYTES));
      }
      // Lenient, because the comments of a settings.xml are often in a legacy encoding.
      return TextFile.lenient(Files.readAllBytes(file)).strip();
    } catch (IOException e) {
      throw new IllegalArgumentException("the login file can't be read: " + e, e);
    }
  }
}
