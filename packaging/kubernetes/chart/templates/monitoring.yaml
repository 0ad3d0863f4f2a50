{{- define "netcd.monitoring.metadata" }}
  {{- include "netcd.metadata" . }}
    {{- with .Values.monitoring.labels }}{{ toYaml . | nindent 4 }}{{ end }}
{{- end }}
{{- $name := include "netcd.name" . }}
{{- $job := print .Release.Namespace "/" $name }}

{{- if .Values.monitoring.podMonitor }}
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ $name }}
  {{- include "netcd.monitoring.metadata" . }}
spec:
  selector:
    matchLabels: {{ include "netcd.selector" . }}
  podMetricsEndpoints:
  - port: metrics
    relabelings:
    - {action: replace, targetLabel: job, replacement: {{ quote $job }}}
    # A pod keeps its name when it moves, but not its address.
    - {action: replace, targetLabel: instance, sourceLabels: [__meta_kubernetes_pod_name]}
{{- end }}

{{- if .Values.monitoring.rules }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ $name }}
  {{- include "netcd.monitoring.metadata" . }}
spec:
  {{- .Files.Get "files/rules.yaml" | replace `job=~".*etcd.*"` (printf "job=%q" $job) | trim | nindent 2 }}
{{- end }}

{{- if .Values.monitoring.dashboard }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-dashboard
  {{- include "netcd.monitoring.metadata" . }}
    grafana_dashboard: "1"
data:
  netcd.json: |
    {{- .Files.Get "files/dashboard.json" | trim | nindent 4 }}
{{- end }}
