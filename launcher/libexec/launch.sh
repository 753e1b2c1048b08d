# shellcheck shell=bash
# Starts the JVM of the program, in the same way from a checkout and from an installation.

trust_store=""
drivers=""
is_worker="${MYCELIUM_WORKER:+true}"
libexec="${BASH_SOURCE[0]%/*}"
# shellcheck source=launcher/libexec/common.sh
source "$libexec/common.sh"

# The charset of the user's locale if it is neither UTF-8 nor ASCII, for example ISO-8859-1.
legacy_charset=""

# Switches to a UTF-8 locale, from which the JVM takes the encoding of arguments and file names.
# The warden, the nodes and the processes of components inherit it.
use_utf8() {
  local candidate probe=$'\xc3\xa9' users="${LC_ALL:-${LC_CTYPE:-${LANG:-C}}}"
  case "$users" in
    C | POSIX | *.[Uu][Tt][Ff]-8 | *.[Uu][Tt][Ff]8) ;;
    *) legacy_charset="$(locale charmap 2>/dev/null || true)" ;;
  esac
  case "$legacy_charset" in UTF-8 | ANSI_X3.4-1968 | US-ASCII | ASCII) legacy_charset="" ;; esac
  for candidate in C.UTF-8 en_US.UTF-8 "$users"; do
    { export LC_ALL="$candidate"; } 2>/dev/null
    if ((${#probe} == 1)); then return 0; fi
  done
  export LC_ALL=C
}
use_utf8

# to_utf8 TEXT: sets "converted" to the text in UTF-8. Text in an ISO 8859 locale that is valid
# UTF-8 already comes from a script or a file name, and stays.
to_utf8() {
  converted="$1"
  [[ -n "$legacy_charset" && "$1" == *[^[:ascii:]]* ]] || return 0
  if [[ "$legacy_charset" == ISO-8859-* ]] && printf %s "$1" | iconv -f UTF-8 -t UTF-8 &>/dev/null; then return 0; fi
  # The dot keeps line breaks at the end of the text.
  converted="$(printf %s. "$1" | iconv -f "$legacy_charset" -t UTF-8 2>/dev/null)" ||
    fail "an argument can't be converted from $legacy_charset with iconv; use a UTF-8 locale"
  converted="${converted%.}"
}

# Sets "arguments" to the arguments in UTF-8, and converts the passphrase too.
convert_arguments() {
  local argument converted file
  unset MYCELIUM_CONVERTED
  for argument in "$@"; do
    to_utf8 "$argument"
    if [[ "$converted" != "$argument" ]]; then
      file="${argument#--input=}"
      [[ "$file" != @* || ! -e "${file#@}" ]] ||
        fail "the name of the file '${file#@}' is in $legacy_charset; use a name in UTF-8 or ASCII"
      # The program knows which arguments are paths, and refuses those.
      export MYCELIUM_CONVERTED="${MYCELIUM_CONVERTED:-} ${converted:0:4200}"
    fi
    arguments+=("$converted")
  done
  if [[ -n "${MYCELIUM_PASSPHRASE:-}" ]]; then
    to_utf8 "$MYCELIUM_PASSPHRASE"
    MYCELIUM_PASSPHRASE="$converted"
  fi
}

# Adds to "java" the charset of a terminal, and exports its width. Pipes and files get UTF-8.
describe_terminal() {
  local descriptor size streams=(stdin stdout stderr)
  for descriptor in 0 1 2; do
    if [[ -n "$legacy_charset" && -t "$descriptor" ]]; then
      java+=("-D${streams[descriptor]}.encoding=$legacy_charset")
    fi
  done
  if [[ -t 1 ]] && { size="$(stty size <&3 2>/dev/null)"; } 3>&1; then export COLUMNS="${size#* }"; fi
}

# The flags for everything that Mycelium runs; a warden passes its own on to its nodes.
# The JDK keeps classes of components in soft references, which must go at the second collection.
# A node removes the shutdown hooks of a component, which needs --add-opens.
# Warnings of the JVM go to standard error, apart from the output of commands.
# Hashes, AES and GCM are fast only once C2 has compiled their callers, which the start-up cache would delay by gigabytes.
# JDK 25 mixes up some adapters in a start-up cache, and then warns at every start.
flags=(
  -Xms64m -Xmx512m -Xss512k -XX:+UseSerialGC -XX:+UseCompactObjectHeaders -XX:+ExitOnOutOfMemoryError
  -XX:SoftRefLRUPolicyMSPerMB=1 -XX:-ShrinkHeapInSteps -XX:MarkSweepDeadRatio=0 -Xlog:disable -Xlog:all=warning:stderr
  --sun-misc-unsafe-memory-access=allow --enable-native-access=ALL-UNNAMED
  --add-opens java.base/java.lang=ALL-UNNAMED
  -XX:CompileCommand=quiet '-XX:CompileCommand=CompileThresholdScaling,com.sun.crypto.provider.*::*,0.01'
  '-XX:CompileCommand=CompileThresholdScaling,sun.security.provider.DigestBase::*,0.01'
  '-XX:CompileCommand=CompileThresholdScaling,sun.security.provider.SHA*::*,0.01'
  -XX:+UnlockDiagnosticVMOptions -XX:-AOTAdapterCaching
)
if [[ "${MYCELIUM_HEAP:-}" =~ ^([1-8][0-9]|90)%$ ]]; then
  # The JVM takes the share of its control group's limit (v1 or v2), or else of the machine's memory.
  flags=("${flags[@]/#-Xmx*/-XX:MaxRAMPercentage=${MYCELIUM_HEAP%\%}}")
elif [[ -n "${MYCELIUM_HEAP:-}" ]]; then
  [[ "$MYCELIUM_HEAP" =~ ^(([2-9][0-9]{2}|[1-9][0-9]{3,4})[mM]|[1-9][0-9]?[gG])$ ]] ||
    fail "MYCELIUM_HEAP is '$MYCELIUM_HEAP'; set it to a size from 200m to 99g, such as 768m or 3g, or to 10% to 90% of the memory limit"
  flags=("${flags[@]/#-Xmx*/-Xmx$MYCELIUM_HEAP}")
fi
# The C library would keep the memory that the JIT compiler has freed, about 20 MB in each process.
if [[ "$OSTYPE" == linux-gnu* ]]; then flags+=(-XX:TrimNativeHeapInterval=10000); fi

# Adds the jars of a folder to module_path and class_path. The order must not depend on the locale:
# the start-up cache is valid only for class paths that begin with its own.
add_jars() {
  local jar LC_ALL=C
  for jar in "$1"/*.jar; do
    case "${jar##*/}" in
      component-api-*) module_path="$jar" ;;
      *) class_path="$class_path${class_path:+:}$jar" ;;
    esac
  done
}

