# Workloads whose rollouts do not finish, because no pod gets ready without a node. The test replaces SPACE.
apiVersion: v1
kind: Namespace
metadata: {name: SPACE}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: paused, namespace: SPACE}
spec:
  replicas: 2
  selector: {matchLabels: {app: paused}}
  template: {metadata: {labels: {app: paused}}, spec: {containers: [{name: a, image: "app:1"}]}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: stuck, namespace: SPACE}
spec:
  replicas: 2
  selector: {matchLabels: {app: stuck}}
  template: {metadata: {labels: {app: stuck}}, spec: {containers: [{name: a, image: "app:1"}]}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: staged, namespace: SPACE}
spec:
  replicas: 2
  podManagementPolicy: Parallel
  updateStrategy: {rollingUpdate: {partition: 2}}
  selector: {matchLabels: {app: staged}}
  template: {metadata: {labels: {app: staged}}, spec: {containers: [{name: a, image: "app:1"}]}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: manual, namespace: SPACE}
spec:
  updateStrategy: {type: OnDelete}
  selector: {matchLabels: {app: manual}}
  template: {metadata: {labels: {app: manual}}, spec: {containers: [{name: a, image: "app:1"}]}}
---
apiVersion: batch/v1
kind: CronJob
metadata: {name: report, namespace: SPACE}
spec:
  schedule: "0 0 29 2 *"
  jobTemplate: {spec: {template: {metadata: {labels: {app: report}}, spec: {restartPolicy: Never, containers: [{name: a, image: "app:1"}]}}}}
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: SPACE-data}
spec:
  {capacity: {storage: 1Gi}, accessModes: [ReadWriteOnce], persistentVolumeReclaimPolicy: Retain,
   hostPath: {path: /mnt/data}, claimRef: {namespace: SPACE, name: data}}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: data, namespace: SPACE}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
