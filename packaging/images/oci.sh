# Writes images as archives in the format of the OCI image specification. Their bytes depend only on the files and on
# SOURCE_DATE_EPOCH. The functions use $work, a temporary folder, and $version, $architecture and $tools_version,
# which may be empty.

media=application/vnd.oci.image
# The name has a host, so that no runtime looks for it in a public registry.
repository=localhost/netcd

digest() { sha256sum < "$1" | cut -d' ' -f1; }

commas() { local IFS=,; echo "$*"; }

pack() { # folder; prints a tar file
  (cd "$1" && tar -c --format=gnu --sort=name --mtime="@$SOURCE_DATE_EPOCH" --owner=0 --group=0 --numeric-owner \
    --mode=a-s -- *)
}

add_blob() { # layout, file, media type; prints the fields of the blob's descriptor
  local sum
  sum=$(digest "$2")
  install -D -m 644 "$2" "$1/blobs/sha256/$sum"
  printf '"mediaType":"%s","digest":"sha256:%s","size":%s' "$media.$3" "$sum" "$(stat -c %s "$2")"
}

index_of() { # descriptors...
  printf '{"schemaVersion":2,"mediaType":"%s","manifests":[%s]}' "$media.index.v1+json" "$(commas "$@")"
}

write_archive() { # layout, fields of its one descriptor, name with tag, file
  local names="\"io.containerd.image.name\":\"$3\",\"org.opencontainers.image.ref.name\":\"${3##*:}\""
  index_of "{$2,\"annotations\":{$names}}" > "$1/index.json"
  printf '{"imageLayoutVersion":"1.0.0"}' > "$1/oci-layout"
  pack "$1" > "$work/archive"
  mv "$work/archive" "$4"
}

make_layer() { # name, arguments of fill_NAME...
  mkdir "$work/$1"
  (cd "$work/$1"; "fill_$1" "${@:2}")
  pack "$work/$1" > "$work/$1.tar"
  gzip "-${NETCD_GZIP_LEVEL:-6}" --no-name --keep "$work/$1.tar"
  digest "$work/$1.tar" > "$work/$1.id"
}

# User, ports, environment, command and working directory are those of etcd's image.
configuration() { # layers...
  local layer ids=() history=() created variables=
  [ -z "$tools_version" ] || variables=", \"NETCD_TOOLS_VERSION=$tools_version\""
  created=$(date -u -d "@$SOURCE_DATE_EPOCH" +%FT%TZ)
  for layer in "$@"; do
    ids+=("\"sha256:$(< "$work/$layer.id")\"")
    history+=("{\"created\": \"$created\", \"created_by\": \"netcd: $layer\"}")
  done
  cat << END
{
  "created": "$created",
  "architecture": "$architecture",
  "os": "linux",
  "config": {
    "User": "0",
    "ExposedPorts": {"2379/tcp": {}, "2380/tcp": {}},
    "Env": [
      "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin",
      "SSL_CERT_FILE=/etc/ssl/certs/ca-certificates.crt"$variables
    ],
    "Cmd": ["/usr/local/bin/etcd"],
    "WorkingDir": "/var/lib/etcd/",
    "Labels": {"org.opencontainers.image.title": "netcd", "org.opencontainers.image.version": "$version"}
  },
  "rootfs": {"type": "layers", "diff_ids": [$(commas "${ids[@]}")]},
  "history": [$(commas "${history[@]}")]
}
END
}

write_image() { # file, name with tag, layers...
  local layout layer config manifest layers=() paths=()
  layout=$(mktemp -d -p "$work")
  for layer in "${@:3}"; do
    layers+=("{$(add_blob "$layout" "$work/$layer.tar.gz" layer.v1.tar+gzip)}")
    paths+=("\"blobs/sha256/$(digest "$work/$layer.tar.gz")\"")
  done
  configuration "${@:3}" > "$work/config"
  config=$(add_blob "$layout" "$work/config" config.v1+json)
  printf '{"schemaVersion":2,"mediaType":"%s","config":{%s},"layers":[%s]}' \
    "$media.manifest.v1+json" "$config" "$(commas "${layers[@]}")" > "$work/manifest"
  manifest=$(add_blob "$layout" "$work/manifest" manifest.v1+json)

  # `docker load` reads this file instead of the index.
  printf '[{"Config":"blobs/sha256/%s","RepoTags":["%s"],"Layers":[%s]}]' \
    "$(digest "$work/config")" "$2" "$(commas "${paths[@]}")" > "$layout/manifest.json"
  write_archive "$layout" "$manifest,\"platform\":{\"architecture\":\"$architecture\",\"os\":\"linux\"}" "$2" "$1"
}

# Writes one image for several architectures.
combine_images() { # file, name with tag, files from write_image...
  local layout archive index manifests=()
  layout=$(mktemp -d -p "$work")
  for archive in "${@:3}"; do
    tar -x -C "$layout" blobs index.json < "$archive"
    manifests+=("$(sed 's/.*"manifests":\[\(.*\),"annotations".*/\1}/' "$layout/index.json")")
  done
  index_of "${manifests[@]}" > "$work/index"
  index=$(add_blob "$layout" "$work/index" index.v1+json)
  write_archive "$layout" "$index" "$2" "$1"
}
