#!/usr/bin/env bash
# nginx for `bench swarm`: web-server.sh FILE FOLDER ADDRESS
# It serves the folder of FILE. The protocol of lines is that of the package io.mycelium.benchmarks.swarm.
set -euo pipefail
file="$1" folder="$2" address="$3"
mkdir -p "$folder"
cat >"$folder/nginx.conf" <<EOF
daemon off;
master_process off;
pid $folder/nginx.pid;
error_log stderr;
events { worker_connections 4096; }
http {
  access_log off;
  sendfile on;
  tcp_nopush on;
  client_body_temp_path $folder/body;
  proxy_temp_path $folder/proxy;
  fastcgi_temp_path $folder/fastcgi;
  uwsgi_temp_path $folder/uwsgi;
  scgi_temp_path $folder/scgi;
  server {
    listen $address:7079;
    root $(dirname "$file");
  }
}
EOF
nginx -p "$folder" -c "$folder/nginx.conf" &
trap 'kill $!' EXIT
until (: >"/dev/tcp/$address/7079") 2>/dev/null; do sleep 0.05; done
echo "ready http://$address:7079/$(basename "$file")"
cat >/dev/null
