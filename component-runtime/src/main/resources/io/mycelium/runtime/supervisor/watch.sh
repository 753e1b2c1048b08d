# shellcheck shell=sh
# The watcher of one attempt: a subshell of its supervisor, outside the sandbox. It copies the
# program's output to files, and lets the program run only while the attempt's owner has a lease.
#
# The node puts the variables in capitals before this text. Descriptors 7 and 8 are the program's
# standard output and standard error, and 9 is a pipe from the JVM that has started it.
# Times are hundredths of a second since the machine's boot.
# SIGUSR1 says that the sandbox has exited, and SIGTERM asks for a check at once.

# Lists are words in one variable, since this shell has no arrays.
# shellcheck disable=SC2046,SC2086

PATH=/usr/bin:/bin
: "${folder:?}"
over='' woken='' phase=running owner=0 left=0 lease_end=0 contact=0 ran=0 since=$BEGUN
written='' walk='' walk_at=0 stopped=''
trap 'woken=1' TERM
trap 'over=1' USR1

clock() {
  read -r now _ </proc/uptime
  now=$((${now%.*} * 100 + 1${now#*.} - 100))
}

# Whether the process with the id $1 and the start $2 still runs.
lives() {
  stat=''
  while read -r part; do stat=$part; done <"/proc/$1/stat"
  set -- "$2" ${stat##*) }
  [ "${21}" = "$1" ] && { [ "$2" != Z ] || [ "${19}" != 1 ]; }
}

has_owner() {
  read -r owner owner_start <"$folder/owner" && lives "$owner" "$owner_start"
}

# The file has each time twice, which exposes a read that overlaps a write.
has_lease() {
  if has_owner; then left=0; else left=$owner; fi
  if read -r a b c d <"$LEASES/$owner.uptime" && [ "$a $b" = "$c $d" ]; then
    lease_end=$a contact=$b
  fi
  [ "$left" = 0 ] && [ "$now" -lt "$lease_end" ]
}

enter() {
  [ $phase != running ] || ran=$((ran + now - since))
  phase=$1 since=$now
}

# Writes in place, which needs no free disk space.
publish() {
  [ "$written" != "$phase $left $ran $since" ] || return 0
  echo "$phase $left $ran $since" 1<>"$folder/state" && written="$phase $left $ran $since"
}

kill_program() {
  ! lives $INIT || kill -s KILL "${INIT% *}"
}

clean_up() {
  kill_program
  has_owner || rm -rf "$folder/secrets/"* "$folder/secrets/".[!.]*
}

# Ends the program if the watcher is killed. The pipe ends with the watcher and the first JVM.
guard() {
  trap '' TERM
  read -r _ <&9 || clean_up
}

give_up() {
  kill_program
  enter killed
}

copy_result() {
  ulimit -f "$STDOUT_BLOCKS"
  cat >"$folder/stdout"
}

# Drops log lines until the file $1 takes them again, so that a full disk does not cost the attempt.
# Fails at the stream's end. The dot keeps a last line end. Bash's printf can miss a failed write.
drop_log() {
  text=''
  until printf '\n%s\n%s' '(some output is missing here: the node could not write it to its disk)' \
    "${text%.}" | cat >>"$1"; do
    [ "$text" != . ] || lives $INIT || return 1
    text=$(dd bs=65536 count=1; echo .)
  done
}

# Fills numbered files of up to about 1 MiB. Waits for an owner that is several files behind.
copy_log() {
  number=0
  while dd bs=8192 count=128 >"$folder/log/$1.$number" || drop_log "$folder/log/$1.$number"; do
    [ -s "$folder/log/$1.$number" ] || return 0
    number=$((number + 1))
    while read -r reading _ <"$folder/log/$1" && [ "$reading" -lt $((number - 3)) ] &&
      has_owner && lives $INIT; do
      sleep 0.02
    done
  done
  return 0
}

# Runs the function $1 for the stream $2, in a subshell. A file marks its success, since bash can
# lose an exit status when a signal interrupts `wait`.
copy() {
  trap '' TERM XFSZ
  { "$@" && true >"$folder/log/$2.done"; } || kill_program
}

# A program whose output is lost must not go on.
check_copy() {
  [ -e "/proc/$1" ] || [ -e "$folder/log/$2.done" ] || kill_program
}

# Lists the program's processes in $all, children first, and sends each the signal $1.
# A process is stopped before its children, so that it neither sees their stop nor starts more.
# Sets $continued if a thread that the last visit found stopped is no longer so.
visit() {
  were_stopped=$stopped stopped='' continued=''
  all='' awake='' blocked='' threads=0 next=${INIT% *}
  while [ -n "$next" ]; do
    level=$next next=''
    for pid in $level; do
      kill -s "$1" "$pid"
      all="$pid $all" runs='' below=''
      for thread in "/proc/$pid/task/"*; do
        value=X children='' threads=$((threads + 1))
        while read -r key value _ && [ "$key" != State: ]; do :; done <"$thread/status"
        case $value in
          [Tt]) stopped="$stopped ${thread##*/} " ;;
          [ZX] | '') ;;
          # It waits for the disk or in vfork, and stops before it leaves the kernel.
          D) blocked=1 ;;
          *) runs=1 awake=1 ;;
        esac
        case $value$were_stopped in [RSD]*" ${thread##*/} "*) continued=1 ;; esac
        read -r children <"$thread/children"
        below="$below $children"
      done
      [ "$1$runs" = STOP1 ] || next="$next$below"
    done
  done
}

