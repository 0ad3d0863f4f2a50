apiVersion: v2
name: netcd
description: A cluster of netcd, a key-value store that is compatible with etcd
type: application
keywords: [etcd, key-value]
# ./package sets both versions.
version: 0.0.0
appVersion: "0.0.0"
