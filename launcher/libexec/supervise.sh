# shellcheck shell=bash
# The main process of a service. Its manager ends all programs with it, so it outlives the wardens.
# The process stays through upgrades: later versions must keep its variables and restart.next.

child="" stopping=false

stop_child() {
  stopping=true
  [[ -z "$child" ]] || kill -TERM "$child" 2>/dev/null || true
}

# Runs a command to its end, and sets "code". Bash handles a signal only while it waits for a
# command in the background, which would ignore SIGINT and pass that on to the programs.
run_child() {
  (trap - INT QUIT && exec "$@") &
  child=$!
  if $stopping; then stop_child; fi
  while true; do
    code=0
    wait "$child" || code=$?
    kill -0 "$child" 2>/dev/null || break
  done
  child=""
}

# take_order FILE: sets "launcher" to its first word, and exports the others. Each ends with a NUL.
take_order() {
  local variable
  {
    IFS= read -rd '' launcher
    while IFS= read -rd '' variable; do export "${variable?}"; done
  } <"$1"
  rm -f "$1"
}

# Whether a warden runs in the directory, such as one that was started by hand.
has_warden() {
  [[ -e "$1/warden.json" && "$(<"$1/warden.json")" =~ \"pid\":([0-9]+) ]] && kill -0 "${BASH_REMATCH[1]}" 2>/dev/null
}

has_waiting_programs() {
  local records=("$1"/nodes/*/attempts/*/attempt.json)
  [[ -e "${records[0]}" ]] && ! has_warden "$1"
}

# supervise LAUNCHER up --data DIR [OPTION...]: runs wardens until one is stopped, and then exits.
supervise() {
  [[ "${3:-}" == --data && -n "${4:-}" && " ${*:5} " != *' --detach '* ]] ||
    fail "with MYCELIUM_SUPERVISE=true, the command must begin with 'up --data DIR', and can't have --detach"
  local data="$4" launcher former="" code begun
  launcher="$(readlink -f "$1")"
  unset MYCELIUM_SUPERVISE
  export MYCELIUM_MAIN_PID=$$ MYCELIUM_MAIN_COMMAND="$1"
  rm -f "$data/restart.next"
  trap stop_child TERM INT HUP
  until $stopping; do
    [[ -x "$launcher" ]] || launcher="$1"
    begun=$SECONDS
    run_child "$launcher" "${@:2}"
    if $stopping; then
      break
    elif [[ -e "$data/restart.next" ]]; then
      former="$launcher"
      take_order "$data/restart.next"
      continue
    elif ((code == 0 || code == 143)) || [[ ! -e "$data/fleet.json" ]]; then
      exit "$code"
    elif [[ -n "$former" ]] && ((code != 137 && SECONDS - begun < 120)); then
      # The installation of a restart has failed at its start, and was not just killed.
      launcher="$former"
    elif ((code == 1 || code == 2)) && ! has_waiting_programs "$data"; then
      # The start was refused. No program is lost, so the manager may show that and try again.
      exit "$code"
    elif ((code < 128 || SECONDS - begun < 5)); then
      run_child sleep 5
    fi
    former=""
    $stopping || printf 'mycelium: the warden has failed; starting %s\n' "$launcher" >&2
  done
  # A warden that was killed or is being replaced has left nodes or programs.
  rm -f "$data/restart.next"
  if [[ -e "$data/warden.json" ]] && ! has_warden "$data"; then "$launcher" down --data "$data" || true; fi
  exit 143
}
