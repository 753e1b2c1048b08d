# shellcheck shell=bash
# What the parts of make-samples share. Sourcing it enters an empty working folder.
set -euo pipefail

checkout="$(realpath "${1:?the checkout of the release}")"
parts="$(dirname "$(realpath "$0")")"
root="$(realpath "$parts/../..")"
out="$root/compatibility/${2:?the name of the release}"
# Events record the URL of the fleet's source folder, so the path must be the same on any machine.
work=/mycelium-sample
export MYCELIUM_DATA="$work/fleet" MYCELIUM_SKIP_BUILD=1

mycelium() { "$checkout/mycelium" "$@"; }

clean_up() {
  local state job
  for state in "$work"/*/warden.json; do
    if [[ -e "$state" ]]; then mycelium down --data "${state%/*}" || true; fi
  done
  for job in $(jobs -p); do kill "$job" || true; done
  wait
  rm -rf "$work"
  chmod -R u+w,go+r "$out"
}

# run_class NAME ARGUMENT...: runs a class of this checkout's tests on the jars of the release.
run_class() {
  local jars="$checkout/node-app/target/mycelium/lib/*:$checkout/benchmarks/target/lib/*"
  jars+=":$checkout/persistence/target/cassandra-driver/*:$checkout/persistence/target/postgresql-driver/*"
  [[ -e "classes/io/mycelium/node/$1.class" ]] ||
    "$JAVA_HOME/bin/javac" -proc:none -cp "$jars" -d classes "$root/node-app/src/test/java/io/mycelium/node/$1.java"
  "$JAVA_HOME/bin/java" -cp "classes:$jars" "io.mycelium.node.$1" "${@:2}"
}

# record_answers REQUESTS ANSWERS
record_answers() { run_class Surface answers "$work" "$out/$2" "$parts/$1"; }

# call PATH ARGUMENT_OF_CURL...: sends a request to the fleet's first node.
call() {
  curl -fsS -H "Authorization: Bearer $(jq -r .token fleet/client.json)" "${@:2}" \
    "http://127.0.0.1:$(jq '.nodes[0].ready.httpPort' fleet/warden.json)/v1/$1"
}

# post PATH [JSON]
post() { call "$1" -o /dev/null --json "${2:-}"; }

# found_fleet OPTION_OF_UP...: starts a fleet whose authority is valid for 100 years instead of ten.
# The node's certificate stays: the program renews it when it is due.
found_fleet() {
  local authority=fleet/authority/authority node=fleet/nodes/node-1
  mkdir -p fleet
  # By default an entity ignores a snapshot that it cannot read, and no test would notice.
  echo 'mycelium.persistence.snapshot-store.snapshot-is-optional = false' >>fleet/mycelium.conf
  mycelium up --detach "$@"
  mycelium down
  openssl x509 -in $authority.crt -key $authority.key -days 36500 -out $node/authority.crt
  cp $node/authority.crt $authority.crt
  # The root's signature of the old certificate; up signs the new one.
  rm fleet/authority/endorsement
  mycelium up --detach
  mycelium keys generate publisher
}

# publish COMPONENT...: publishes each as 0.1.0 whatever its version. So the requests suit every
# release, and the components of a later checkout are newer even if they have not changed.
publish() {
  local name
  for name; do
    cp -r "$checkout/components/$name/target/bundle" "$name"
    jq '.version = "0.1.0"' "$checkout/components/$name/target/bundle/declaration.json" >"$name/declaration.json"
    mycelium bundle create "$name" --key publisher.key -o "$name.bundle"
    mycelium release delegate "$name" publisher.pub
    mycelium release publish "$name.bundle" --key publisher.key
  done
}

# store ARCHIVE ARGUMENT_OF_ZIP...: leaves out what tells of this machine's paths and processes.
store() {
  rm -f "$out/$1"
  zip -qrX9 "$out/$1" "${@:2}" -x '*.log' '*lock' '*/boot-id' '*/storage-management/boot' '*/clock.json' '*/process/?*'
}

mkdir -p "$out"
mkdir "$work"
trap clean_up EXIT
cd "$work"
