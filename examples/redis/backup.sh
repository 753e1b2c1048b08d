# shellcheck shell=sh
REDISCLI_AUTH="$(cat "$MYCELIUM_SECRETS/password")"
export REDISCLI_AUTH
mkdir -p "$MYCELIUM_STATE/mycelium-backup/db"

is_down() {
  case "$(redis-cli -p "$PORT" ping 2>&1)" in
    *'Connection refused'*) return 0 ;;
    *) return 1 ;;
  esac
}
# The data outlasts the resident. Its files can be copied as long as Redis does not run.
if is_down; then
  cp -R "$MYCELIUM_STATE/db/." "$MYCELIUM_STATE/mycelium-backup/db" || exit
  is_down && exit
  echo 'Redis has started during the copy' >&2
  exit 1
fi

# With an append-only file Redis ignores dump.rdb, but it loads a snapshot under this name.
redis-cli -p "$PORT" --rdb "$MYCELIUM_STATE/mycelium-backup/db/appendonly.aof"
