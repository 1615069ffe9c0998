#!/usr/bin/env bash
# Makes DIR/HOST for each machine of a cluster, with nokv.json, certificates and the password of admin, as docs/guides/cluster.md describes.
# Hosts after --later join the running cluster when they start. DIR/ca.key stays with you. Needs OpenSSL 3.
set -euo pipefail
usage() { echo "usage: ${0##*/} DIR HOST... [--later HOST...]" >&2; exit 2; }

(($# >= 2)) || usage
directory=$1
shift
founders=() hosts=() later=false
for host; do
  if [[ $host == --later ]]; then
    later=true
  elif [[ $host =~ ^[A-Za-z0-9][A-Za-z0-9.-]*$ && " ${hosts[*]} " != *" $host "* ]]; then
    hosts+=("$host")
    $later || founders+=("$host")
  else
    echo "$host is not a valid host name or IPv4 address, or is listed twice" >&2
    exit 2
  fi
done
((${#founders[@]})) || usage

names='' members='' join=''
for host in "${hosts[@]}"; do
  if [[ $host =~ ^[0-9.]+$ ]]; then names+=",IP:$host"; else names+=",DNS:$host"; fi
done
for i in "${!founders[@]}"; do
  members+=", \"$((i + 1))\": \"${founders[i]}:7300\""
  join+=", \"${founders[i]}:7300\""
done

umask 077
mkdir -- "$directory"
cd -- "$directory"
certificate() {
  local said
  said=$(openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes "$@" 2>&1) || { echo "$said" >&2; exit 1; }
}
certificate -days 3650 -subj /CN=nokv-authority -keyout ca.key -out ca.crt
openssl rand -base64 18 >admin.password
for i in "${!hosts[@]}"; do
  host=${hosts[i]}
  mkdir "$host"
  cp ca.crt admin.password "$host"
  certificate -CA ca.crt -CAkey ca.key -days 365 -subj "/CN=$host" -addext basicConstraints=critical,CA:FALSE \
    -addext "subjectAltName=${names:1}" -keyout "$host/node.key" -out "$host/node.crt"
  cluster="\"address\": \"$host:7300\", \"join\": [${join:1} ]"
  ((i >= ${#founders[@]})) || cluster="\"node\": $((i + 1)), \"members\": {${members:1} }"
  cat >"$host/nokv.json" <<END
{ "data": "data", "listen": "$host", "adminPasswordFile": "admin.password",
  "tls": { "certificate": "node.crt", "key": "node.key", "authority": "ca.crt" },
  "cluster": { $cluster } }
END
  echo "$directory/$host"
done
