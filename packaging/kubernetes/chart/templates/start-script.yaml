apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "netcd.name" . }}-start
  {{- include "netcd.metadata" . }}
data:
  {{- $pods := list }}
  {{- range until (int .Values.members) }}{{ $pods = append $pods (printf "%s-%d" (include "netcd.name" $) .) }}{{ end }}
  members: {{ join " " $pods }}
  start.sh: |
    {{- .Files.Get "files/start.sh" | trim | nindent 4 }}
