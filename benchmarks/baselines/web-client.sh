#!/usr/bin/env bash
# curl or aria2c for `bench swarm`: web-client.sh curl|aria2c FOLDER SHA256
# It fetches the file whose address is on the first card. The protocol of lines is that of the package
# io.mycelium.benchmarks.swarm.
set -euo pipefail
program="$1" folder="$2" digest="$3"
mkdir -p "$folder"
echo "ready $program"
while read -r _ address _; do
  case "$program" in
    curl) curl --silent --show-error --fail --output "$folder/file" "$address" ;;
    aria2c)
      # By default it writes down once a minute what it has, and a kill would cost it everything.
      aria2c --quiet --no-conf --file-allocation=none --max-connection-per-server=4 --split=4 --min-split-size=1M \
        --auto-save-interval=1 --allow-overwrite --dir="$folder" --out=file "$address" >&2
      ;;
  esac
  if echo "$digest  $folder/file" | sha256sum --check --status; then echo "done"; else echo "failed another digest"; fi
done
