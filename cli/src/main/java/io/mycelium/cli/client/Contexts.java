package io.mycelium.cli.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.distribution.DurableFile;
import io.mycelium.distribution.TextFile;
import io.mycelium.fleet.client.ContextFiles;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.operator.WardenException;
import io.mycelium.machine.identity.PrivateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The stored contexts of a user: one file for each, readable by its owner alone, and the file
 * {@code current} with the name of the one in use.
 *
 * @param folder {@code $MYCELIUM_CONFIG}, or {@code ~/.config/mycelium}
 */
public record Contexts(Path folder) {
  /** The name that stands for the fleet directory. */
  public static final String LOCAL = "local";

  private static final Pattern NAME = Pattern.compile("[a-z0-9][a-z0-9._-]{0,127}");
  private static final String ENDING = ".json";

  /** The contexts of this process's user. */
  public static Contexts ofUser() {
    return new Contexts(ContextFiles.folder());
  }

  /** All stored contexts, by name. */
  public List<Context> all() {
    return names().stream().map(this::named).toList();
  }

  private List<String> names() {
    String[] files = folder.resolve("contexts").toFile().list();
    return Stream.of(files == null ? new String[0] : files)
        .filter(file -> file.endsWith(ENDING))
        .map(file -> file.substring(0, file.length() - ENDING.length()))
        .sorted()
        .toList();
  }

  /** The context of this name; refuses an unknown one. */
  public Context named(String name) {
    return PrivateFiles.read(file(name), Context.class).orElseThrow(() -> unknown(name));
  }

  private RefusedException unknown(String name) {
    return new RefusedException(
        "there is no context '%s'; use one of %s, or run 'mycelium login URL --token-file FILE'"
            .formatted(name, Stream.concat(Stream.of(LOCAL), names().stream()).toList()));
  }

  /** The name of the context in use. */
  public String current() {
    try {
      String name = TextFile.read(folder.resolve("current")).strip();
      return name.isEmpty() ? LOCAL : name;
    } catch (NoSuchFileException e) {
      return LOCAL;
    } catch (IOException e) {
      throw new RefusedException(
          "the current context in %s can't be read: %s".formatted(folder, e), e);
    }
  }

  /** Makes a context, or {@link #LOCAL}, the current one. */
  public void use(String name) {
    String known = isLocal(name) ? LOCAL : named(name).name();
    PrivateFiles.createDirectories(folder);
    try {
      DurableFile.replace(
          folder.resolve("current"), (known + "\n").getBytes(UTF_8), DurableFile.OWNER_ONLY);
    } catch (IOException e) {
      throw new RefusedException("%s can't be written: %s".formatted(folder, e), e);
    }
  }

  /** Whether a name stands for the fleet directory. */
  public static boolean isLocal(String name) {
    return name.equalsIgnoreCase(LOCAL);
  }

  /** Stores a context in place of one of the same name. */
  public void save(Context context) {
    Path file = file(context.name());
    PrivateFiles.createDirectories(folder.resolve("contexts"));
    PrivateFiles.write(file, context);
  }

  /** Stores the addresses in a list of nodes, if they are new and the folder can be written. */
  void learn(Context known, List<ListedNode> nodes) {
    Context learnt = known.withAddressesOf(nodes);
    if (!learnt.equals(known)) {
      try {
        save(learnt);
      } catch (WardenException e) {
        // The command works without the new addresses, and the next one tries again.
      }
    }
  }

  /** Deletes a context with its token, also a damaged one. */
  public void remove(String name) {
    try {
      if (!Files.deleteIfExists(file(name))) {
        throw unknown(name);
      }
    } catch (IOException e) {
      throw new RefusedException("%s can't be deleted: %s".formatted(file(name), e), e);
    }
    if (current().equalsIgnoreCase(name)) {
      use(LOCAL);
    }
  }

  /** A name in the form in which it is stored; refuses one that can't be a context's. */
  public static String checked(String typed) {
    String name = typed.toLowerCase(Locale.ROOT);
    if (!NAME.matcher(name).matches() || isLocal(name)) {
      throw new RefusedException(
          "context name '%s' is not 1 to 128 characters of a-z, 0-9, '.', '_' and '-', or is '%s'"
              .formatted(typed, LOCAL));
    }
    return name;
  }

  private Path file(String name) {
    return folder.resolve("contexts").resolve(checked(name) + ENDING);
  }
}
