# shellcheck shell=sh
for picture in "$MYCELIUM_INPUTS"/*; do
  name="${picture##*/}"
  # With redirections, ImageMagick does not read '[1]' or '%d' in a file's name as an instruction.
  convert '-[0]' -auto-orient -thumbnail '200x200>' jpeg:- <"$picture" >"$MYCELIUM_OUTPUTS/${name%.*}.jpg"
done
