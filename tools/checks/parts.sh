# shellcheck shell=bash
# For ./test: the parts of --all, and what --ci takes from them. Both choices follow from git alone, so CI keeps no state.
: "${chosen:=}" "${strict:?}" "${all_groups[*]:?}"

# Each part also has a fifth of the group "conformance": TestParts.cs gives every class a number.
# Their count is a prime, so that one commit a day, or a week, still reaches all of them.
parts=("core lint smoke slow nuget kubernetes" "simulation manual" "console benchmarks drills" "packages" "backups releases")
hours_per_part=3
hours_of_changes=4

conformance=tests/Netcd.Conformance
declare -A own_folders=(
  [slow]="tests/base tests/member tests/network tests/tools tests/dotnet tests/Netcd.Tidy tests/plants"
  [nuget]="src/dotnet packaging/nuget tests/dotnet/Netcd.NuGet.Tests"
  [simulation]="tests/Netcd.Simulation tests/Netcd.Simulation.Tests tests/plants tools/simulate"
  [console]="console src/tools/Netcd.WebConsole"
  [benchmarks]="bench tools/crash-states"
  [kubernetes]="$conformance/Kubernetes"
  [packages]="$conformance/Packages packaging package publish"
  [backups]="$conformance/Backups src/tools/Netcd.Backup src/tools/Netcd.Recording"
  [releases]="$conformance/Releases tools/get-released"
  [manual]="$conformance/Docs docs README.md"
  [drills]="$conformance/Drills tests/drills src/tools/Netcd.Doctor/Results/RuleNames.cs"
)

choose_part() { # number
  part=$1
  chosen+=" ${parts[part - 1]} conformance"
}

choose_for_ci() { # number of a part, or nothing for the one whose turn it is
  local committed files='' group folder
  if committed=$(git log -1 --format=%ct 2> /dev/null); then
    files=$(changed_since $((committed - hours_of_changes * 3600)))
  elif [ "$strict" = yes ]; then
    refuse "--ci --strict needs git and a checkout, to choose the tests"
  else
    echo "== Without git, nothing counts as changed, and it is always the turn of part 1."
  fi
  chosen="core lint smoke"
  choose_part "${1:-$((${committed:-0} / (hours_per_part * 3600) % ${#parts[@]} + 1))}"
  for group in "${all_groups[@]}"; do
    for folder in ${own_folders[$group]:-}; do
      if [[ $'\n'$files$'\n' == *$'\n'"$folder"[/$'\n']* ]]; then chosen+=" $group"; fi
    done
  done
  changed_classes=$(classes_that_use <<< "$files")
}

changed_since() { # time in seconds; prints the files of later commits, and those that are not committed
  local git=(git -c core.quotePath=false)
  {
    "${git[@]}" log --since="@$1" --no-renames --name-only --format=
    "${git[@]}" diff --no-renames --name-only HEAD
    "${git[@]}" ls-files --others --exclude-standard
  } | sort -u
}

# The group "conformance" is too large to run for one file. A changed file selects the classes in its folder that name it.
# If none does, as with a transcript, it selects all classes in the nearest folder that has some.
classes_that_use() {
  local file folder
  grep "^$conformance/" | while read -r file; do
    folder=$(dirname "$file")
    until [[ $folder != "$conformance"/*/* ]] || compgen -G "$folder/*Tests.cs" > /dev/null; do folder=$(dirname "$folder"); done
    grep -lswF -- "$(basename "$file" .cs)" "$folder"/*Tests.cs || compgen -G "$folder/*Tests.cs"
  done | sed 's|^tests/||; s|\.cs$||; s|/|.|g' | sort -u | xargs
}

print_choice() {
  echo "== part $part of ${#parts[@]}; groups: $(for group in "${all_groups[@]}"; do ! wants "$group" || echo "$group"; done | xargs)"
  [ -z "${changed_classes:-}" ] || echo "== changed classes: ${changed_classes//Netcd.Conformance./}"
}

print_postponed() {
  local number group
  echo "== postponed, with the command that runs it:"
  for number in $(seq ${#parts[@]}); do
    [ "$number" != "$part" ] || continue
    printf '   ./test --part=%s   ' "$number"
    for group in ${parts[number - 1]}; do wants "$group" || printf '%s, ' "$group"; done
    echo "a fifth of conformance"
  done
}
