# shellcheck shell=sh
REDISCLI_AUTH="$(cat "$MYCELIUM_SECRETS/password")"
export REDISCLI_AUTH
mkdir -p "$MYCELIUM_STATE/mycelium-backup/db"
# With an append-only file Redis ignores dump.rdb, but it loads a snapshot under this name.
redis-cli -p "$PORT" --rdb "$MYCELIUM_STATE/mycelium-backup/db/appendonly.aof"
