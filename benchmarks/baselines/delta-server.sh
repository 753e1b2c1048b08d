#!/usr/bin/env bash
# Servers of new versions for `bench swarm delta`: delta-server.sh zsync|zchunk|casync|rsync FILE FOLDER ADDRESS
# What a program needs beside FILE is made once and stays there. The protocol of lines is that of the package
# io.mycelium.benchmarks.swarm.
set -euo pipefail
program="$1" file="$2" folder="$3" address="$4"
cd "$(dirname "$file")"
name="$(basename "$file")"
case "$program" in
  zsync) [ -e "$name.zsync" ] || zsyncmake -u "$name" -o "$name.zsync" "$name" >&2 ;;
  zchunk) [ -e "$name.zck" ] || zck -o "$name.zck" "$name" >&2 ;;
  casync) [ -e "$name.caibx" ] || casync make --store=default.castr "$name.caibx" "$name" >&2 ;;
  rsync)
    mkdir -p "$folder"
    printf 'use chroot = no\nlog file = %s/log\n[new]\npath = %s\n' "$folder" "$PWD" >"$folder/rsyncd.conf"
    rsync --daemon --no-detach --address="$address" --port=7079 --config="$folder/rsyncd.conf" &
    trap 'kill $!' EXIT
    until (: >"/dev/tcp/$address/7079") 2>/dev/null; do sleep 0.05; done
    echo "ready rsync://$address:7079/new/$name"
    cat >/dev/null
    exit
    ;;
esac
exec "${BASH_SOURCE%/*}/web-server.sh" "$file" "$folder" "$address"
