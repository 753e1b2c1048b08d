# shellcheck shell=sh
# Runs the command of 'mycelium exec': puts the inputs at their paths, and collects the outputs.
#
# A file is named work/PATH below the working directory, root/PATH elsewhere, and has +x after
# that first part if it is executable. The output "folders" lists empty folders. The log of a
# command that has failed ends with its status, which tells that from a failure of this script.
# shellcheck disable=SC2016 # Inner shells expand their own arguments.

# The underscore keeps these apart from the command's environment.
_in=$MYCELIUM_INPUTS _out=$MYCELIUM_OUTPUTS
_command=${MYCELIUM_INPUT_COMMAND-} _work=${MYCELIUM_INPUT_WORKDIR-} _folders=${MYCELIUM_INPUT_FOLDERS-}
_outputs=${MYCELIUM_INPUT_OUTPUTS-} _logs=${MYCELIUM_INPUT_LOGS-}
_shared=${MYCELIUM_INPUT_SHARED-} _live=${MYCELIUM_INPUT_LIVE-}
unset MYCELIUM_INPUT_COMMAND MYCELIUM_INPUT_WORKDIR MYCELIUM_INPUT_FOLDERS MYCELIUM_INPUT_OUTPUTS \
  MYCELIUM_INPUT_LOGS MYCELIUM_INPUT_SHARED MYCELIUM_INPUT_LIVE MYCELIUM_INPUTS MYCELIUM_OUTPUTS MYCELIUM_STATE
IFS='
'
set -f

fail() {
  printf 'mycelium: %s\n' "$1" >&2
  exit 1
}

_mounts=
while IFS=' ' read -r _ _ _ _ _mount _; do
  # shellcheck disable=SC2059 # The kernel writes a space as \040.
  case $_mount in
    / | /tmp) continue ;;
    *\\*) _mount=$(printf "$(printf %s "$_mount" | sed 's/%/%%/g')") ;;
  esac
  _mounts=$_mounts$_mount$IFS
done </proc/self/mountinfo

# Whether a path lies in a folder of the node, which is then in $_mount.
is_of_node() {
  case $1 in /*) ;; *) set -- "${_work%/}/$1" ;; esac
  for _mount in $_mounts; do
    case $1/ in "$_mount"/*) return 0 ;; esac
  done
  return 1
}

refuse_mount() {
  fail "$1 lies in $_mount, which the node provides, so no file is copied to or from there: for a shared folder, use --shared in it, or leave out that --in or --out"
}

# Copies the inputs of one kind below a folder, and gives them a mode.
place() {
  [ -d "$_in/$1" ] || return 0
  for _mount in $_mounts; do
    case $_mount in "${2%/}"/*) [ ! -e "$_in/$1/${_mount#"${2%/}"/}" ] || refuse_mount "an input" ;; esac
  done
  (
    cd "$_in/$1" &&
      find . -type d -exec sh -c 'cd "$0" && mkdir -p "$@"' "$2" {} + &&
      cp -RL . "$2" &&
      find . ! -type d -exec sh -c 'cd "$0" && chmod "$@"' "$2" "$3" {} +
  ) || fail "the inputs can't be copied to $2"
}

make_folder() {
  [ -d "$1" ] || mkdir -p -- "$1" || fail "the folder $1 can't be made; an image must be writable"
}

# Makes the listed folders, and sparse files that fail when they are read. Prints their paths.
place_unsent() {
  while read -r _line; do
    _path=${_line#* }
    ! is_of_node "$_path" || continue
    case $_path in */*) make_folder "${_path%/*}" ;; esac
    [ -e "$_path" ] || (umask 777 && exec truncate -s "${_line%% *}" -- "$_path") || exit
    printf '%s\0' "$_path"
  done
}

# Prints those of the listed files that still have the time of the inputs.
# shellcheck disable=SC3013 # The shells of Debian and BusyBox compare times.
find_unsent() {
  while read -r _line; do
    _path=${_line#* }
    is_of_node "$_path" || [ ! -f "$_path" ] || [ "$_path" -nt "$_in" ] || [ "$_path" -ot "$_in" ] ||
      printf '%s\0' "$_path"
  done
}

# The command has not seen the real file, so its own must not replace that.
refuse_unsent() {
  while read -r _line; do
    _path=${_line#* }
    [ -f "$_out/work/$_path" ] || continue
    rm -rf "$_out/work" "$_out/root"
    fail "the command has written $_path, which was not sent to it: declare it in the rule"
  done
}

# All inputs get one time, so that the order of the copies makes none of them look outdated.
set_times() {
  [ ! -d "$_in/$1" ] ||
    (cd "$_in/$1" && find . -exec sh -c 'cd "$0" && touch -r "$@"' "$2" "$_in" {} +) || exit
}

prepare() {
  ! is_of_node "$_work" || refuse_mount "the working directory $_work"
  make_folder "$_work"
  cd -P "$_work" || exit
  ! is_of_node "$PWD" || refuse_mount "the working directory $_work"
  for _path in $_folders; do
    ! is_of_node "$_path" || refuse_mount "$_path"
    make_folder "$_path"
  done
  place work "$_work" 644
  place work+x "$_work" 755
  place root / 644
  place root+x / 755
  if [ -f "$_in/unsent" ]; then
    place_unsent <"$_in/unsent" >"$_out/times" && xargs -0 -r touch -r "$_in" -- <"$_out/times" && rm "$_out/times" || exit
  fi
  set_times work "$_work"
  set_times work+x "$_work"
  set_times root /
  set_times root+x /
}

run() (
  command -v -- "$1" >/dev/null || [ -e "$1" ] || {
    case $1 in
      *' '*) _remedy="no shell reads a command, so put sh -c before it" ;;
      *) _remedy="install it there, send it with --in, or use a --shell with an image or a conda environment" ;;
    esac
    printf "mycelium: the node %s has no program '%s': %s\n" "$MYCELIUM_NODE" "$1" "$_remedy" >&2
    exit 127
  }
  # Standard input is not forwarded, so a read must fail instead of finding it empty.
  exec "$@" 0>/dev/null
)

