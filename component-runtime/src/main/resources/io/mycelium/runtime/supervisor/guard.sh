# shellcheck shell=sh
# Kills a program without a supervisor when its node's lease has ended, and prints a line first.
# $1 is the lease's file, $2 the time of on-cut-off, $3 the mark in the program's environment, and
# $4 and $5 are the id and the start of its first process.
# Times are hundredths of a second since the machine's boot.

# Lists are words in one variable, since this shell has no arrays.
# shellcheck disable=SC2086

PATH=/usr/bin:/bin
mark=$3 root=$4 root_start=$5
lease_end=0 contact=0 looked=0 resumed=0
trap 'kill -s KILL $!; wait; exit' TERM
trap '' PIPE

# Lists the first process, the marked ones and their descendants in $all, parents first.
find_program() {
  all='' next='' stat=''
  while read -r part; do stat=$part; done <"/proc/$root/stat"
  set -- ${stat##*) }
  [ "${20}" != "$root_start" ] || [ "$1" = Z ] || next=$root
  marked=$(grep -lsF -e "$mark" /proc/[0-9]*/environ)
  for file in $marked; do
    file=${file#/proc/}
    next="$next ${file%/*}"
  done
  while [ -n "$next" ]; do
    level=$next next=''
    for pid in $level; do
      case "$all " in *" $pid "*) continue ;; esac
      all="$all $pid"
      for file in "/proc/$pid/task/"*/children; do
        children=''
        read -r children <"$file"
        next="$next${children:+ $children}"
      done
    done
  done
  [ -n "$all" ]
}

while :; do
  read -r now _ </proc/uptime
  now=$((${now%.*} * 100 + 1${now#*.} - 100))
  # After a suspend of the machine, the node gets three seconds to renew its lease.
  [ $looked = 0 ] || [ $((now - looked)) -lt 300 ] || resumed=$now
  looked=$now
  # The file has each time twice, which exposes a read that overlaps a write.
  if read -r a b c d <"$1" && [ "$a $b" = "$c $d" ]; then
    lease_end=$a contact=$b
  elif [ "$lease_end" = 0 ]; then
    lease_end=$((now + 100))
  fi
  due=$((contact + $2 > lease_end ? contact + $2 : lease_end))
  due=$((resumed + 300 > due ? resumed + 300 : due))
  [ "$now" -lt $due ] || break
  # The node may have died, and the program may have ended within the time of on-cut-off.
  [ "$now" -lt "$lease_end" ] || find_program || exit
  if [ $((due - now)) -lt 110 ]; then sleep 0.1 & else sleep 1 & fi
  wait $!
done

trap - TERM
echo killed
while find_program; do
  kill -s KILL $all
  sleep 0.02
done
