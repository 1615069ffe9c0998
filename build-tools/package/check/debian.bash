#!/usr/bin/env bash
# Runs as root in a copy of this system: installs the Debian package ($1), serves as the unit says, removes it.
set -eu
export DEBIAN_FRONTEND=noninteractive PATH=/usr/sbin:/usr/bin:/sbin:/bin

fails() {
  printf '%s\n' "$*" >&2
  exit 1
}

# The command of the unit, as its user, on free ports, while $1... runs; ends it with SIGTERM.
serving() {
  local command ready code
  command=$(sed -n 's/^ExecStart=//p' /usr/lib/systemd/system/nokv.service)
  cd /var/lib/nokv
  # shellcheck disable=SC2086  # the unit has words
  exec 7< <(exec setpriv --reuid nokv --regid nokv --clear-groups env -i PATH=/usr/bin:/bin $command \
    --jdbc-port 0 --grpc-port 0 --http-port 0 2>/tmp/nokv.log)
  server=$!
  read -r ready <&7 || fails "the server did not start: $(cat /tmp/nokv.log)"
  jdbc=${ready#*jdbc=}
  nokv sql "jdbc:nokv://${jdbc%% *}/default" -q --format tsv -e "$1" | tail -n 1
  kill "$server"
  code=0
  wait "$server" || code=$?
  [ "$code" = 143 ] || fails "the server ended with $code: $(cat /tmp/nokv.log)"
}

dpkg --install "$1" >/tmp/dpkg.log 2>&1 || fails "$(cat /tmp/dpkg.log)"
dpkg --listfiles nokv | grep -qx /usr/share/doc/nokv/licenses/THIRD-PARTY.txt || fails "the package lacks licences"
dpkg --listfiles nokv | grep -qx /usr/share/doc/nokv/manual/docs/README.md || fails "the package lacks the manual"
[ -s /usr/share/nokv/monitoring/alerts.yaml ] || fails "the package lacks the alert rules"
[ -s /usr/share/nokv/monitoring/grafana-dashboard.json ] || fails "the package lacks the dashboard"
[ -x /usr/share/nokv/scripts/cluster-restart.sh ] || fails "the package lacks the cluster scripts"
[ -s /usr/share/nokv/datasets/labels.csv ] || fails "the package lacks the sample inventory"
[ -s /usr/share/nokv/proto/nokv/fsmeta/v1/fsmeta.proto ] || fails "the package lacks fsmeta.proto"
[ -L /etc/systemd/system/multi-user.target.wants/nokv.service ] || fails "the service does not start with the system"
getent group nokv-users >/dev/null || fails "the installation has not created the group nokv-users"
grep -q defaults /etc/nokv/nokv.json || fails "the first installation has not created the configuration"
systemd-analyze verify nokv.service nokv-follow@a.service nokv-relay@a.service || fails "systemd does not accept the units"
[ -d /etc/nokv/follow ] && [ -d /etc/nokv/relay ] || fails "the package lacks the directories for the arguments of followers and relays"
serving "INSERT INTO entries (parent, name, type) VALUES (INODE_OF('/'), 'kept', 'FILE')" >/dev/null
[ "$(serving 'SELECT name FROM entries')" = '"kept"' ] || fails "the second start has other data"
[ -n "$(ls -A /var/lib/nokv-blobs)" ] || fails "the first mount has no blob store"

printf '{ "data": "/var/lib/nokv", "mount": "mine" }\n' >/etc/nokv/nokv.json
dpkg --install "$1" >/tmp/dpkg.log 2>&1 </dev/null || fails "$(cat /tmp/dpkg.log)"
grep -q mine /etc/nokv/nokv.json || fails "an upgrade changed the configuration"

dpkg --remove nokv >/tmp/dpkg.log 2>&1 || fails "$(cat /tmp/dpkg.log)"
[ ! -e /usr/bin/nokv ] && [ -e /etc/nokv/nokv.json ] || fails "the removal took the configuration, or left the program"
dpkg --purge nokv >/tmp/dpkg.log 2>&1 || fails "$(cat /tmp/dpkg.log)"
[ ! -e /etc/nokv/nokv.json ] || fails "the configuration is left"
[ -n "$(ls -A /var/lib/nokv)" ] || fails "the data is gone"