# Succeeds once two visits in a row have found the same processes, all of them stopped.
stop_all() {
  stop_by=$((now + 200)) before='' visits=0
  while visit STOP; [ -n "$awake" ] || [ "$all" != "$before" ]; do
    clock
    [ $((visits += 1)) -lt 20 ] || [ "$now" -lt $stop_by ] || return 1
    before=$all
    [ -z "$awake" ] || { before='' && sleep 0.01; }
  done
}

stays_paused() {
  limit=$((ran < PAUSE_LEAST ? PAUSE_LEAST : ran > PAUSE_MOST ? PAUSE_MOST : ran))
  [ $((now - since)) -lt $limit ] || return 1
  was_blocked=$blocked
  visit 0
  [ -z "$continued" ] && { [ -z "$awake" ] || { [ -n "$was_blocked" ] && stop_all; }; }
}

fits_disk() {
  set -- $(du -ck -s "$folder/outputs" "$folder/tmp" "$folder/shm" "$folder/overlay" \
    "$folder/work" "$folder/stdout" "$folder/log" | tail -n 1)
  used=$1
  set -- $(df -Pk "$folder" | tail -n 1)
  [ "$used" -le "$DISK_KIB" ] && [ "$4" -ge $((used < RESERVE_KIB ? used : RESERVE_KIB)) ] &&
    set -- $(du -k -s "$STATE") && [ "$1" -le "$STATE_KIB" ]
}

# Measures in place of the node. The disk is measured in the background, since that may take long.
keeps_limits() {
  if [ -n "$walk" ] && [ ! -e "/proc/$walk" ]; then
    set -- "$walk"
    walk='' walk_at=$((now + (now - walk_at) * 2))
    wait "$1" || return 1
  elif [ -z "$walk" ] && [ "$now" -ge $walk_at ]; then
    (exec 3>&- && fits_disk) &
    walk=$! walk_at=$now
  fi
  visit 0
  kib=0
  for pid in $all; do
    while read -r key value _; do
      case $key in Pss_Anon: | Pss_Shmem: | SwapPss:) kib=$((kib + value)) ;; esac
    done <"/proc/$pid/smaps_rollup" || [ ! -e "/proc/$pid/smaps_rollup" ] ||
      while read -r key value _; do
        case $key in RssAnon: | RssShmem: | VmSwap:) kib=$((kib + value)) ;; esac
      done <"/proc/$pid/status"
  done
  [ $kib -le "$MEMORY_KIB" ] && [ $threads -le "$MAX_THREADS" ]
}

# Does what is due, and sets $due to the time at which a running program must be paused.
check() {
  clock
  due=$((now + 1000))
  # After a pause only a new contact counts, since a node that was frozen may have been replaced.
  if has_lease && { [ $phase != paused ] || [ "$contact" -ge "$since" ]; }; then
    due=$lease_end
    if [ $phase = paused ]; then
      visit 0
      kill -s CONT $all
      enter running
    fi
  elif [ $phase = killed ] || [ ! -e "$folder/attempt.json" ]; then
    give_up
  elif [ $phase = paused ]; then
    stays_paused || give_up
  elif [ "$CONTINUATION" != 0 ] && [ "$now" -lt $((contact + CONTINUATION)) ] && keeps_limits; then
    due=$((contact + CONTINUATION))
  elif stop_all; then
    enter paused
  else
    give_up
  fi
  publish
}

trap clean_up EXIT
publish || exit
if [ "$STDOUT_BLOCKS" = 0 ]; then
  copy copy_log stdout <&7 &
else
  copy copy_result stdout <&7 &
fi
stdout_copy=$!
copy copy_log stderr <&8 &
stderr_copy=$!
exec 3>/proc/self/fd/9
(exec 3>&- && guard) &

while [ -z "$over" ]; do
  lives $SUPERVISOR || exit
  woken=''
  check
  check_copy $stdout_copy stdout
  check_copy $stderr_copy stderr
  if [ $((due - now)) -lt 110 ]; then sleep 0.1 & else sleep 1 & fi
  { [ -z "$over$woken" ] && wait $!; } || { kill -s KILL $!; wait $!; }
done

trap '' TERM USR1
echo >&3
wait || wait
clock
if [ $phase != killed ]; then
  enter unstored
  [ -e "$folder/log/stdout.done" ] && [ -e "$folder/log/stderr.done" ] && enter ended
fi
publish
