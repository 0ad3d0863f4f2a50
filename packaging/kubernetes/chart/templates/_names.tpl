{{/* The name of the StatefulSet and the clients' Service. All other names begin with it. */}}
{{- define "netcd.name" -}}
{{- $name := ternary .Release.Name (print .Release.Name "-netcd") (contains "netcd" .Release.Name) -}}
{{- if not (regexMatch "^[a-z][a-z0-9-]{0,51}$" $name) -}}
{{- fail (printf "the name %s must begin with a letter, and have no dot and at most 52 characters" $name) -}}
{{- end -}}
{{- $name -}}
{{- end }}

{{/* The DNS name of a member is the name of its pod in this domain. */}}
{{- define "netcd.domain" -}}
{{ include "netcd.name" . }}-members.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{- define "netcd.selector" -}}
{app.kubernetes.io/name: netcd, app.kubernetes.io/instance: {{ quote .Release.Name }}}
{{- end }}

{{/* The backup's pod has another name, so that the Services and the disruption budget leave it out. */}}
{{- define "netcd.backup.selector" -}}
{app.kubernetes.io/name: netcd-backup, app.kubernetes.io/instance: {{ quote .Release.Name }}}
{{- end }}

{{/* The metadata of every object, except its name. More labels may follow. */}}
{{- define "netcd.metadata" }}
  namespace: {{ quote .Release.Namespace }}
  labels:
    app.kubernetes.io/name: netcd
    app.kubernetes.io/instance: {{ quote .Release.Name }}
    app.kubernetes.io/version: {{ quote .Chart.AppVersion }}
    app.kubernetes.io/managed-by: {{ .Release.Service }}
    {{- range $key, $value := omit (.Values.commonLabels | default dict) "app.kubernetes.io/version" "app.kubernetes.io/managed-by" }}
    {{ quote $key }}: {{ quote $value }}
    {{- end }}
{{- end }}
