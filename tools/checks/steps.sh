# shellcheck shell=bash
# Runs the steps of ./test, each within a time limit, and keeps the list of those that were left out.
# The caller sets `strict` to yes if no step may be left out because it failed.
: "${strict:=no}"
notes=$(mktemp -d)
left_out=$notes/left-out failed_steps=$notes/failed
touch "$left_out" "$failed_steps"

# `timeout` gives a command its own process group, which a Ctrl-C does not reach. It passes this signal on to the group.
end_jobs() {
  local job
  for job in $(jobs -p); do kill "$job" 2> /dev/null; done
  wait
}

in_background() { # function, arguments...
  (trap end_jobs EXIT; "$@") &
}

# The caller may set `niceness`, so that the command leaves the processors to others.
attempt() { # time limit such as 5m, title, command...
  local start=$SECONDS times=$notes/times.$BASHPID status took
  echo "== $2"
  : > "$times"
  # shellcheck disable=SC2016
  timeout --kill-after=20 "$1" nice -n "${niceness:-0}" \
    bash -c 'trap : TERM; "$@"; status=$?; times > "$0"; exit $status' "$times" "${@:3}" < /dev/null &
  wait $!
  status=$?
  took="$((SECONDS - start)) s, $(awk -F '[ms ]+' '{ all += ($1 + $3) * 60 + $2 + $4 } END { printf "%.0f", all }' "$times") s of CPU"
  case $status in
    0) echo "== $2: $took" ;;
    124) echo "== after $took, $2 did not end within $1" ;;
    *) echo "== after $took, $2 failed with status $status" ;;
  esac
  return $status
}

give_up() {
  end_jobs
  [ $BASHPID != $$ ] || echo "0 passed, 1 failed"
  exit 1
}

step() { # as attempt; a failure ends the run
  attempt "$@" || give_up
}

check() { # as attempt; after a failure the run continues, and fails at its end
  attempt "$@" || { echo "   $2" >> "$failed_steps"; return 1; }
}

download() { # as attempt; after a failure, the tests that need the download are left out
  attempt "$@" && return
  [ "$strict" = no ] || give_up
  leave_out "$2" "it could not be fetched; its error is above"
}

lack() { # as leave_out, for something that ./test can fetch: a strict run fails
  if [ "$strict" = yes ]; then
    echo "== $1 cannot be left out with --strict ($2)"
    echo "   $1 ($2)" >> "$failed_steps"
    return
  fi
  leave_out "$@"
}

leave_out() { # title, reason
  echo "   $1 ($2)" >> "$left_out"
}

# The caller may set `advice`, which is printed before the last line.
summarize() { # log of tools/run-tests...: lists what was left out and what failed, and adds up the last lines
  echo "== all tests, after $((SECONDS / 60)) min $((SECONDS % 60)) s"
  if [ -s "$left_out" ]; then
    echo "== steps left out:"
    cat "$left_out"
  fi
  awk '/^[^ ]/ { listed = /^== [0-9]+ (left out |failed:)/ } listed' "$@" /dev/null
  if [ -s "$failed_steps" ]; then
    echo "== steps that failed:"
    cat "$failed_steps"
  fi
  [ -z "${advice:-}" ] || echo "$advice"
  awk -v logs=$# -v bad="$(wc -l < "$failed_steps")" '/^[0-9]+ passed, [0-9]+ failed$/ { passed[FILENAME] = $1; failed[FILENAME] = $3 }
    END { for (file in passed) { good += passed[file]; bad += failed[file]; logs-- }
      print good + 0 " passed, " bad + logs " failed"; exit bad + logs > 0 }' "$@" /dev/null
}
