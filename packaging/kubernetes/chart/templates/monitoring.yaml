{{- define "netcd.monitoring.metadata" }}
  {{- $labels := merge dict (.Values.monitoring.labels | default dict) (.Values.commonLabels | default dict) }}
  {{- include "netcd.metadata" (dict "Release" .Release "Chart" .Chart "Values" (dict "commonLabels" $labels)) }}
{{- end }}
{{- $name := include "netcd.name" . }}
{{- $job := print .Release.Namespace "/" $name }}
{{- $hasBackup := (.Values.backup | default dict).enabled }}

{{- if and .Values.monitoring.podMonitor $hasBackup }}
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ $name }}-backup
  {{- include "netcd.monitoring.metadata" . }}
spec:
  selector:
    matchLabels: {{ include "netcd.backup.selector" . }}
  podMetricsEndpoints:
  - port: metrics
    relabelings:
    - {action: replace, targetLabel: job, replacement: {{ print $job "-backup" | quote }}}
{{- end }}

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
  {{- $rules := .Files.Get "files/rules.yaml" }}
  {{- if $hasBackup }}
  {{- /* The chart knows that there is a backup, so it need not have been seen before. */}}
  {{- $rules = regexReplaceAllLiteral `expr: count by \(job\) \(last_over_time.*\n.*` $rules `expr: absent(up{job=~".*etcd.*-backup"})` }}
  {{- else }}
  {{- $rules = splitList "- name: netcd-backup" $rules | first }}
  {{- end }}
  {{- $rules = replace `,job!~".*-backup"` "" $rules | replace `job=~".*etcd.*"` (printf "job=%q" $job) }}
  {{- replace `job=~".*etcd.*-backup"` (printf "job=%q" (print $job "-backup")) $rules | trim | nindent 2 }}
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
