#!/usr/bin/env bash
# Clients that have an old version for `bench swarm delta`: delta-client.sh zsync|zchunk|casync|rsync OLD FOLDER
# The address of the new version is on the first card. Each program checks itself what it has put together. The protocol
# of lines is that of the package io.mycelium.benchmarks.swarm.
set -euo pipefail
program="$1" old="$2" folder="$3"
mkdir -p "$folder"
cd "$folder"
case "$program" in
  zchunk) [ -e "$old.zck" ] || zck -o "$old.zck" "$old" >&2 ;;
  rsync) cp "$old" file ;;
esac
echo "ready $program"
while read -r _ address _; do
  case "$program" in
    zsync) zsync -q -i "$old" -o file "$address.zsync" >&2 ;;
    zchunk) zckdl --source "$old.zck" "$address.zck" >&2 ;;
    casync) casync extract --seed="$old" --store="${address%/*}/default.castr" "$address.caibx" file >&2 ;;
    rsync) rsync --no-whole-file "$address" file >&2 ;;
  esac
  echo "done"
done
