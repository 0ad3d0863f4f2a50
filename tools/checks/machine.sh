# shellcheck shell=bash
# For ./test: finds out what this machine lacks, and fetches what the chosen groups need.
: "${strict:=no}" "${install:=no}"
peers=${NETCD_PEERS:-$PWD/.peers}
PATH=$peers/nodejs/bin:$PATH:/usr/sbin:/sbin

has() { command -v "$1" > /dev/null; }

has_recent_node() { # as console/package.json demands
  has npm && [[ $(node --version 2> /dev/null) =~ ^v(2[6-9]|[3-9][0-9])\. ]]
}

has_console_library() { has node && has npm && [ -d "console/node_modules/$1" ]; }

console_lacks() { # prints why the console cannot be tested in a browser, if it cannot
  if ! has_recent_node; then
    echo "Node.js is missing or too old: install release 26, or micromamba"
  elif ! has_console_library @playwright/test; then
    echo "Playwright is missing: run console/build --with-checks"
  elif ! has "${NETCD_CHROMIUM:-chromium-headless-shell}" && ! has "${NETCD_CHROMIUM:-chromium}"; then
    echo "Chromium is missing: install it, or set NETCD_CHROMIUM"
  fi
}

check_essentials() {
  has python3 || refuse "python3 is missing, and only plain ./test runs without it: install it, then run this again"
  has git || refuse "git is missing, and it lists the files to check: install it, then run this again"
}

prepare_machine() {
  local missing
  echo "== this machine"
  [ $EUID = 0 ] || echo "Without root, tests that need their own network, mounts or users are left out."
  has apt-get || echo "Without apt-get, real etcd cannot be fetched. Tests that need it, or another missing program, are left out."
  has micromamba || echo "Without micromamba, Kubernetes, the S3 server and the linters cannot be fetched."
  missing=$(tools/get-clients --missing)
  if [ -n "$missing" ] && [ "$install" = yes ]; then
    download 20m "system packages" tools/get-clients
  elif [ -n "$missing" ]; then
    echo "These system packages are missing. As root, --install installs them. Without them, some tests cannot run:"
    echo "   $missing"
  fi
  check_essentials
}

fetch_for_build() { # the build embeds the console's pages
  wants lint console nuget || wants_programs || return 0
  if ! has_recent_node && has micromamba; then
    download 10m "Node.js" tools/from-conda "$peers/nodejs" nodejs=26.10.0
    hash -r
  fi
  if has npm; then download 10m "libraries of the console" console/build --with-checks; fi
}

wants_kubernetes() { wants smoke kubernetes packages conformance; }

fetch_for_tests() {
  if has apt-get && { wants slow || wants_programs; }; then download 15m "real etcd" tools/get-peers; fi
  if has apt-get && wants packages; then download 10m "libraries of the images" packaging/images/get-base; fi
  if wants conformance; then download 10m "clients" tools/get-clients --no-install; fi
  if ! has micromamba; then
    if wants_kubernetes && [ ! -d "$peers/kubernetes" ]; then lack "Kubernetes" "micromamba is missing"; fi
    if wants backups && [ ! -d "$peers/seaweedfs" ]; then lack "S3 server" "micromamba is missing"; fi
    return 0
  fi
  if wants_kubernetes; then download 15m "Kubernetes" tools/get-kubernetes "$peers/kubernetes"; fi
  if wants backups; then download 10m "S3 server" tools/from-conda "$peers/seaweedfs" seaweedfs=4.18; fi
  if wants lint conformance; then
    download 10m "linters" tools/from-conda "$peers/linters" shellcheck=0.11.0 ruff=0.16.9 mypy=2.3.0
  fi
}
