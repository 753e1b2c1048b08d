# shellcheck shell=bash
awk -F'[^A-Za-z]+' '{ for (i = 1; i <= NF; i++) if ($i != "") print tolower($i) }' "$MYCELIUM_INPUTS"/* |
  sort | uniq -c >"$MYCELIUM_OUTPUTS/counts.txt"
