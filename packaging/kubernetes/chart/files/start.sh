# Starts a member with the command in the arguments. A member with data just starts. A member without data joins the
# running cluster, or starts a new one if no member has data. Otherwise it waits: with an empty log under its old id, it
# could help to elect a leader that lacks acknowledged writes.
# The file "members" beside this script has the names of all pods, and DOMAIN the end of their DNS names. That file changes
# while pods run, so that scaling restarts none of them. With RESTORE_FROM, a new cluster starts from that continuous backup.
# With the argument "leave", this takes the running member of its pod out of the cluster instead. With "survivors", it
# shows where the log of each pod ends.
set -eu
pods_file=$(dirname "$0")/members
volume=$(dirname "$ETCD_DATA_DIR")
# The operator creates these files to ask for a recovery at the next start.
backup=$volume/restore.db
[ ! -e "$volume/restore.tar.gz" ] || backup=$volume/restore.tar.gz
restore_id=$volume/restore.id
request=$volume/recover
request_alias=$volume/force-new-cluster
# etcdutl recover keeps the first while it changes the member's files. The second stays until the member has started.
unfinished=$ETCD_DATA_DIR/member/wal/ffffffffffffffff-0000000000000000.wal
recovered=$ETCD_DATA_DIR/member/recovered
# This file exists until a member that joins has a vote.
joining=$volume/joining
# This file keeps a member that has left from joining again, for as long as its pod exists.
left=/tmp/left
# The script reads the columns of etcdctl.
unset ETCDCTL_WRITE_OUT ETCDCTL_HEX

say() { echo "start: $*" >&2; }

peer_url() { echo "https://$1.$DOMAIN:2380"; }

cluster_of() { # names...
  local name pairs=""
  for name in "$@"; do pairs=$pairs,$name=$(peer_url "$name"); done
  echo "${pairs#,}"
}

# Sets $pods and $others.
read_pods() {
  local name
  read -r pods < "$pods_file" || [ -n "$pods" ]
  others=""
  for name in $pods; do
    [ "$name" = "$ETCD_NAME" ] || others="$others $name"
  done
}

is_pod() { case " $pods " in *" $1 "*) ;; *) return 1 ;; esac; }