# Logs line by line, so that short lines of the two streams stay apart.
log() {
  while read -r _line || [ -n "$_line" ]; do printf '%s\n' "$_line"; done >&2
}

# Logs the first lines of a text, each with the position of its end, and a '?' if the log will
# change it. The shell reads slowly, so that has limits. It would drop a zero byte, and the log
# would let a return or a backspace overwrite the position.
log_live() (
  LC_ALL=C _end=0 _lines=20000 _zero=$(printf '\2') _controls=$(printf '\1-\10\13-\37\177')
  # shellcheck disable=SC2046 # Without stdbuf, these are no words.
  dd bs=256 count=$_lines 2>/dev/null | $(command -v stdbuf && echo -o0) tr '\0\r\b' '\2\1\1' 2>/dev/null |
    while read -r _line && [ ${#_line} -le 4000 ] && [ $((_lines -= 1)) -ge 0 ]; do
      case $_line in *"$_zero"*) break ;; *[$_controls]*) _mark='?' ;; *) _mark= ;; esac
      printf '(live %s%s) %s\n' $((_end += ${#_line} + 1)) "$_mark" "$_line"
    done >&2
  cat >/dev/null
)

# A process such as that of >(gzip >x) may still write an output.
await_others() {
  _steps=600
  while kill -0 -1 2>/dev/null; do
    [ $((_steps -= 1)) -ge 0 ] ||
      fail "processes of the command still run a minute after its end, so its outputs may be incomplete: end them, or wait for them"
    sleep 0.1
  done
}

keep() {
  _real=$(readlink -f -- "$1")
  case $1 in
    /*) _top=$1 _copy=$_out/root$1 ;;
    *) _top=${PWD%/} _copy=$_out/work/$1 ;;
  esac
  for _path in "$1" $([ ! -d "$_real" ] || find "$_real" ! -type d ! -type f); do
    _target=$(readlink -f -- "$_path")
    case $_target/ in "$_top"/*) ;; *) false ;; esac && ! is_of_node "$_target" &&
      { [ -f "$_target" ] || { [ "$_path" = "$1" ] && [ -d "$_target" ]; }; } && continue
    fail "the output $_path is a special file, or a link that leads to no file in $_top: write a copy"
  done
  if [ -d "$_real" ]; then
    mkdir -p "$_copy" && cp -RLf "$_real/." "$_copy" && chmod -R u+rwX "$_copy"
  else
    mkdir -p "${_copy%/*}" && cp -f "$_real" "$_copy"
  fi || {
    rm -rf "$_out/work" "$_out/root"
    fail "the output $1 can't be copied"
  }
}

# Keeps what a path or a glob names; false if that is nothing.
collect() {
  if [ ! -e "$1" ] && [ ! -L "$1" ]; then
    set +f
    # shellcheck disable=SC2086 # This expands the glob.
    set -- $1
    set -f
    [ -e "$1" ] || [ -L "$1" ] || return 1
  fi
  for _match; do keep "$_match"; done
}

# Records what the fleet's files lack: empty folders and executable bits.
describe() {
  cd "$_out" || exit
  for _kind in work root; do
    [ -d $_kind ] || continue
    find $_kind -type d -empty >>folders &&
      find $_kind -type f -perm -100 -exec sh -c \
        'for file; do to=$0+x/${file#*/}; mkdir -p "${to%/*}" && mv "$file" "$to" || exit; done' $_kind {} + || exit
  done
  # A listed folder may have been deleted at home since.
  if [ -s folders ] && [ -f "$_in/unsent" ]; then
    sed 's|^[0-9]* |work/|; s|/$||' "$_in/unsent" | grep -avxFf - folders >new
    mv new folders || exit
  fi
  [ -s folders ] || rm -f folders
}

[ -n "$_command" ] || fail "the task has no command: use 'mycelium exec'"
if [ "$_shared" != true ]; then
  prepare
elif ! is_of_node "$_work" || ! cd "$_work"; then
  fail "the node $MYCELIUM_NODE does not share $_work: offer it with same-path, and list the offer in 'folders' of the shell's component.yaml"
fi

eval "set -- $_command"
if [ "$_live" = true ]; then
  exec 5>&1
  _status=$({ { { run "$@" 4>&- 5>&-; echo $? >&4; } 2>&1 >&3 3>&- | log; } 3>&1 | tee -a /dev/fd/5 | log_live; } 4>&1)
else
  run "$@"
  _status=$?
fi

if [ -n "$_outputs$_logs" ]; then
  [ "$_status" != 0 ] || await_others
  [ ! -f "$_in/unsent" ] || find_unsent <"$_in/unsent" | xargs -0 -r rm -f -- || exit
  for _pattern in $_logs; do collect "$_pattern"; done
  [ "$_status" != 0 ] || for _pattern in $_outputs; do
    collect "$_pattern" || fail "the command has not written the output $_pattern: correct the command or its --out"
  done
  [ ! -f "$_in/unsent" ] || refuse_unsent <"$_in/unsent"
  describe
fi
[ "$_status" = 0 ] || echo "(exit status $_status)" >&2
exit "$_status"
