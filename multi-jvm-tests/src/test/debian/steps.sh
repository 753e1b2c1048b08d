# shellcheck shell=bash
# Functions of the steps, which run as root in the throwaway Debian.
set -euo pipefail
[[ -e /etc/apt/apt.conf.d/test && -e /share/install.md ]] || { echo 'run in-chroot or in-guest instead' >&2 && exit 1; }
set -E
trap 'echo "FAILED in line $LINENO: $BASH_COMMAND" >&2' ERR
export HOME=/root PATH=/usr/sbin:/usr/bin

step() {
  echo "== $* (after $SECONDS s)"
}

# says PATTERN COMMAND...: the command succeeds, and prints this.
says() {
  local output
  output="$("${@:2}" 2>&1)" || { echo "$output" && return 1; }
  grep -qE -- "$1" <<<"$output" || { echo "expected '$1' in: $output" && return 1; }
}

# refuses PATTERN COMMAND...: the command fails, and prints this.
refuses() {
  local output
  if output="$("${@:2}" 2>&1)"; then echo "expected a failure: $output" && return 1; fi
  grep -qE -- "$1" <<<"$output" || { echo "expected '$1' in: $output" && return 1; }
}

# upgrade N: installs a later revision of the core and the components, in which each jar has another name.
upgrade() {
  local name jar folder
  folder="$(mktemp -d)"
  chmod 755 "$folder"
  for name in mycelium mycelium-components; do
    dpkg-deb --raw-extract /share/"$name"_*.deb "$folder/$name"
    sed -i -E "s/^Version: .*/&+$1/; s/(mycelium \(= [^)]*)/\1+$1/" "$folder/$name/DEBIAN/control"
    if [[ "$name" == mycelium ]]; then
      for jar in "$folder"/mycelium/usr/lib/mycelium/package/lib/*.jar; do mv "$jar" "${jar%.jar}-$1.jar"; done
    fi
    dpkg-deb -Znone --build "$folder/$name" "$folder/$name.deb" >/dev/null
  done
  apt-get install "$folder"/*.deb
  rm -r "$folder"
}

current() {
  readlink /usr/lib/mycelium/current
}

digest_of() {
  find "$1" -type f -exec cksum {} + | sort | cksum
}
