# Rejects an upgrade that cannot roll, and drains and removes the stores whose pods the release is about to delete. It is safe to repeat.
printf '%s\n' "$CONFIG" >nokv.json

fail() {
  echo "cannot scale down to $REPLICAS pods $1" >&2
  exit 1
}

if ! nodes=$(nokv cluster nodes --addr "$SEEDS"); then
  # An upgrade that repairs the cluster must be possible, but only if the API server confirms that it deletes no pod.
  account=/var/run/secrets/kubernetes.io/serviceaccount
  scale=$(printf 'Authorization: Bearer %s\n' "$(cat $account/token)" |
    curl -fsS --max-time 30 --cacert $account/ca.crt -H @- "$SCALE_URL" | tr -d ' \n')
  case $scale in
    *'"spec":{},'*) current=0 ;;
    *) current=$(printf '%s\n' "$scale" | sed -n 's/.*"spec":{"replicas":\([0-9]*\)}.*/\1/p') ;;
  esac
  [ -n "$current" ] || fail "while the cluster is unreachable and the API server does not report its size"
  [ "$current" -le "$REPLICAS" ] || fail "while the cluster is unreachable"
  echo "the cluster is unreachable, but it has no pod to delete"
  exit 0
fi

# A pod of this image would not start beside pods of an earlier format. Exit code 2 means that the image has an earlier release, which lacks the check.
nokv cluster upgrade --check --addr "$SEEDS" || [ $? = 2 ] || exit 1

# Prints the ids of the members in $nodes whose pods will be deleted.
surplus() {
  printf '%s\n' "$nodes" | while read -r id address _; do
    ordinal=${address#"$STORES"-}
    ordinal=${ordinal%".$PEER_DOMAIN:7300"}
    case $ordinal in
      '' | *[!0-9]*) ;;
      *) [ "$ordinal" -lt "$REPLICAS" ] || echo "$id" ;;
    esac
  done
}

# Exit code 3 means that the operation has not finished yet.
finish() {
  until nokv cluster "$@" --addr "$SEEDS"; do
    [ $? = 3 ] || exit 1
    sleep 5
  done
}

ids=$(surplus)
# A drain fails if too few stores would remain for the replication factor, so no store is removed before all are drained.
for id in $ids; do
  case $nodes in
    *"Node $id: is being removed"*) ;;
    *) finish drain "$id" --replicas ;;
  esac
done
for id in $ids; do
  finish remove "$id"
done

# Another surplus pod may have joined during the drain.
if [ -n "$ids" ]; then
  nodes=$(nokv cluster nodes --addr "$SEEDS") || fail "while the cluster is unreachable"
  [ -z "$(surplus)" ] || fail "because a surplus pod is still a member; repeat the upgrade"
fi
