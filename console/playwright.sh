# shellcheck shell=bash
# Runs Playwright with the installed Chromium and the published programs. It never downloads a browser.
refuse() { echo "console/${0##*/}: $*" >&2; exit 2; }

playwright() { # options of "playwright test"
  local root
  root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
  # The headless shell has the same engine, and needs half the time.
  NETCD_CHROMIUM=$(command -v "${NETCD_CHROMIUM:-chromium-headless-shell}" || command -v "${NETCD_CHROMIUM:-chromium}") ||
    refuse "Chromium is missing: install it, or set NETCD_CHROMIUM"
  NETCD_BIN=$(realpath -m "${NETCD_BIN:-$root/artifacts/bin}")
  [ -x "$NETCD_BIN/etcdctl" ] || refuse "$NETCD_BIN has no programs: run ./publish"
  [ -d "$root/console/node_modules/@playwright/test" ] ||
    refuse "Playwright is missing: run console/build --with-checks"
  export NETCD_CHROMIUM NETCD_BIN
  cd "$root/console" || exit
  exec node_modules/.bin/playwright test "$@"
}
