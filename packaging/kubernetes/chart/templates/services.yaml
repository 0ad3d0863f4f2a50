apiVersion: v1
kind: Service
metadata:
  name: {{ include "netcd.name" . }}
  {{- include "netcd.metadata" . }}
spec:
  selector: {{ include "netcd.selector" . }}
  ports:
  - {name: client, port: 2379, targetPort: client}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ include "netcd.name" . }}-members
  {{- include "netcd.metadata" . }}
spec:
  clusterIP: None
  # Members must find each other to become ready.
  publishNotReadyAddresses: true
  selector: {{ include "netcd.selector" . }}
  ports:
  - {name: client, port: 2379, targetPort: client}
  - {name: peer, port: 2380, targetPort: peer}
  - {name: metrics, port: 2381, targetPort: metrics}