# cache_folder RUNTIME LIB: prints where the start-up cache of this runtime and these jars belongs,
# or nothing if the user has no cache folder.
cache_folder() {
  local sum base="${XDG_CACHE_HOME:-}"
  if [[ "$base" != /* ]]; then
    [[ "${HOME:-}" == /* && -d "$HOME" ]] || return 0
    base="$HOME/.cache"
  fi
  sum="$(cksum <<<"$(<"$1/release") $* ${flags[*]}")"
  printf '%s/mycelium/startup-%s\n' "$base" "${sum%% *}"
}

# Runs a command at the lowest priority, without the caller's terminal and open files.
in_background() (
  local descriptor
  for descriptor in /dev/fd/*; do
    descriptor="${descriptor##*/}"
    if ((descriptor > 2)); then eval "exec $descriptor>&-"; fi
  done
  if chrt --idle 0 true; then set -- chrt --idle 0 "$@"; fi
  if command -v setsid >/dev/null; then set -- setsid "$@"; fi
  nohup nice -n 19 "$@" &
) </dev/null >/dev/null 2>&1

# make_cache MODE FOLDER LIB JAVA...: has the start-up cache made, unless it is there.
make_cache() {
  (umask 077 && mkdir -p "$2") 2>/dev/null && [[ -O "$2" ]] && touch "$2" 2>/dev/null || return 0
  if has_cache "$2" "$3"; then
    return 0
  elif [[ "$1" == wait ]]; then
    "$libexec/startup-cache" "$@" </dev/null || true
  else
    in_background "$libexec/startup-cache" "$@"
  fi
}

# Sets "role" to the name of the start-up cache for these arguments, and "is_short" to whether the
# C1 compiler is enough. Commands that hash, copy or replay much data need C2, and so does a warden.
classify() {
  role=command is_short=true
  case "${1:-}" in
    up | join) [[ " $* " == *' --detach '* ]] || role=warden is_short=false ;;
    bench) role=startup is_short=false ;;
    '' | -* | autostart | cache | certificate | context | describe | doctor | down | events | generate-completion | get | init) ;;
    join-token | login | logout | logs | memory | node | node-process | policy | resident | rollout | secret) ;;
    apply | config | diff | export | restart | restart-check | service | status | token | wait) ;;
    *) is_short=false ;;
  esac
}

