apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: carts.example.com}
spec:
  group: example.com
  scope: Namespaced
  names: {plural: carts, kind: Cart}
  versions:
  - {name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}
---
apiVersion: apps/v1
kind: ReplicaSet
metadata: {name: marker, namespace: default}
spec:
  selector: {matchLabels: {app: marker}}
  template: {metadata: {labels: {app: marker}}, spec: {containers: [{name: a, image: "app:1"}]}}
