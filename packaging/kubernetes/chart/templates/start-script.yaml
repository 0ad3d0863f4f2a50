apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "netcd.name" . }}-start
  {{- include "netcd.metadata" . }}
data:
  {{- $pods := list }}
  {{- range until (int .Values.members) }}{{ $pods = append $pods (printf "%s-%d" (include "netcd.name" $) .) }}{{ end }}
  members: {{ join " " $pods }}
  {{- /* It is there without limits too, because members that are not restarted yet go on reading it. */}}
  key-limits: {{ include "netcd.limits" . | toJson }}
  start.sh: |
    {{- .Files.Get "files/start.sh" | trim | nindent 4 }}
