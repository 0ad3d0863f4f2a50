{{- $policy := .Values.networkPolicy | default dict }}
{{- $backup := .Values.backup | default dict }}
{{- if $policy.enabled }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "netcd.name" . }}
  {{- include "netcd.metadata" . }}
spec:
  podSelector:
    matchLabels: {{ include "netcd.selector" . }}
  policyTypes: [Ingress]
  ingress:
  # The start script uses the other members' client and metrics ports too.
  - from: [{podSelector: {matchLabels: {{ include "netcd.selector" . }}}}]
    ports: [{port: 2379}, {port: 2380}, {port: 2381}]
  {{- if $backup.enabled }}
  - from: [{podSelector: {matchLabels: {{ include "netcd.backup.selector" . }}}}]
    ports: [{port: 2379}]
  {{- end }}
  - from: {{ $policy.clients | default (list (dict "podSelector" dict)) | toJson }}
    ports: [{port: 2379}]
  - from: {{ $policy.monitoring | default list | toJson }}
    ports: [{port: 2381}]
{{- if $backup.enabled }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "netcd.name" . }}-backup
  {{- include "netcd.metadata" . }}
spec:
  podSelector:
    matchLabels: {{ include "netcd.backup.selector" . }}
  policyTypes: [Ingress]
  ingress:
  - from: {{ $policy.monitoring | default list | toJson }}
    ports: [{port: {{ $backup.metricsPort | default 2382 | int }}}]
{{- end }}
{{- end }}
