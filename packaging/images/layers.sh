# The files of the images. Each function fill_LAYER puts those of one layer into the current folder.
# They use $debs, the folder of Debian's packages, and $work, a temporary folder.

# Copies files of a package. Scanners find its name and version in status.d, as in distroless images.
take() { # package, patterns of paths...
  local package=$1 layer=$PWD
  shift
  dpkg-deb -x "$debs/$package.deb" "$work/$package"
  # The patterns are expanded here, among the package's files.
  (cd "$work/$package" && cp -dR --preserve=mode --parents -t "$layer" "usr/share/doc/$package/copyright" $*)
  mkdir -p var/lib/dpkg/status.d
  dpkg-deb -f "$debs/$package.deb" | sed '1a Status: install ok installed' > "var/lib/dpkg/status.d/$package"
}

fill_base() {
  # Scanners need the release of Debian, and the copyright files refer to the common licences.
  take base-files etc/debian_version etc/os-release usr/lib/os-release usr/share/common-licenses
  # docs/guides/installing.md lists these libraries.
  take libc6 'lib*/ld-linux-*' 'lib/*/'{'ld-linux-*',libc.so.6,libm.so.6,libdl.so.2,libpthread.so.0,librt.so.1}
  take libssl3 'usr/lib/*/'{libssl.so.3,libcrypto.so.3}

  take ca-certificates
  mkdir -p etc/ssl/certs usr/lib/ssl
  awk 1 "$work"/ca-certificates/usr/share/ca-certificates/mozilla/*.crt > etc/ssl/certs/ca-certificates.crt
  ln -s /etc/ssl/certs usr/lib/ssl/certs
  ln -s /etc/ssl/certs/ca-certificates.crt usr/lib/ssl/cert.pem

  # The users and folders of etcd's image.
  printf '%s:/sbin/nologin\n' root:x:0:0:root:/root nobody:x:65534:65534:nobody:/nonexistent \
    nonroot:x:65532:65532:nonroot:/home/nonroot > etc/passwd
  printf '%s\n' root:x:0: nobody:x:65534: nonroot:x:65532: > etc/group
  echo 'hosts: files dns' > etc/nsswitch.conf
  mkdir -p dev home/nonroot proc run sys var/etcd var/lib/etcd
  mkdir -m 700 root
  mkdir -m 1777 tmp
}

fill_programs() { # folder of the programs, licence file
  install -D -m 755 -t usr/local/bin "$1"/{etcd,etcdctl,etcdutl}
  [ ! -e "$1/etcdctl-console" ] || install -D -m 755 -t usr/local/libexec/netcd "$1/etcdctl-console"
  install -D -m 644 "$2" usr/share/doc/netcd/copyright
}

fill_shell() {
  local name
  take busybox-static bin/busybox
  # `busybox --list` cannot run on another architecture. `busybox NAME` runs the commands that have no link.
  for name in '[' awk base64 basename cat chmod chown cmp cp cut date dd df diff dirname du echo env false find free grep \
    gunzip gzip head hexdump hostname id kill less ln ls mkdir mktemp mv nslookup printf ps pwd rm rmdir sed seq sh \
    sha256sum sleep sort stat strings sync tail tar tee test timeout top touch tr true uname uniq vi watch wc wget which \
    xargs; do
    ln -s busybox "bin/$name"
  done
  mkdir -p usr/bin
  ln -s /bin/busybox usr/bin/env
}