has_data() { [ -d "$unfinished" ] || ls "$ETCD_DATA_DIR"/member/wal/*.wal > /dev/null 2>&1; }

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
    rm -f "$backup" "$restore_id" "$request" "$request_alias"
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

# Answers the other pods and the liveness probe until the member takes over the port. /tmp outlives the container, and
# a page of an earlier start could deny that this pod has data.
serve_page() { # name, text
  rm -rf /tmp/pages
  mkdir /tmp/pages
  echo "$2" > "/tmp/pages/$1"
  echo ok > /tmp/pages/livez
  busybox httpd -f -p 2381 -h /tmp/pages &
  server=$!
}

stop_serving() {
  kill -KILL "$server"
  wait "$server" 2> /dev/null || true
}

# Prints a line for each pod: its name; one of leads, runs, corrupt, recovering, empty and silent; and the term and the
# index at which its log ends. Then it prints "ID alarm" for each member that a CORRUPT alarm names.
survey() { # names...
  local name
  for name in "$@"; do
    echo "pod $name"
    page "$name" metrics || page "$name" recovering || page "$name" no-data || true
    echo
  done | awk '
    function server_id(text) { sub(/.*server_id="/, "", text); sub(/".*/, "", text); return text }
    $1 == "pod" { name[++n] = $2; state[n] = "silent" }
    $0 == name[n] { state[n] = "empty" }
    $1 == "recovering" { state[n] = $1; term[n] = $2; last[n] = $3 }
    $1 == "netcd_log_last_term" { term[n] = $2 }
    $1 == "netcd_log_last_index" { last[n] = $2 }
    $1 == "etcd_server_is_leader" { state[n] = $2 == 1 ? "leads" : "runs" }
    /^etcd_server_id[{]/ { id[n] = server_id($1) }
    /^etcd_debugging_server_alarms[{].*CORRUPT/ { alarms[server_id($1)] = 1 }
    END {
      for (i = 1; i <= n; i++) {
        if (state[i] == "runs" && (id[i] in alarms)) state[i] = "corrupt"
        if (term[i] != "" && last[i] != "") printf "%s %s %.0f %.0f\n", name[i], state[i], term[i], last[i]
        else print name[i], (state[i] == "runs" ? "silent" : state[i])
      }
      for (one in alarms) print one, "alarm"
    }' | sort -k3,3nr -k4,4nr -k1,1
}

show_survivors() {
  { echo POD STATE TERM INDEX; survey $pods; } | awk '$2 != "alarm" { printf "%-24s %-10s %14s %12s\n", $1, $2, $3, $4 }'
}

# Without --yes, this changes nothing.
run_recover() { etcdutl recover --data-dir="$ETCD_DATA_DIR" "$@" < /dev/null 2>&1; }

# Sets $own_id, $own_term and $own_index. If it fails, $reason says why.
read_own_log() { # flags...
  reason=$(run_recover "$@") || true
  set -- $(echo "$reason" | awk -F: '/^ *--survivor=/ { print $2, $3, $4; exit }')
  [ $# = 3 ] && own_id=$1 own_term=$2 own_index=$3
}

# Succeeds if each other pod waits in this script, or runs a member that has never had a leader. Such a member has
# committed only its first entries, one for each member. It has no keys, unless it has just restored the same backup.
others_have_no_data() {
  local name revision=1
  [ -z "${RESTORE_FROM:-}" ] || revision='.*'
  for name in $others; do
    [ "$(page "$name" no-data)" = "$name" ] ||
      [ "$(page "$name" metrics | grep -cx -e "etcd_debugging_mvcc_current_revision $revision" -e 'etcd_server_has_leader 0' \
        -e "etcd_server_proposals_committed_total $(echo "$pods" | wc -w)")" = 3 ] || return 1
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

briefly() ( # command...
  export ETCDCTL_DIAL_TIMEOUT=1s ETCDCTL_COMMAND_TIMEOUT=2s
  "$@" 2> /dev/null
)

# Succeeds if another member lists the present members, and none lists this one. Members with old data answer nothing
# without a quorum, so it asks each, and all at once.
is_removed() {
  local name lists
  lists=$(for name in $others; do briefly ask "$name" member list & done; wait)
  is_listed=""
  case $lists in
    "") return 1 ;;
    *"$own_url"*) is_listed=yes; return 1 ;;
  esac
}

# A pod that returns after a scale-down may have the data of a cluster that no longer exists, and must not form it again
# with others like it. DNS and network policies may not know a new pod yet, so it waits 30 seconds for any other pod.
# The first pod outlives every scale-down.
is_removed_at_start() {
  local name deadline
  if is_removed; then return 0; fi
  [ -z "$is_listed" ] && [ "$ETCD_NAME" != "${pods%% *}" ] || return 1
  deadline=$(($(date +%s) + 30))
  while [ "$(date +%s)" -lt "$deadline" ]; do
    for name in $others; do
      if page "$name" livez > /dev/null; then break 2; fi
    done
    sleep 0.5
  done
  is_removed
}

# A recovery or a restore raises the term to the time in milliseconds. An election adds only one.
has_same_history() {
  local term
  term=$(survey $others | awk 'NR == 1 { print $3 }')
  [ -n "$term" ] && read_own_log --report && [ "$term" -ge "$own_term" ] && [ $((term - own_term)) -lt 1000 ]
}

# It stays for a day, in case the wrong member was kept. Then the volume may need the room. Data that a recovery has left
# behind may have writes that the cluster lacks, so only the operator deletes that.
set_removed_data_aside() {
  if ! has_same_history; then
    say "this member was removed, and may have writes that the cluster lacks"
    set_data_aside
    sync "$volume"
    return
  fi
  rm -rf "$volume/removed"
  touch "$ETCD_DATA_DIR"
  mv "$ETCD_DATA_DIR" "$volume/removed"
  sync "$volume"
  say "this member was removed; its data is now in $volume/removed"
}

leave() {
  local id
  id=$(etcdctl member list | awk -F', ' -v url="$own_url" '$4 == url { print $1 }')
  [ -n "$id" ] || { say "cannot find $ETCD_NAME among the members"; exit 1; }
  touch "$left"
  for _ in 1 2 3 4 5 6 7 8 9 10; do
    # A cluster refuses changes for some seconds after the last one.
    if etcdctl member remove "$id"; then return; fi
    sleep 1
  done
  rm "$left"
  exit 1
}

is_known() { case "$known " in *" $1 "*) ;; *) return 1 ;; esac; }

