# shellcheck shell=bash
# The outputs of each item arrive in a folder with its name.
awk '{ sum[$2] += $1 } END { for (word in sum) print sum[word], word }' "$MYCELIUM_INPUTS"/*/counts.txt |
  sort -k1,1nr -k2 | awk -v most="${MYCELIUM_INPUT_WORDS:-10}" 'NR <= most' >"$MYCELIUM_OUTPUTS/top.txt"
