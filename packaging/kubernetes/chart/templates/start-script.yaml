apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "netcd.name" . }}-start
  {{- include "netcd.metadata" . }}
data:
  start.sh: |
    {{- .Files.Get "files/start.sh" | trim | nindent 4 }}