# Removes the members that have no pod in the list and do not answer. Each pod does so, because any may be the first to get
# the new list. An old list lacks new pods too, so a pod that was never in $known gets five minutes.
# $silences has NAME=SECOND for each such member, with the time since which it is silent. Fails while there are any.
# $ending has the known ones that still answer, because the list may arrive before their pods end.
remove_ended_members() {
  local list id name now since patience silent=""
  list=$(briefly ask "$ETCD_NAME" member list) || return 1
  now=$(date +%s) ending=""
  for name in $(echo "$list" | awk -F', ' '{ split($4, parts, "[/.]"); print parts[3] }'); do
    id=$(echo "$list" | awk -F', ' -v url="$(peer_url "$name")" '$4 == url { print $1 }')
    if [ -z "$id" ] || is_pod "$name"; then continue; fi
    if briefly ask "$name" endpoint status > /dev/null; then
      if is_known "$name"; then ending="$ending $name"; fi
      continue
    fi
    since=$(printf '%s\n' $silences | sed -n "s/^$name=//p")
    silent="$silent $name=${since:=$now}"
    if is_known "$name"; then patience=2; else patience=300; fi
    if [ $((now - since)) -ge "$patience" ] && briefly ask "$ETCD_NAME" member remove "$id" > /dev/null; then
      say "removed $name, whose pod has ended"
    fi
  done
  silences=$silent
  [ -n "$silences" ] || known=" $pods$ending"
  [ -z "$silences" ]
}

# The copy from before a recovery stays for a day, and until each pod has a vote again.
delete_old_copies() {
  local copy
  for copy in $(find "$ETCD_DATA_DIR" -maxdepth 1 -name 'before-recover-*' -mmin +1440); do
    [ "$(briefly ask "$ETCD_NAME" member list | grep -c ', started, .*false$')" -ge "$(echo "$pods" | wc -w)" ] || return 0
    rm -rf "$copy" && say "deleted $copy"
  done
}

# It asks the cluster after each change of the list, and once a minute for a change that it has missed. It also ends a
# member whose removal could not be learned at its start, so that the next start moves the old data aside.
follow_scaling() {
  local seen="" round=0
  silences="" known=" $pods"
  while sleep 2; do
    read_pods || continue
    round=$(((round + 1) % 30))
    [ "$pods" != "$seen" ] || [ "$round" = 0 ] || continue
    for name in $pods; do
      is_known "$name" || known="$known $name"
    done
    if remove_ended_members; then
      if [ -z "$ending" ]; then seen=$pods; else seen=""; fi
      if [ -n "$(find "$volume/removed" -maxdepth 0 -mmin +1440 2> /dev/null)" ]; then rm -rf "$volume/removed"; fi
      delete_old_copies || true
    else
      seen=""
      if [ -z "$silences" ] && ! briefly ask "$ETCD_NAME" member list > /dev/null && is_removed; then kill "$$"; fi
    fi
  done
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
  local round=0
  serve_page no-data "$ETCD_NAME"
  until is_pod "$ETCD_NAME" && { others_have_no_data || { find_leader && join_cluster; }; }; do
    [ $((round % 60)) != 0 ] || say "no data here; waiting until the cluster has a leader, or all pods run without data"
    round=$((round + 1))
    sleep 0.5
    read_pods
    ETCD_INITIAL_CLUSTER=$(cluster_of $pods)
  done
  [ -z "${RESTORE_FROM:-}" ] || [ "${ETCD_INITIAL_CLUSTER_STATE:-}" = existing ] || restore_continuous_backup
  stop_serving
  if is_requested; then refuse "this pod had no data"; fi
}

