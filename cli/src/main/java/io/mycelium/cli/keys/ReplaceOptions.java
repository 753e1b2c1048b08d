package io.mycelium.cli.keys;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code keys replace}, each of which is for one key. */
final class ReplaceOptions {
  @Option(
      names = "--key",
      paramLabel = "FILE",
      description =
          "For authority: a private key of the root; may be repeated (default: root.key).")
  List<Path> signers = new ArrayList<>();

  @Option(
      names = "--draft",
      paramLabel = "FILE",
      description =
          "For authority: writes the root's statement to FILE for 'keys sign', or continues with the signed FILE.")
  @Nullable Path draft;

  @Option(
      names = "--password-file",
      paramLabel = "FILE",
      description =
          "For a journal in PostgreSQL or Cassandra: a file with the new password, which may be set in the database already (default: a random password).")
  @Nullable Path passwordFile;

  @Option(
      names = "--include",
      paramLabel = "FILE",
      description =
          "For authority, after a restore: the authority/endorsement of a machine that knows a later authority; may be repeated.")
  List<Path> included = new ArrayList<>();

  @Option(
      names = "--force",
      description = "For authority, after a restore: continues although some nodes are down.")
  boolean force;

  @Option(
      names = "--forget-roots",
      description =
          "For authority: leaves out all but about 30 rotations of the root. Auditors then need --authority, and witnesses a new file.")
  boolean forgetRoots;

  /** Why the options do not fit this key; empty if they do. */
  String notFor(String key) {
    if (!key.equals("authority") && (draft != null || !signers.isEmpty())) {
      return "--key and --draft are only for 'keys replace authority'";
    }
    if (!key.equals("authority") && (force || forgetRoots || !included.isEmpty())) {
      return "--include, --force and --forget-roots are only for 'keys replace authority'";
    }
    return !key.equals("journal") && passwordFile != null
        ? "--password-file is only for 'keys replace journal'"
        : "";
  }
}
