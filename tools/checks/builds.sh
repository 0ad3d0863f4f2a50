# shellcheck shell=bash
# For ./test: builds the solution once, and makes the programs from that build.

restore() {
  # Package feeds fail now and then, beyond what the client tries again by itself.
  local restore=(10m "restore" dotnet restore Netcd.slnx -v q)
  attempt "${restore[@]}" || { sleep 10; attempt "${restore[@]}"; } || { sleep 60; step "${restore[@]}"; }
}

build() {
  local options=()
  wants lint || options=(-p:RunAnalyzers=false)
  # The compiler starts here. With a large generation 0, it collects garbage less often.
  DOTNET_gcServer=0 DOTNET_gcConcurrent=0 DOTNET_GCgen0size=0x8000000 DOTNET_GCRetainVM=1 \
    step 20m "build" bash -o pipefail -c '"$@" | sed -u "s|^  \([^ ]*\) -> .*/\(.*\)/.*|   built \1 (\2)|"' - \
    dotnet build Netcd.slnx -c Release --no-restore -v m --nologo "${options[@]}"
  print_compiler_time
}

print_compiler_time() { # its server outlasts the steps, so their times do not include it
  local process
  for process in /proc/[0-9]*; do
    if [ -O "$process" ] && grep -qs ^VBCSCompiler "$process/comm"; then
      awk '{ printf "== the shared compiler: %d s of CPU so far\n", ($14 + $15) / 100 }' "$process/stat"
    fi
  done
}

publish() { # program...; where a C compiler works, a native build that fails must not pass for a missing compiler
  local native=no console=no
  if timeout 1m ./publish --check-native > /dev/null; then native=yes; fi
  if has_console_library esbuild; then console=yes; fi
  step 40m "publish" env NETCD_BUILT=yes NETCD_NATIVE="${NETCD_NATIVE:-$native}" NETCD_CONSOLE="${NETCD_CONSOLE:-$console}" \
    ./publish "$@"
}

publish_changed() { # after a build of the programs
  local pair program changed=()
  [ -z "${NETCD_BIN:-}" ] || return 0
  for pair in etcd:member/Netcd.Daemon etcdctl:tools/Netcd.Ctl etcdutl:tools/Netcd.Utl; do
    program=artifacts/bin/${pair%:*}
    if [ ! -x "$program" ] || [ publish -nt "$program" ] ||
      [ -n "$(find "src/${pair#*:}/bin/Release/net11.0" -maxdepth 1 -name '*.dll' -newer "$program" -print -quit)" ]; then
      changed+=("${pair%:*}")
    fi
  done
  [ ${#changed[@]} -eq 0 ] || publish "${changed[@]}"
}

publish_for_groups() {
  if wants_all; then publish; else publish_changed; fi
  wants conformance || return 0
  # The other form of the server, which ./publish makes where no C compiler is.
  step 20m "server for the runtime" env NETCD_BUILT=yes NETCD_NATIVE=no NETCD_OUTPUT=artifacts/on-runtime ./publish etcd
}

build_releases() {
  if git cat-file -e d163c43 2> /dev/null; then
    download 20m "earlier releases" tools/get-released
  else
    lack "earlier releases" "they need the whole git history"
  fi
}
