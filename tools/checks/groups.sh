# shellcheck shell=bash
# For ./test: what each group runs. tests/README.md describes them.
: "${peers:?}" "${chosen:=}" "${part:=}" "${changed_classes:=}"

# The folders of tests/Netcd.Conformance that have a group of their own. The group "conformance" has all others.
declare -A folder_of=(
  [kubernetes]=Kubernetes [packages]=Packages [backups]=Backups [releases]=Releases [manual]=Docs [drills]=Drills
)
program_groups=(kubernetes packages backups releases manual drills conformance)
all_groups=(core lint slow nuget simulation console benchmarks smoke "${program_groups[@]}")

unit_projects=(--without=tests/{Netcd.Conformance,dotnet/Netcd.NuGet.Tests,Netcd.Simulation.Tests})
simulator=tests/Netcd.Simulation/bin/Release/net11.0/Netcd.Simulation
logs=artifacts/tests/logs

wants() { # group...: whether any of them is chosen
  local group
  for group; do [[ " $chosen " != *" $group "* ]] || return 0; done
  return 1
}

wants_all() { [ "$chosen" = "${all_groups[*]}" ]; }
wants_programs() { wants console benchmarks smoke "${program_groups[@]}"; }

run_groups() { # group...: runs those that are chosen
  local group
  for group; do
    if wants "$group"; then "group_$group"; fi
  done
  return 0
}

logged() { # time limit, name, command whose last line counts its tests...
  # shellcheck disable=SC2016
  attempt "$1" "$2" bash -o pipefail -c 'trap : TERM; "${@:2}" 2>&1 | tee -p "$0/$1.log" | sed -u "s/^/   $1: /"' $logs "${@:2}" ||
    grep -qsE '^[0-9]+ passed, [1-9][0-9]* failed$' "$logs/$2.log" || printf '== 1 failed:\n   %s\n0 passed, 1 failed\n' "$2" >> "$logs/$2.log"
}

run_tests() { # name, options of tools/run-tests...
  logged 125m "$1" tools/run-tests "--results=artifacts/tests/$1" "${@:2}"
}

simulate() { # first seed, count
  check 40m "$2 simulated clusters from seed $1" env DOTNET_TieredCompilation=0 $simulator "--seeds=$1..$(($1 + $2 - 1))"
}

group_core() {
  # The unit tests leave a processor idle while they wait.
  niceness=10 in_background simulate 1 20
  local simulation=$!
  run_tests unit '--filter=Group!=slow' --in-each-project "${unit_projects[@]}"
  run_tests main-job --filter=Group=core tests/Netcd.Conformance
  wait $simulation
}

group_slow() { run_tests slow --filter=Group=slow "${unit_projects[@]}"; }

group_nuget() { run_tests nuget tests/dotnet/Netcd.NuGet.Tests; }

group_lint() {
  local linter
  # The build runs the analyzers and the rules of code style; this adds only what they do not look at. In tests it would
  # undo the tables, whose columns are aligned by hand.
  check 40m "format" dotnet format whitespace src --folder --verify-no-changes
  # Any change of the product can break these, and only the group "simulation" builds them.
  check 1m "patches of planted faults" tests/plants check
  # The tests publish what they have built for two frameworks. On its own, ./publish restores the libraries for one.
  check 10m "restore for one framework" dotnet restore src/Programs.slnf -v q -p:NetcdOneFramework=true \
    --artifacts-path "$PWD/artifacts/one-framework"
  for linter in shellcheck ruff mypy; do
    if [ ! -e .git ]; then
      lack $linter "it needs a git checkout"
    elif has "$peers/linters/bin/$linter" || has $linter; then
      check 40m $linter tools/checks/lint $linter
    else
      lack $linter "it is missing: install it or micromamba"
    fi
  done
  if has_recent_node && has_console_library eslint; then
    check 40m "TypeScript and ESLint" npm --prefix console run --silent check
  else
    lack "TypeScript and ESLint" "they are missing: install Node.js 26, and run console/build --with-checks"
  fi
}

# Its tests of whole programs are in run_program_groups. The group "simulation" has these seeds too.
group_smoke() { wants simulation || simulate 21 280; }

group_simulation() {
  check 40m "build with planted faults" tests/plants build || return
  run_tests simulation tests/Netcd.Simulation.Tests
}

group_console() {
  local lacking options=()
  lacking=$(console_lacks)
  if [ -n "$lacking" ]; then
    [ "$chosen" != console ] || refuse "$lacking"
    lack "the console in a browser" "$lacking"
    return
  elif ! tools/go-program etcd > /dev/null 2>&1; then
    lack "the console with real etcd" "real etcd is missing"
    options=(--without-go)
  fi
  logged 30m console console/test "${options[@]}"
}

group_benchmarks() {
  local go row=(--rounds=1 --scale=2 "--only=put 256 B, 1000")
  if ! go=$(tools/go-program etcd 2> /dev/null); then
    [ "$chosen" != benchmarks ] || refuse "real etcd is missing"
    lack "benchmarks and crash states" "real etcd is missing"
    return
  fi
  local -x NETCD_BUILT=yes
  # shellcheck disable=SC2016
  local help='list=$(bench/run); for name in $(awk "/^  [a-z]/ && rows++ { print \$1 }" <<< "$list"); do
    bench/run "$name" --help > /dev/null; done; [ -n "$name" ]'
  check 1m "help of the benchmarks" bash -ec "$help"
  check 5m "load generator" bench/run compare --bare "${row[@]}"
  check 5m "load with TLS" bench/run compare --tls --bare --no-go "${row[@]}"
  check 5m "capacity" bash -ec 'bench/run capacity --only=bare --nodes=20 --seconds=1 | grep "^| bare | 20 |"'
  check 5m "load of a cluster" bench/run compare --members=3 "${row[@]}"
  check 5m "stalls" bench/run compare --no-go --only=Kubernetes --nodes=20 --seconds=1 --rounds=1 --stalls
  check 5m "fail-over" bench/run failover --rounds=1
  check 5m "slow disks" bench/run slow-disks --no-go --seconds=1
  check 5m "salvage" bench/run salvage --megabytes=20 --rounds=1
  check 5m "logins" env NETCD_LOGIN_SECONDS=1 bench/run logins
  check 5m "crash states" tools/crash-states --count=5 --simulator=$simulator --etcd="$go"
}

# These groups run in one process, so that the tests of one fill the waits of another.
run_program_groups() {
  local group class any='' rest='Group!=core' share=${part:+Part=$part}
  wants smoke "${program_groups[@]}" || return 0
  if wants smoke; then any+='|Group=smoke'; fi
  for group in "${!folder_of[@]}"; do
    if wants "$group"; then any+="|FullyQualifiedName~Netcd.Conformance.${folder_of[$group]}."; fi
    rest+="&FullyQualifiedName!~Netcd.Conformance.${folder_of[$group]}."
  done
  for class in $changed_classes; do share+="|FullyQualifiedName~$class."; done
  if wants conformance; then any+="|($rest${share:+&($share)})"; fi
  run_tests programs "--filter=${any#|}" --slowest=10 tests/Netcd.Conformance
}
