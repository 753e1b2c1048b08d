# shellcheck shell=sh
set -eu
grep -ohE '[[:alpha:]]+' "$MYCELIUM_INPUTS"/* | tr '[:upper:]' '[:lower:]' | sort | uniq -c >"$MYCELIUM_OUTPUTS/counts.txt"