is_requested() {
  [ ! -e "$request_alias" ] || mv "$request_alias" "$request"
  [ -e "$request" ]
}

refuse() { # reason
  rm -f "$request"
  echo "$1" > "$request.refused" || true
  sync "$volume"
  say "recovery refused: $1"
}

commas() { echo "$*" | tr ' ' ,; }

is_given_up() { case " $gone " in *" $1 "*) ;; *) return 1 ;; esac; }

# Fails with a $reason if this is not the pod to recover. Sets $survivors to the others that run, $sound to the best of
# them without an alarm, $gone to the names in the request, and $awaited to the pods of which too little is known.
compare_with_others() {
  local lines name state term index lead
  survivors="" sound="" awaited="" gone=""
  if is_requested; then gone=$(tr -cs 'a-z0-9.-' ' ' < "$request"); fi
  lines=$(survey $others)
  name=$(echo "$lines" | awk '$2 == "leads" { print $1; exit }')
  [ -z "$name" ] || { reason="a quorum lives, and $name is its leader"; return 1; }
  while read -r name state term index; do
    lead=$((${term:-0} == own_term ? ${index:-0} - own_index : ${term:-0} - own_term))
    case $state in
      silent) is_given_up "$name" || awaited="$awaited $name" ;;
      alarm) [ "$name" != "$own_id" ] || is_corrupt=yes ;;
      corrupt)
        # Either choice loses something, so the operator makes it.
        if [ "$lead" -gt 0 ] && ! is_given_up "$name"; then
          reason="$name has a newer log, but a CORRUPT alarm names it. To give up its later writes: echo $(commas $gone $name) > $request"
          return 1
        fi
        survivors="$survivors $name" ;;
      runs)
        [ "$lead" -le 0 ] || { reason="$name has a newer log. If the cluster stays without a leader, recover $name"; return 1; }
        survivors="$survivors $name" sound=${sound:-$name} ;;
      recovering)
        # Neither goes on while it sees the other. The one with the older log gives way, or else the later pod.
        [ "$lead" != 0 ] || lead=$((${ETCD_NAME##*-} - ${name##*-}))
        [ "$lead" -le 0 ] || { reason="$name is recovering too, and its log is at least as new"; return 1; }
        awaited="$awaited $name" ;;
    esac
  done << END
$lines
END
}

# A silent pod may have newer data, or be part of a quorum that this new pod cannot reach yet.
await_others() {
  local deadline=$(($(date +%s) + 60)) told=""
  while compare_with_others; do
    [ -n "$awaited" ] || return 0
    reason="nothing is known of the data of$awaited. Let each pod run, or if that data is lost for good: echo $(commas $gone $awaited) > $request"
    [ "$told" = "$awaited" ] || say "waiting, because $reason"
    told=$awaited
    [ -d "$unfinished" ] || [ "$(date +%s)" -lt "$deadline" ] || break
    sleep 1
  done
  return 1
}

# Fails with a $reason.
try_recovery() {
  is_corrupt=""
  # Without --report, this fails for the only voter, which then need not wait for the others.
  read_own_log || return 1
  echo "recovering $own_term $own_index" > /tmp/pages/next && mv /tmp/pages/next /tmp/pages/recovering
  await_others || return 1
  gone=$(commas $gone)
  set -- ${gone:+--gone="$gone"}
  if [ -n "$survivors" ]; then
    # Only the log knows the voters, and with --lost etcdutl would not count the survivors among them.
    case $(run_recover "$@" | tr -s ' \n' ' ') in
      *"a quorum lives"*) reason="a quorum lives: this member and$survivors"; return 1 ;;
    esac
    set -- "$@" --lost="$(commas $survivors)"
    # The others may not have heard of the alarm.
    case $(run_recover "$@" | tr -s ' \n' ' ') in *"CORRUPT of $ETCD_NAME "*) is_corrupt=yes ;; esac
    [ -z "$is_corrupt" ] || [ -z "$sound" ] || { reason="a CORRUPT alarm names this member. Recover $sound"; return 1; }
  fi
  say "recovering the cluster from this member, whose log ends at term $own_term, index $own_index"
  reason=$(run_recover "$@" --yes) || { reason=${reason##*Error: }; return 1; }
  echo "$reason" >&2
  say "recovered; the other pods join by themselves, so run none of the commands above"
}

# The request stays until this ends, so that the next start continues if the pod is killed.
recover() {
  serve_page recovering "recovering 0 0"
  rm -f "$request.refused"
  until try_recovery; do
    # No member starts with half-changed files. The pod stays up, so that the operator can get at its volume.
    if [ -d "$unfinished" ] && ! run_recover --undo --yes >&2; then
      say "cannot finish the recovery: $reason"
      find_leader || { sleep 10; continue; }
      set_data_aside
    fi
    rm -rf "$ETCD_DATA_DIR/before-recover-unfinished"
    refuse "$reason"
    break
  done
  touch -c "$ETCD_DATA_DIR"/before-recover-*
  rm -f "$request"
  sync "$volume"
  stop_serving
}

recover_if_requested() {
  if [ -d "$unfinished" ]; then
    say "a recovery was interrupted"
    recover
  elif ! is_requested; then
    return 0
  elif [ -e "$recovered" ]; then
    rm "$request"
  elif ! has_data; then
    refuse "this pod has no data. To choose another, run: sh $0 survivors"
  elif [ -n "$(find "$request" -mmin +60)" ]; then
    refuse "the request is more than an hour old"
  else
    recover
  fi
}

# At its first start, a recovered member exits if former members are back. It would do so at every start, so this stays
# as its parent, to put the old files back. It returns only after that.
run_recovered() { # command...
  local member follower status
  follow_scaling &
  follower=$!
  "$@" &
  member=$!
  trap 'kill "$member" || true' TERM
  # A signal ends the wait early.
  while status=0; wait "$member" || status=$?; kill -0 "$member" 2> /dev/null; do :; done
  trap 'exit 143' TERM
  kill -KILL "$follower" || true
  [ "$status" = 1 ] && [ -e "$recovered" ] || exit "$status"
  run_recover --undo --yes >&2
  refuse "the recovered member did not start, and has its old files again. The pod's log has its error"
}

# The first process of a container ignores signals that it does not handle.
trap 'exit 143' TERM

own_url=$(peer_url "$ETCD_NAME")
[ "$1" != leave ] || { leave; exit; }
read_pods
[ "$1" != survivors ] || { show_survivors; exit; }
is_pod "$ETCD_NAME" || has_data || { say "$ETCD_NAME is not one of $pods: scale with the chart's value members"; exit 1; }
export ETCD_INITIAL_CLUSTER="$(cluster_of $pods)"

[ ! -e "$backup" ] || restore
recover_if_requested
[ ! -e "$recovered" ] || run_recovered "$@"
if [ -n "$others" ] && has_data && is_removed_at_start; then
  [ ! -e "$left" ] || { say "this member has left; lower the number of members, or delete the pod to join again"; exit 75; }
  set_removed_data_aside
fi
if [ -n "$others${RESTORE_FROM:-}" ] && ! has_data; then
  set_data_aside
  find_cluster
fi
if [ -e "$joining" ]; then become_voter & fi
follow_scaling &
exec "$@"
