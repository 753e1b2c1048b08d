# shellcheck shell=bash
# Lets bubblewrap work where AppArmor restricts user namespaces, as on Ubuntu 24.04.

# Succeeds if the user mycelium can make a sandbox, and otherwise prints the reason.
try_sandbox() {
  PATH="$PATH:/usr/sbin:/sbin" runuser -u mycelium -- bwrap --unshare-all --ro-bind / / --chdir / true 2>&1
}

# allow_sandbox ROOT: installs and loads the profile if the system below ROOT needs it. A profile
# of the distribution or the operator stays.
allow_sandbox() {
  local folder="${1%/}/etc/apparmor.d" said
  grep -qsx 1 "${1%/}/proc/sys/kernel/apparmor_restrict_unprivileged_userns" || return 0
  if try_sandbox >/dev/null; then return; fi
  if [[ -e "$folder/bwrap" ]] || grep -qsE '^\s*(profile\s+\S+\s+)?/usr/bin/bwrap\s.*\{' "$folder"/*; then
    echo "$folder has a profile for bwrap, which stays as it is; it must be loaded, and have the rule 'userns,'" >&2
    return
  fi
  mkdir -p "$folder"
  # With the usual name, a later profile of the distribution replaces this one instead of conflicting with it.
  cat >"$folder/bwrap" <<'END'
# Written by 'mycelium setup'.
abi <abi/4.0>,
profile bwrap /usr/bin/bwrap flags=(unconfined) {
  userns,
}
END
  chmod 644 "$folder/bwrap"
  if said="$(PATH="$PATH:/usr/sbin:/sbin" apparmor_parser --replace "$folder/bwrap" 2>&1)"; then
    echo "installed the AppArmor profile $folder/bwrap, which lets all users make user namespaces through bwrap" >&2
  else
    rm "$folder/bwrap"
    echo "the AppArmor profile for bwrap can't be loaded ($said); install the package apparmor, and run 'mycelium setup sandbox'" >&2
  fi
}
