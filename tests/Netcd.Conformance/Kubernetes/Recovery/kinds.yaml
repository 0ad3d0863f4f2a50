# Twelve kinds. Each has "value-one" where a controller, if it has one, must act on a change. SPACE is the namespace.
apiVersion: v1
kind: ConfigMap
metadata: {name: one, namespace: SPACE}
data: {word: value-one}
---
apiVersion: v1
kind: Secret
metadata: {name: one, namespace: SPACE, labels: {word: value-one}}
stringData: {word: open}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: one, namespace: SPACE}
spec:
  selector: {matchLabels: {app: deployment}}
  strategy: {type: Recreate}
  template: {metadata: {labels: {app: deployment}}, spec: {containers: [{name: main, image: value-one}]}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: one, namespace: SPACE}
spec:
  podManagementPolicy: Parallel
  selector: {matchLabels: {app: statefulset}}
  template: {metadata: {labels: {app: statefulset}}, spec: {containers: [{name: main, image: value-one}]}}
---
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: one, namespace: SPACE}
spec:
  selector: {matchLabels: {app: daemonset}}
  template:
    metadata: {labels: {app: daemonset}}
    spec: {nodeSelector: {space: SPACE}, tolerations: [{operator: Exists}], containers: [{name: main, image: value-one}]}
---
apiVersion: batch/v1
kind: CronJob
metadata: {name: one, namespace: SPACE}
spec:
  schedule: 0 0 29 2 *
  jobTemplate: {spec: {template: {spec: {restartPolicy: Never, containers: [{name: main, image: value-one}]}}}}
---
apiVersion: v1
kind: Service
metadata: {name: one, namespace: SPACE, labels: {word: value-one}}
spec: {type: NodePort, selector: {app: deployment}, ports: [{port: 80}]}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: one, namespace: SPACE}
spec: {rules: [{host: value-one.example.com}]}
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: SPACE, labels: {word: value-one}}
spec:
  storageClassName: SPACE
  capacity: {storage: 1Gi}
  accessModes: [ReadWriteOnce]
  csi: {driver: disks.example.com, volumeHandle: SPACE}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: one, namespace: SPACE, labels: {word: value-one}}
spec: {storageClassName: SPACE, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
---
apiVersion: v1
kind: Node
metadata: {name: SPACE, labels: {space: SPACE, word: value-one}}
---
apiVersion: example.com/v1
kind: Report
metadata: {name: one, namespace: SPACE}
spec: {word: value-one}
