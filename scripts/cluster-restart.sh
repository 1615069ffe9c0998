#!/usr/bin/env bash
# Restarts or upgrades a cluster node by node, the leader last. For each node it runs COMMAND, in which {host} and {id} are replaced, and which
# must return when the new process has been started. It stops at the first failure and leaves that node drained.
# Run it where `nokv cluster status` works. NOKV names the command (nokv), ADDR is its --addr, WAIT_SECONDS the time for one node (600). Needs jq.
set -euo pipefail
(($#)) || { echo "usage: ${0##*/} COMMAND...    as in: ${0##*/} ssh {host} sudo systemctl restart nokv" >&2; exit 2; }

cluster() { "${NOKV:-nokv}" cluster "$@" ${ADDR:+--addr "$ADDR"}; }
is_whole() {
  cluster status --json | jq -e 'all(.state == "leads" or .state == "follows")' >/dev/null &&
    cluster nodes --json | jq -e 'all((.behind // 0) == 0 and (.role | IN("leader", "follower", "gateway", "spare")))' >/dev/null &&
    cluster regions --json | jq -e 'all(.health == "healthy")' >/dev/null
}
leads_nothing() { cluster regions --json | jq -e --argjson id "$1" 'all(.leader != null and .leader != $id)' >/dev/null; }
await() {
  local end=$((SECONDS + ${WAIT_SECONDS:-600}))
  until "$@"; do
    ((SECONDS < end)) || { echo "the cluster is not ready for the next step ($*):" >&2; cluster nodes >&2; exit 3; }
    sleep 1
  done
}

await is_whole
# A node of this release would not start beside nodes of an earlier format.
cluster upgrade --check >/dev/null
nodes=$(cluster nodes --json)
ADDR=$(jq -r 'map(.address) | join(",")' <<<"$nodes")
# Only a voter that may lead is drained, and only when another one can take over.
while read -r -u 3 id host drain; do
  if $drain; then
    cluster drain "$id"
    await leads_nothing "$id"
  fi
  command=("${@//'{host}'/$host}")
  "${command[@]//'{id}'/$id}"
  await is_whole
  if $drain; then cluster drain "$id" --end; fi
  echo "node $id was restarted"
done 3< <(jq -r 'def may_lead: (.role | IN("leader", "follower")) and (.drained | not);
  (map(select(may_lead)) | length) as $voters
  | sort_by(.role == "leader")[] | "\(.node) \(.address | sub(":[0-9]+$"; "")) \(may_lead and $voters > 1)"' <<<"$nodes")
