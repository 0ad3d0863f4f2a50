apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "netcd.name" . }}
  {{- include "netcd.metadata" . }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{ include "netcd.selector" . }}
