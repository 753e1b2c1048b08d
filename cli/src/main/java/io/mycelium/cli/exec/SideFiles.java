package io.mycelium.cli.exec;

import io.mycelium.distribution.AtomicFile;
import io.mycelium.distribution.FileTree;
import io.mycelium.fleet.api.NamedFile;
import io.mycelium.fleet.client.FileTransfers;
import io.mycelium.fleet.operator.RefusedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Brings back the files that a Snakemake job writes without declaring them, such as an index or a
 * benchmark. The job links them into a folder of logs, from which they are moved to their paths.
 *
 * <p>INVARIANT: such a file replaces only the content that its job was given. None goes where tools
 * keep hidden settings that make them run code: into a hidden folder or, unless it is empty, among
 * the hidden files of the working or home directory.
 *
 * @param folder relative to the working directory
 */
record SideFiles(String folder) {
  static final Path INPUTS_IN_SANDBOX = Path.of("/mycelium/inputs");

  private static final String PREFIX = JobRecords.FOLDER + "/files-";

  /** The names of the records of tools, as patterns of {@code find}. */
  private static final String RECORDS = ".snakemake* .mycelium* __pycache__";

  private static final Pattern OF_A_TOOL =
      Pattern.compile("(?i)(^|/)\\.(snakemake|mycelium|git$|[^/]*/)");

  private static final String SECRETS =
      "*.env .env[._-]* *.envrc *.p12 *.pfx .netrc .pgpass .git-credentials .vault-token"
          + " .condarc .mambarc .npmrc .pypirc .boto .s3cfg .my.cnf .Renviron";

  private static final String REFUSAL =
      "the job has written hidden folders or likely secrets, which don't come back because viewers of the fleet could read them."
          + " Declare each as an output, delete it in the rule, or add '--without PATH' to the profile's script 'submit':";

  private static final String UNSENT_REFUSAL =
      "the job has moved, deleted or made readable files that were not sent to it, so it may have read zeros."
          + " Declare each in the rule, leave it alone, or add '--without PATH' to the profile's script 'submit':";

  static SideFiles inNewFolder() {
    return new SideFiles(PREFIX + UUID.randomUUID().toString().substring(0, 8));
  }

  static Optional<SideFiles> of(Invocation job) {
    return job.logs().stream().filter(log -> log.startsWith(PREFIX)).map(SideFiles::new).findAny();
  }

  /**
   * The job's commands, and around them those that collect its files. They leave out the declared
   * paths and the files without permissions that stand for unsent ones. Since viewers can read
   * outputs, likely secrets can't come back, nor can hidden folders, where tools keep their logins.
   * The job fails for those, and for an unsent file that is readable or gone afterwards, which it
   * may have taken for the real one.
   *
   * <p>Given files share their modification time, so only the change time shows a {@code cp -p}
   * between two of one size. A {@code chmod} or a link sets that time too, so a file is compared
   * with its original; an unsent one has no blocks. Git rewrites its index whenever it finds new
   * times, so there the entries are compared. A pipe hides failures, so each of the two lists
   * begins with a dot that must arrive.
   *
   * @param absent the paths in which such files may be lost
   * @param inputs where the job finds the originals
   */
  String collecting(String script, List<String> declared, List<String> absent, Path inputs) {
    String records =
        Stream.of(RECORDS.split(" "))
            .map(name -> "-name " + Invocation.quoted(name))
            .collect(Collectors.joining(" -o "));
    String others =
        declared.stream()
            .map(
                path ->
                    " -o -path " + Invocation.quoted("./" + path.replaceAll("[*?\\[]", "\\\\$0")))
            .collect(Collectors.joining());
    String secrets =
        Stream.of(SECRETS.split(" "))
            .map(name -> "*/" + name + "/*")
            .collect(Collectors.joining("|"));
    String unwanted =
        absent.stream()
            .map(path -> Invocation.quoted("./" + path + "/") + "*) ;; ")
            .collect(Collectors.joining());
    return """
      list() {
        time=$1; shift
        find . \\( %s \\) -prune -o \\( "$@" \\) -exec stat -c "%%b,%%i,%%s,$time,%%n" {} + 2>/dev/null
      }
      changed() {
        { printf '%%s\\n' "$2" "$2"; list "$1" -path . -o -type f ! -perm 0; } | LC_ALL=C sort | LC_ALL=C uniq -u
      }
      is_complete() { read -r first && read -r second && test "$first$second" = ..; }
      entries() { GIT_INDEX_FILE=$1 git --git-dir="${file%%/index}" ls-files --stage 2>/dev/null; }
      is_given() {
        test -f "$1" || return
        cmp -s "$1" "$file" || case $file in
          */.git/index | */.git/*/index) old=$(entries "$1") && test "$old" = "$(entries "$file")" ;;
          *) false ;;
        esac
      }
      secrets() {
        echo ' PRIVATE KEY-----'; echo ' PRIVATE KEY BLOCK-----'
        grep -ahs '........' "${MYCELIUM_SECRETS:-/dev/null}"/* | grep -avx '\\[[A-Za-z ]*]'
      }
      refuse() { case $file/ in %s*) printf '  %%s\\n' "${1#./}" ;; esac; }
      collect() {
        while IFS= read -r file; do
          if is_given %7$s/work/"$file" || is_given %7$s/work+x/"$file"; then continue; fi
          case $file/ in
            */.*/*/) below=${file#*/.}; refuse "${file%%%%/.*}/.${below%%%%/*}" ;;
            %s) refuse "$file" ;;
            *) if secrets | grep -aqFf - "$file"; then refuse "$file"
               else mkdir -p "%5$s/${file%%/*}" && ln "$file" "%5$s/$file" || exit; fi ;;
          esac
        done
      }
      names() { find . \\( %8$s \\) -prune -o -type f "$@" -print 2>/dev/null | cut -c3-; }
      _modified=$(list %%y -type f) _changed=$(list %%z -type f) _unsent=$(names -perm 0 -size +0)
      (
      %s
      ) || exit
      closed=$(names ! -perm -400)
      opened=$(printf '%%s\\n' "$_unsent" "$closed" "$closed" | LC_ALL=C sort | LC_ALL=C uniq -u)
      test -z "$opened" || { printf '%%s\\n' "%9$s" "$opened" | head -n 30 >&2; exit 1; }
      refused=$({ changed %%y "$_modified"; changed %%z "$_changed" | grep -av '^0,.*/'; } |
        cut -d, -f5- | LC_ALL=C sort | { is_complete && LC_ALL=C uniq | collect; }) && test -z "$refused" && exit
      rm -rf "%5$s"
      test -z "$refused" || printf '%%s\\n' "%6$s" "$refused" | uniq | head -n 30 >&2
      exit 1
      """
        .formatted(
            records + others,
            unwanted,
            secrets,
            script,
            folder,
            REFUSAL,
            Invocation.quoted(inputs.toString()),
            records,
            UNSENT_REFUSAL);
  }

