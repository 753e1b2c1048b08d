#!/usr/bin/env bash
# Sets up the current folder for ImagesEndToEnd: commands, small images, a registry and two machines.
# Usage: images-fleet.sh CHECKOUT PID_IN_THE_NAMESPACE PID_OUTSIDE
set -euo pipefail
checkout="$1" inside="nsenter --net --target $2" outside="nsenter --net --target $3" work="$PWD"

program() {
  { echo '#!/usr/bin/env bash' && cat; } >"programs/$1"
  chmod +x "programs/$1"
}

mkdir -p installed/components/image-tools home/{fleet,data,drop}
cp -r "$checkout"/launcher/{bin,libexec} "$checkout/node-app/target/mycelium/lib" installed
cp -r "$checkout/components/image-tools/target/bundle" installed/components/image-tools
ln -s "$JAVA_HOME" installed/runtime
cp -r "$checkout/examples" .

program curl <<<"exec $inside $(command -v curl) \"\$@\""
program micromamba <<<"exec $outside $(command -v micromamba) \"\$@\""
program mmdebstrap <<END
kept="$checkout/build/debian-\$(cksum <<<"\$*" | cut -d' ' -f1).tar"
if [[ -e "\$kept" ]]; then cp "\$kept" debian.tar; else $(command -v mmdebstrap) "\$@" && cp debian.tar "\$kept"; fi
END
program without-python <<'END'
[[ ! -e /usr/bin/python3 ]] || mount --bind /dev/null /usr/bin/python3
exec setpriv --reuid=65534 --regid=65534 --clear-groups "$@"
END
program mycelium <<END
export MYCELIUM_DATA='$work/home/fleet' MYCELIUM_STARTUP_CACHE=off REGISTRY_AUTH_FILE='$work/auth.json'
user=()
[[ "\$1" != up && "\$1" != join ]] || user=(unshare --mount without-python env -u XDG_CACHE_HOME HOME='$work/home')
exec $inside "\${user[@]}" '$work/installed/bin/mycelium' "\$@"
END
program push <<END
export REGISTRY_AUTH_FILE='$work/auth.json'
$inside skopeo login --tls-verify=false -u test -p test localhost:5000
$inside skopeo copy -q --dest-tls-verify=false --format v2s2 "oci:layout:\$1" "docker://localhost:5000/\$2"
END
# Prints the processes whose command line matches, and whose sandbox has a folder of this fleet.
program own <<END
for pid in \$(pgrep -f "\$1"); do
  if grep -qsF '${work##*/}/home/' "/proc/\$pid/mountinfo"; then echo "\$pid"; fi
done | grep .
END
# Waits until a condition of the shell holds.
program await <<'END'
until eval "$1" >/dev/null 2>&1; do
  ((SECONDS < 90)) || { echo "never: $1" && exit 1; }
  sleep 0.1
done
END

# layer FROM TAG: adds the folder TAG as a layer.
layer() {
  tar -cf layer.tar -C "$2" .
  umoci raw add-layer --image "examples/layout:$1" --tag "$2" layer.tar
}
mkdir -p base/{bin,etc,srv,locked} more bare many/many
cp "$(command -v busybox)" base/bin
cp base/bin/busybox bare
for name in sh sleep ls id mkdir rm; do ln -s busybox "base/bin/$name"; done
ln -s /run/resolv.conf base/etc/resolv.conf
echo 'app:x:7:7::/srv:/bin/sh' >base/etc/passwd
touch base/locked/file more/more
chmod 0 base/locked{/file,}
(cd many/many && seq 20000 | xargs touch)
umoci init --layout examples/layout
umoci new --image examples/layout:empty
layer empty base
layer empty bare
umoci config --image examples/layout:base --config.user app --config.workingdir /srv --config.env WORD=hello \
  --config.entrypoint sh --config.cmd=-c --config.cmd "echo \$WORD from \$PWD as \$(id -u)"
layer base more
layer base many

cat >htpasswd <<'END'
test:$2b$04$SJcduROeXVn5lkCUrfWWSe9HDXY7mSZEVxHfsTfKk/zTPGzFLFCka
END
cat >registry.yml <<END
version: 0.1
storage: {filesystem: {rootdirectory: '$work/registry'}}
http: {addr: '127.0.0.1:5000'}
auth: {htpasswd: {realm: test, path: '$work/htpasswd'}}
END
$inside docker-registry serve registry.yml >registry.log 2>&1 &
echo $! >registry.pid

mknod -m 666 home/gpu0 c 1 5
mknod -m 666 home/gpuctl c 1 5
mkdir home/driver
echo driver >home/driver/version
echo offered >home/data/x
cat >home/fleet/mycelium.conf <<END
mycelium.instance.idle-grace = 2s
mycelium.programs {
  stop-grace = 2s
  folders.data { path = "$work/home/data", components = [reader] }
  folders.drop { path = "$work/home/drop", components = [reader], writable = true }
  folders.all { path = "$work/home", components = [other] }
  devices.zeros { path = "/dev/zero", components = [reader] }
  devices.gpu {
    path = "$work/home/gpu0", other-paths = ["$work/home/gpuctl"], libraries = ["$work/home/driver"]
    exclusive = true, components = [trainer]
  }
}
END
chmod -R a+rX installed programs
chmod a+rx .
chown -R 65534:65534 home
mycelium up --advertise 127.0.0.1 --detach
mycelium join-token create --worker >home/token
chown 65534 home/token
mycelium join 127.0.0.1 --token-file home/token --data home/worker --detach
