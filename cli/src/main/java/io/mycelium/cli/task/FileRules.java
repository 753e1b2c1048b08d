package io.mycelium.cli.task;

import io.mycelium.api.FileLists;
import io.mycelium.api.FileNames;

/** The parts of a {@link ReproductionScript} that apply a node's rules for inputs and outputs. */
final class FileRules {
  /**
   * Defines {@code protected} and {@code $inputs}. Modes do not stop root, so a run without
   * bubblewrap gets a copy of the inputs.
   */
  static final String PROTECT_INPUTS =
      """
      inputs=$here/inputs
      protected() {
        bwrap --dev-bind / / --ro-bind "$here/inputs" "$here/inputs" \\
          --ro-bind "$here/component" "$here/component" \\
          --ro-bind "$here/secrets" "$here/secrets" -- "$@"
      }
      if ! protected true 2>/dev/null; then
        protected() { "$@"; }
        inputs=$run/inputs
        cp -pRL "$here/inputs" "$inputs"
        chmod -R a-w "$inputs"
      fi
      """;

  /** Fails a run that has changed its copy, and replaces the copy by a link. */
  static final String CHECK_INPUTS =
      """
      if [ "$inputs" != "$here/inputs" ]; then
        if ! diff -r "$here/inputs" "$inputs" >/dev/null 2>&1; then
          echo 'the program has changed its inputs, which are read-only on a node: change a copy' >&2
          if [ "$status" = 0 ]; then status=1; fi
        fi
        chmod -R u+rwX "$inputs" 2>/dev/null || :
        rm -rf "$inputs"
        ln -s ../inputs "$inputs"
      fi
      """;

  /**
   * Defines {@code collect}, which copies the matching files of a scratch folder except unchanged
   * inputs and sources, and {@code require}. As on a node, only the first failure is reported.
   */
  static final String FUNCTIONS =
      """
      invalid() {
        if [ "$status" = 0 ]; then
          printf 'the output %s %s\\n' "$(printf %s "${1#./}" | tr '[:cntrl:]' '?')" "$2" >&2
          status=1
        fi
      }
      is_in() { [ -f "$2" ] && case $(readlink -f "$2") in "$1"/*) ;; *) false ;; esac; }
      is_unchanged() {
        source=$here/component/$1
        if [ -L "$1" ]; then
          [ "$(readlink "$1")" = "$inputs/${1#./}" ] || [ "$(readlink "$1")" = "$(readlink "$source")" ]
        else
          [ -f "$1" ] && [ ! -L "$source" ] && [ ! "$1" -nt "$source" ] && cmp -s "$1" "$source"
        fi
      }
      collect() {
        find . ! -type d | grep -aE -e "$1" >"$run/names" || :
        while IFS= read -r file; do
          if is_unchanged "$file"; then continue; fi
          output=$run/outputs/$file
          if ! is_in "$run/work" "$file" && ! is_in "$here/inputs" "$file"; then
            invalid "$file" 'is neither a regular file nor a link to one in the working folder: write a copy'
          elif [ ! -e "$output" ] && [ ! -L "$output" ] && mkdir -p "${output%/*}" 2>/dev/null; then
            cp "$file" "$output"
          elif [ -L "$output" ] || [ ! -f "$output" ] || ! cmp -s "$file" "$output"; then
            invalid "$file" 'differs between the working folder and $MYCELIUM_OUTPUTS: write it to one of them'
          fi
        done <"$run/names"
      }
      require() {
        if ! (cd "$run/outputs" && find . ! -type d | grep -Eq -e "$1"); then
          invalid "$2" 'matches no file that the program wrote'
        fi
      }
      """;

  /** Checks names and links. An absolute link leads nowhere outside of a node's sandbox. */
  static final String CHECK_OUTPUTS =
      """
      cd "$run/outputs"
      export LC_ALL=C
      odd=$(find . ! -type d \\( -path '*\\\\*' -o -path '*[[:cntrl:]]*' \\) | head -n 1)
      if [ -n "$odd" ]; then invalid "$odd" 'has a backslash or a control character: choose another name'; fi
      find . ! -type d >"$run/names"
      odd=$(awk 'length > MAX_BYTES + 2 { print; exit }' "$run/names")
      if [ -n "$odd" ]; then invalid "$odd" 'has more than MAX_BYTES bytes: choose another name'; fi
      if command -v iconv >/dev/null && ! iconv -f UTF-8 -t UTF-8 "$run/names" >/dev/null 2>&1; then
        invalid folder 'has a name that is not UTF-8: choose another name'
      fi
      if [ "$(wc -l <"$run/names")" -gt MAX_FILES ]; then
        invalid folder 'has more than MAX_FILES files: pack them into an archive'
      fi
      find . ! -type d ! -type f >"$run/names"
      while IFS= read -r file; do
        case $(readlink "$file") in /*) false ;; *) is_in "$run/outputs" "$file" ;; esac ||
          invalid "$file" 'is neither a regular file nor a link to one in the output folder: write a copy'
      done <"$run/names"
      rm "$run/names"
      """
          .replace("MAX_BYTES", Integer.toString(FileNames.MAX_NAME_BYTES))
          .replace("MAX_FILES", Integer.toString(FileLists.MAX_FILES));

  private FileRules() {}
}
