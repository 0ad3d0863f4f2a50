# shellcheck shell=bash
# For the kinds of packages that contain native programs. The caller defines `fail`.

architecture_of_programs() { # folder: prints amd64 or arm64
  local program found architecture=
  command -v readelf > /dev/null || fail "readelf is missing: apt-get install binutils"
  for program in "$1"/{etcd,etcdctl,etcdutl}; do
    [ ! -e "$program.dll" ] || fail "$program is not a native program: run NETCD_NATIVE=yes ./publish"
    case $(readelf --file-header "$program" 2> /dev/null) in
      *X86-64*) found=amd64 ;;
      *AArch64*) found=arm64 ;;
      *) fail "$program is not a program for amd64 or arm64" ;;
    esac
    [ "$found" = "${architecture:=$found}" ] || fail "$program is for $found, but etcd is for $architecture"
  done
  echo "$architecture"
}