# inspect_machine ARGUMENT...: for 'up' and 'join', sets "data" to the fleet's directory, "is_worker",
# and "serves_journal" to whether the warden runs the embedded journal. These only choose flags.
inspect_machine() {
  local argument previous=""
  data="${MYCELIUM_DATA:-${MYCELIUM_DEFAULT_DATA:-${HOME:-}/.mycelium/fleet}}"
  for argument in "$@"; do
    case "$previous $argument" in
      '--data '*) data="$argument" ;;
      *' --data='*) data="${argument#--data=}" ;;
      *' --worker') is_worker=true ;;
      *' --journal' | *' --journal='*) serves_journal=false ;;
    esac
    previous="$argument"
  done
  # A machine that has joined names its peer, and only a member has a folder for the journal.
  if [[ ! -e "$data/journal" ]] && grep -qs '"peer" *: *"[^"]' "$data/machine.json"; then is_worker=true; fi
  if [[ "$1" == join || "$is_worker" == true ]] || grep -qsE '^(cassandra|postgresql)=' "$data/journal/journal.connection"; then
    serves_journal=false
  fi
}

# Prints the absolute path of the launcher as it was called.
called_path() {
  printf '%s/%s\n' "$(CDPATH='' cd -- "$(dirname -- "$0")" && pwd)" "${0##*/}"
}