  /**
   * Moves the files that have come back to their paths. One that can't go there stays in the
   * folder.
   *
   * @param inputs what the job was given
   * @param home the user's home directory
   * @return a sentence for each of those
   */
  List<String> place(Places places, Collection<NamedFile> inputs, Path home) throws IOException {
    Path top = places.workdir().resolve(folder);
    if (!Files.isDirectory(top)) {
      return List.of();
    }
    Map<Path, String> given = new HashMap<>();
    inputs.forEach(file -> places.path(file.name()).ifPresent(at -> given.put(at, file.digest())));
    List<Path> names;
    try (Stream<Path> all = Files.walk(top)) {
      names = all.filter(Files::isRegularFile).map(top::relativize).sorted().toList();
    }
    List<String> notes = new ArrayList<>();
    for (Path name : names) {
      Path target = places.workdir().resolve(name);
      try {
        requireHarmless(name, top.resolve(name), target.resolveSibling(""), home);
        place(top.resolve(name), target, given.get(target), places.workdir());
      } catch (IOException | RefusedException e) {
        String reason = e instanceof IOException io ? RefusedException.reason(io) : e.getMessage();
        notes.add("the job's %s is in %s, because %s".formatted(name, folder, reason));
      }
    }
    if (notes.isEmpty()) {
      FileTree.delete(top);
    }
    return notes;
  }

  /** Other programs run what these files say, and a job can forge all that it returns. */
  private static void requireHarmless(Path name, Path copy, Path folder, Path home)
      throws IOException {
    if (OF_A_TOOL.matcher(name.toString()).find()) {
      throw new RefusedException(
          "its path is in a hidden folder, or a record of git, Snakemake or Mycelium");
    }
    boolean holdsSettings =
        name.getNameCount() == 1
            || (Files.exists(folder) && Files.exists(home) && Files.isSameFile(folder, home));
    if (holdsSettings
        && String.valueOf(name.getFileName()).startsWith(".")
        && Files.size(copy) > 0) {
      throw new RefusedException("a tool could run it as its settings; declare it as an output");
    }
  }

  private static void place(Path copy, Path target, @Nullable String given, Path workdir)
      throws IOException {
    // A file that was only touched must not come back, or look newer than what was made from it.
    if ((given != null && digest(copy).equals(given))
        || (Files.isRegularFile(target) && Files.mismatch(copy, target) < 0)) {
      Files.delete(copy);
      return;
    }
    Arrival.check(workdir, target, false);
    if (Files.exists(target) && (given == null || !digest(target).equals(given))) {
      throw new RefusedException("the file here has content that the job has not seen");
    }
    if (Files.exists(target)
        && !Files.getPosixFilePermissions(target).contains(PosixFilePermission.OWNER_WRITE)) {
      throw new RefusedException("the file here is read-only");
    }
    Files.createDirectories(target.resolveSibling(""));
    Arrival.finish(copy, target, Inputs.isExecutable(copy));
    AtomicFile.rename(copy, target);
    JobRecords.in(workdir).noteUndeclared(target);
  }

  private static String digest(Path file) {
    return FileTransfers.identify(file, FileTransfers.Listener.NONE).digest();
  }
}
