# shellcheck shell=bash
# Functions that the launchers and the build scripts share.

fail() {
  printf 'mycelium: %s\n' "$*" >&2
  exit 1
}

need_maven() {
  command -v mvn >/dev/null || fail "no Maven found on PATH; install Maven 3.10 or later from https://maven.apache.org."
}

# release JDK KEY: prints a value of the JDK's file "release".
release() {
  sed -n "s/^$2=\"\(.*\)\"$/\1/p" "$1/release"
}

# platform_of JDK: prints the platform that it runs on, such as linux-x86_64.
platform_of() {
  echo "$(release "$1" OS_NAME)-$(release "$1" OS_ARCH)" | tr '[:upper:]' '[:lower:]' | sed s/amd64/x86_64/
}

# lock FILE [MESSAGE]: holds a lock on descriptor 9 until the script ends. If another process has
# it, prints the message and waits; without a message, fails. Without flock there is no lock.
lock() {
  exec 9>"$1"
  command -v flock >/dev/null || return 0
  flock -n 9 || { [[ -n "${2:-}" ]] && printf '%s\n' "$2" >&2 && flock 9; }
}

# is_up_to_date FILE FOLDER: whether nothing in the folder has changed since the file was written.
# It compares change times, because Maven and tar give new files old modification times.
is_up_to_date() {
  [[ -e "$1" && -z "$(find "$2" -cnewer "$1" -print -quit)" ]]
}

# has_cache FOLDER LIB: whether the folder has the whole start-up cache of these jars.
# The cache holds code, so another user's file does not count.
has_cache() {
  [[ -O "$1/startup.aot" && -O "$1/warden.aot" && -O "$1/command.aot" ]] && is_up_to_date "$1/startup.aot" "$2"
}

# has_changed STAMP TEST...: whether a source in the current folder that passes this test of find
# is newer than the stamp.
has_changed() {
  [[ ! -e "$1" || -n "$(find . \( -name target -o -name .git -o -path ./build \) -prune -o \( "${@:2}" \) -newer "$1" -print -quit)" ]]
}

# is_in_use FOLDER: whether the command line of a process names a file in the folder.
is_in_use() {
  if [[ -e /proc/self/cmdline ]]; then
    grep -qsF -- "$1/" /proc/[0-9]*/cmdline
  else
    [[ "$(ps -axww -o args=)" == *"$1/"* ]]
  fi
}

# Anybody who reaches a trial server may use it. So it stays on loopback, or on a host of the
# testbed, whose only route is that to the other hosts.
require_trial_address() {
  local allowed='127\.[0-9.]+'
  if [[ "$(ip -o route 2>/dev/null)" =~ ^10\.0\.0\.0/24\ via\ 10\.0\.0\.254\ dev\ eth0\ onlink\ *$ ]]; then
    allowed='10\.0\.0\.[0-9]+'
  fi
  [[ "$1" =~ ^$allowed$ ]] || fail "'$1' must be a loopback address such as 127.0.0.1"
}
