# Starts a member with the command in the arguments. A member with data just starts. A member without data joins the
# running cluster, or starts a new one if no member has data. Otherwise it waits: with an empty log under its old id, it
# could help to elect a leader that lacks acknowledged writes.
# MEMBERS has the names of all pods, and DOMAIN the end of their DNS names. With RESTORE_FROM, a new cluster starts from
# that continuous backup.
set -eu
volume=$(dirname "$ETCD_DATA_DIR")
# The operator creates these files to ask for a recovery at the next start.
backup=$volume/restore.db
[ ! -e "$volume/restore.tar.gz" ] || backup=$volume/restore.tar.gz
restore_id=$volume/restore.id
forced=$volume/force-new-cluster
# This file exists until a member that joins has a vote.
joining=$volume/joining

say() { echo "start: $*" >&2; }

peer_url() { echo "https://$1.$DOMAIN:2380"; }

cluster_of() { # names...
  local name pairs=""
  for name in "$@"; do pairs=$pairs,$name=$(peer_url "$name"); done
  echo "${pairs#,}"
}

has_data() { ls "$ETCD_DATA_DIR"/member/wal/*.wal > /dev/null 2>&1; }

set_data_aside() {
  [ -e "$ETCD_DATA_DIR" ] || return 0
  # A start that failed may have left empty folders.
  if [ -z "$(find "$ETCD_DATA_DIR" ! -type d)" ]; then
    rm -r "$ETCD_DATA_DIR"
  else
    aside=$(mktemp -d "$volume/old-XXXXXX")
    mv "$ETCD_DATA_DIR" "$aside"
    say "the old data is now in $aside"
  fi
}

restore_aside() { # arguments of etcdutl...
  rm -rf "$volume/restored"
  etcdutl "$@" --data-dir="$volume/restored" --name="$ETCD_NAME" --initial-cluster="$ETCD_INITIAL_CLUSTER" \
    --initial-advertise-peer-urls="$own_url"
}

# If this fails, the pod fails: it must not start an empty cluster.
restore_continuous_backup() {
  restore_aside restore --from="$RESTORE_FROM" --to-revision="$RESTORE_REVISION" \
    ${RESTORE_BUMP:+--bump-revision="$RESTORE_BUMP"} \
    ${RESTORE_TIMELINE:+--timeline="$RESTORE_TIMELINE"} ${RESTORE_IDENTITY:+--identity="$RESTORE_IDENTITY"}
  mv "$volume/restored" "$ETCD_DATA_DIR"
  sync "$volume"
}

# The token separates restored members from those that still have the old data. It includes the operator's id, because
# the old data may come from the same backup. The higher revision makes clients that watch or cache keys reload them.
restore() {
  case $backup in
    *.db) set -- snapshot restore "$backup" ;;
    *) set -- restore --from="$backup" ;;
  esac
  [ -s "$restore_id" ] || say "$restore_id is missing: write the same new id to it on every volume"
  if [ -s "$restore_id" ] && restore_aside "$@" \
    --initial-cluster-token="$(cat "$backup" "$restore_id" | sha256sum)" \
    --bump-revision=1000000000 --mark-compacted; then
    set_data_aside
    mv "$volume/restored" "$ETCD_DATA_DIR"
    rm -f "$backup" "$restore_id"
    say "restored $backup"
  else
    rm -rf "$volume/restored" "$restore_id"
    mv "$backup" "$backup.failed"
    say "cannot restore $backup; the data is unchanged"
  fi
  sync "$volume"
}

# The wget of Debian's BusyBox crashes with its own option for a time limit.
page() { timeout 3 wget -q -Y off -O - "http://$1.$DOMAIN:2381/$2" 2> /dev/null; }

# Succeeds if each other pod waits in this script, or runs a member that has never had a leader. Such a member has
# committed only its first entries, one for each member. It has no keys, unless it has just restored the same backup.
others_have_no_data() {
  local name revision=1
  [ -z "${RESTORE_FROM:-}" ] || revision='.*'
  for name in $others; do
    [ "$(page "$name" no-data)" = "$name" ] ||
      [ "$(page "$name" metrics | grep -cx -e "etcd_debugging_mvcc_current_revision $revision" \
        -e "etcd_server_proposals_committed_total $(echo "$MEMBERS" | wc -w)")" = 2 ] || return 1
  done
}

# Sets $leader.
find_leader() {
  for leader in $others; do
    if page "$leader" metrics | grep -qx 'etcd_server_is_leader 1'; then return; fi
  done
  return 1
}

ask() { # pod, arguments of etcdctl...
  local endpoint="https://$1.$DOMAIN:2379"
  shift
  ETCDCTL_ENDPOINTS=$endpoint etcdctl "$@"
}

# Each step may be repeated after a failure. The columns of the list are id, status, name, peer URLs, client URLs, and
# whether the member is a learner. Only a member that has served has client URLs.
join_cluster() {
  local list old_id
  list=$(ask "$leader" member list) || return 1
  old_id=$(echo "$list" | awk -F', ' -v url="$own_url" '$4 == url && $5 != "" { print $1 }')
  if [ -n "$old_id" ]; then
    say "member $old_id has lost its data; replacing it"
    ask "$leader" member remove "$old_id" || return 1
  fi
  if [ -n "$old_id" ] || ! echo "$list" | grep -qF "$own_url"; then
    ask "$leader" member add "$ETCD_NAME" --learner --peer-urls="$own_url" > /dev/null || return 1
    list=$(ask "$leader" member list) || return 1
  fi
  ETCD_INITIAL_CLUSTER=$(cluster_of $(echo "$list" | awk -F', ' '{ split($4, parts, "[/.]"); print parts[3] }'))
  touch "$joining" && sync "$volume" && export ETCD_INITIAL_CLUSTER_STATE=existing
}

# A learner does not count for the quorum while it copies the data. The leader refuses to promote it before it has caught up.
# This asks each member in turn, because with authentication only the leader accepts a promotion by a certificate's user.
become_voter() {
  local name list id
  while sleep 1; do
    for name in ${leader:-} $others; do
      list=$(ask "$name" member list) || continue
      id=$(echo "$list" | awk -F', ' -v url="$own_url" '$4 == url && $6 == "true" { print $1 }')
      if [ -z "$id" ] || ask "$name" member promote "$id"; then break 2; fi
    done
  done
  rm "$joining"
}

find_cluster() {
  local server round=0
  # These pages answer the other pods and the liveness probe until the member takes over the port.
  mkdir -p /tmp/pages
  echo "$ETCD_NAME" > /tmp/pages/no-data
  echo ok > /tmp/pages/livez
  busybox httpd -f -p 2381 -h /tmp/pages &
  server=$!
  until others_have_no_data || { find_leader && join_cluster; }; do
    [ $((round % 60)) != 0 ] || say "no data here; waiting until the cluster has a leader, or all pods run without data"
    round=$((round + 1))
    sleep 0.5
  done
  [ -z "${RESTORE_FROM:-}" ] || [ "${ETCD_INITIAL_CLUSTER_STATE:-}" = existing ] || restore_continuous_backup
  kill -KILL "$server"
  wait "$server" 2> /dev/null || true
}

# The first process of a container ignores signals that it does not handle.
trap 'exit 143' TERM

case " $MEMBERS " in
  *" $ETCD_NAME "*) ;;
  *) say "$ETCD_NAME is not one of $MEMBERS: the number of members cannot be changed"; exit 1 ;;
esac
others=$(printf '%s\n' $MEMBERS | grep -vx "$ETCD_NAME" || true)
own_url=$(peer_url "$ETCD_NAME")
export ETCD_INITIAL_CLUSTER="$(cluster_of $MEMBERS)"

[ ! -e "$backup" ] || restore
if [ -e "$forced" ]; then
  rm "$forced"
  sync "$volume"
  if has_data; then
    say "starting a new cluster with the data of this member"
    exec "$@" --force-new-cluster
  fi
  say "ignoring $forced, because this member has no data"
fi
if [ -n "$others${RESTORE_FROM:-}" ] && ! has_data; then
  set_data_aside
  find_cluster
fi
if [ -e "$joining" ]; then become_voter & fi
exec "$@"