# launch HOME RUNTIME LIB MORE_JARS ARGUMENT...: replaces this process with the program.
# MORE_JARS is a folder of jars for the end of the class path, or empty.
# The variable trust_store, if set, names the authorities for HTTPS in place of the runtime's.
# The variable drivers names the folder in which the optional drivers of databases have their folders.
launch() {
  local runtime="$2" lib="$3" more_jars="$4" module_path="" class_path="" cache="" role is_short
  local mode="${MYCELIUM_STARTUP_CACHE:-background}" data="" serves_journal=true
  export MYCELIUM_HOME="$1"
  shift 4
  [[ "$lib" != *:* ]] || fail "a Java class path can't contain ':': move $MYCELIUM_HOME to a path without one"
  case "$mode" in
    background | wait) cache="$(cache_folder "$runtime" "$lib")" ;;
    off) ;;
    *) fail "MYCELIUM_STARTUP_CACHE is '$mode'; set it to background, wait or off" ;;
  esac

  # A unit names the launcher as it was called, so that it follows a link to another version.
  if [[ "${1:-}" == autostart || "${1:-}" == restart ]]; then
    MYCELIUM_COMMAND="$(called_path)"
    export MYCELIUM_COMMAND
  fi

  if [[ "${MYCELIUM_SUPERVISE:-}" == true && "${1:-}" == up ]]; then
    # shellcheck source=launcher/libexec/supervise.sh
    source "$libexec/supervise.sh"
    supervise "$(called_path)" "$@"
  fi

  classify "$@"
  if [[ "${1:-}" == up || "${1:-}" == join ]]; then
    inspect_machine "$@"
    # The caches are made by members, and a JVM loads all classes of its cache.
    if [[ "$is_worker" == true ]]; then cache=""; fi
  fi
  add_jars "$lib"
  local java=("$runtime/bin/java" "${flags[@]}" --module-path "$module_path" --add-modules io.mycelium.api)
  # To write its counters, the JVM visits /tmp/hsperfdata_USER. It stays there if it can't read the
  # folder that it came from, as after "sudo -u", and the next JVM deletes what a command wrote there.
  if [[ ! -r . || ! -x . ]]; then java+=(-XX:+PerfDisableSharedMem); fi
  if [[ -n "$trust_store" ]]; then java+=(-Djavax.net.ssl.trustStore="$trust_store"); fi
  if [[ -n "$cache" ]]; then
    case "${1:-}" in
      up) make_cache "$mode" "$cache" "$lib" "${java[@]}" -cp "$class_path" ;;
      join) STARTUP_CACHE_JOINING="$data" make_cache "$mode" "$cache" "$lib" "${java[@]}" -cp "$class_path" ;;
      # The demo measures, and needs the whole machine until it ends.
      demo) [[ "$mode" == background ]] || make_cache wait "$cache" "$lib" "${java[@]}" -cp "$class_path" ;;
      bench) make_cache wait "$cache" "$lib" "${java[@]}" -cp "$class_path" ;;
    esac
    if has_cache "$cache" "$lib"; then
      java+=(-Dmycelium.startup-cache="$cache/startup.aot" -XX:AOTMode=auto)
      # Most of a warden's cache is the embedded journal.
      if [[ "$role" != warden || "$serves_journal" == true ]]; then java+=(-XX:AOTCache="$cache/$role.aot"); fi
      # A command neither compiles at once all that was hot in the training run, nor relocates its cache.
      # Wardens and nodes listen on the network, so theirs is at a random address.
      if [[ "$role" == command ]]; then
        java+=(-XX:-AOTReplayTraining -XX:ArchiveRelocationMode=0)
      fi
    fi
  fi
  # OwnProgram gives a detached warden the same flags.
  if [[ "$role" =~ ^(command|warden)$ ]]; then java+=(-XX:CompileThresholdScaling=4); fi
  if [[ "$role" == warden && "$serves_journal" == false ]]; then
    java+=(-Xms8m)
    if [[ "$is_worker" == true ]]; then java+=(-XX:TieredStopAtLevel=1); fi
  fi
  if $is_short; then java+=(-XX:TieredStopAtLevel=1); fi
  # The JVMs of the demo and of tests end too soon to repay the C2 compiler for any but the hottest code.
  if [[ "${1:-}" == demo || "${MYCELIUM_SHORT_LIVED:-}" == true ]]; then
    java+=(-XX:Tier4{InvocationThreshold=100000,MinInvocationThreshold=12000,CompileThreshold=300000,BackEdgeThreshold=800000})
  elif [[ "${MYCELIUM_SHORT_LIVED:-}" == c1 ]]; then
    # Unlike TieredStopAtLevel, a command passes this on to wardens and nodes.
    java+=(-XX:CompilationMode=quick-only -XX:ReservedCodeCacheSize=240m)
  fi
  # A file with the options of a debugger or of JaCoCo; JvmAgents gives it to wardens and nodes.
  if [[ -n "${MYCELIUM_AGENTS:-}" ]]; then java+=("@$MYCELIUM_AGENTS"); fi
  local driver
  for driver in "$drivers"/{cassandra,postgresql}-driver; do
    if [[ -n "$drivers" && -d "$driver" ]]; then add_jars "$driver"; fi
  done
  if [[ -n "$more_jars" ]]; then add_jars "$more_jars"; fi
  local arguments=(io.mycelium.node.Mycelium)
  convert_arguments "$@"
  describe_terminal
  exec "${java[@]}" -cp "$class_path" "${arguments[@]}"
}
