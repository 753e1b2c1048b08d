# shellcheck shell=bash
# Makes a throwaway Debian 12 in $root, and puts the packages and the steps in $share.
# The script's argument is the folder of the packages, by default build/.
# MYCELIUM_TEST_ROOT may name a Debian with the packages below, to be copied instead.
set -euo pipefail
here="$(readlink -f "${BASH_SOURCE[0]%/*}")"
home="$(readlink -f "$here/../../../..")"
# shellcheck source=launcher/libexec/common.sh
source "$home/launcher/libexec/common.sh"
PATH="$PATH:/usr/sbin:/sbin"

packages="${1:-$home/build}"
version="$(sed -n 's|^  <version>\(.*\)</version>$|\1|p' "$home/pom.xml")"
[[ -e "$packages/mycelium_${version}_amd64.deb" ]] || fail "$packages has no mycelium_${version}_amd64.deb; run ./mycelium package"
work="$(mktemp -d)"
trap 'rm -rf --one-file-system "$work"' EXIT
root="$work/root" share="$work/share"

if [[ -n "${MYCELIUM_TEST_ROOT:-}" ]]; then
  cp -a "$MYCELIUM_TEST_ROOT" "$root"
else
  sources=/etc/apt/sources.list.d/debian.sources
  [[ -e "$sources" ]] || sources=/etc/apt/sources.list
  mmdebstrap --quiet --variant=minbase --include=systemd,systemd-sysv,dbus,udev,kmod,libpam-systemd,bubblewrap,procps,iproute2,sudo \
    bookworm "$root" "$sources"
fi
echo 'APT::Get::Assume-Yes "true"; Dpkg::Use-Pty "false";' >"$root/etc/apt/apt.conf.d/test"
mkdir "$share"
cp "$packages"/mycelium*_"$version"_{amd64,all}.deb "$here"/*-steps "$here/steps.sh" "$home/docs/operating/install.md" "$share"
