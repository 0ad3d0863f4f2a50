{{- $name := include "netcd.name" . }}
{{- $tls := .Values.tls }}
{{- $members := print "*." (include "netcd.domain" .) }}
{{- $service := print $name "." .Release.Namespace }}
{{- $names := list $members $name $service (print $service ".svc") (print $service ".svc." .Values.clusterDomain) "localhost" }}
{{- /* The client's common name is its user. If authentication is on, only root may replace a member. */}}
{{- $certificates := dict
  "server" (dict "subject" (print $name "-server") "names" (concat $names $tls.extraNames) "addresses" (list "127.0.0.1"))
  "peer" (dict "subject" (print $name "-peer") "names" (list $members) "addresses" list)
  "client" (dict "subject" "root" "names" list "addresses" list) }}

{{- if eq $tls.source "helm" }}
{{- /* An upgrade keeps the CA and renews the certificates. */}}
{{- $ca := "" }}
{{- with lookup "v1" "Secret" .Release.Namespace (print $name "-ca") }}
{{- $ca = buildCustomCert (index .data "tls.crt") (index .data "tls.key") }}
{{- else }}
{{- $ca = genCAWithKey (print $name "-ca") 3650 (genPrivateKey "ecdsa") }}
{{- end }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}-ca
  {{- include "netcd.metadata" . }}
  annotations:
    helm.sh/resource-policy: keep
type: kubernetes.io/tls
data:
  tls.crt: {{ b64enc $ca.Cert }}
  tls.key: {{ b64enc $ca.Key }}
{{- range $role, $one := $certificates }}
{{- $issued := genSignedCertWithKey $one.subject $one.addresses $one.names (int $tls.days) $ca (genPrivateKey "ecdsa") }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}-{{ $role }}
  {{- include "netcd.metadata" $ }}
type: kubernetes.io/tls
data:
  ca.crt: {{ b64enc $ca.Cert }}
  tls.crt: {{ b64enc $issued.Cert }}
  tls.key: {{ b64enc $issued.Key }}
{{- end }}

{{- else if eq $tls.source "cert-manager" }}
{{- $_ := required "tls.source=cert-manager needs tls.issuerRef.name" $tls.issuerRef.name }}
{{- range $role, $one := $certificates }}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ $name }}-{{ $role }}
  {{- include "netcd.metadata" $ }}
spec:
  secretName: {{ $name }}-{{ $role }}
  issuerRef: {{ toJson $tls.issuerRef }}
  commonName: {{ $one.subject }}
  dnsNames: {{ toJson $one.names }}
  ipAddresses: {{ toJson $one.addresses }}
  duration: {{ mul $tls.days 24 }}h
  privateKey: {algorithm: ECDSA, size: 256}
  usages: [digital signature, client auth{{ if $one.names }}, server auth{{ end }}]
{{- end }}
{{- end }}
