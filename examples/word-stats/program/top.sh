# shellcheck shell=sh
set -eu
# The outputs of each item arrive in a folder with its name.
awk '{ sum[$2] += $1 } END { for (word in sum) print sum[word], word }' "$MYCELIUM_INPUTS"/*/counts.txt |
  sort -k1,1nr -k2 | head -n "${MYCELIUM_INPUT_WORDS:-10}" >"$MYCELIUM_OUTPUTS/top.txt"
