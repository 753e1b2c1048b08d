# shellcheck shell=bash
cd "$MYCELIUM_STATE" || exit

# After 'mycelium restore', the backup's copy takes the place of the data.
if [ -d mycelium-restored/db ]; then
  if [ -d db ]; then mv db "db.before-restore.$(date +%s)"; fi
  mv mycelium-restored/db db
fi
rm -rf mycelium-restored
# The folder mycelium-backup tells 'mycelium backup' that this program takes part.
mkdir -p db mycelium-backup

# Other users of the machine can read a command line, so Redis gets only the password's hash.
password="$(cat "$MYCELIUM_SECRETS/password")"
hash="$(printf %s "$password" | sha256sum | cut -d' ' -f1)"
exec redis-server --bind 127.0.0.1 --port "$PORT" --user default on "#$hash" '~*' '&*' +@all \
  --dir db --appendonly yes --appendfsync always --save '' --maxmemory 100mb
