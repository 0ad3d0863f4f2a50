# A namespace with objects of many kinds. The test replaces SPACE and PORT.
apiVersion: v1
kind: Namespace
metadata: {name: SPACE, labels: {team: sales}}
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: SPACE-data}
spec:
  {capacity: {storage: 1Gi}, accessModes: [ReadWriteOnce], persistentVolumeReclaimPolicy: Retain,
   hostPath: {path: /mnt/data}, claimRef: {namespace: SPACE, name: data}}
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: SPACE-store-db-0}
spec:
  {capacity: {storage: 1Gi}, accessModes: [ReadWriteOnce], persistentVolumeReclaimPolicy: Retain,
   hostPath: {path: /mnt/store-db-0}, claimRef: {namespace: SPACE, name: store-db-0}}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: data, namespace: SPACE}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: settings, namespace: SPACE}
data: {version: "1.10", enabled: "yes", text: "two\nlines\n"}
binaryData: {logo: AP8=}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: frozen, namespace: SPACE}
immutable: true
data: {a: b}
---
apiVersion: v1
kind: Secret
metadata: {name: password, namespace: SPACE}
stringData: {password: hunter2}
---
apiVersion: v1
kind: Secret
metadata: {name: pull, namespace: SPACE}
type: kubernetes.io/dockerconfigjson
stringData: {.dockerconfigjson: "{}"}
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: web, namespace: SPACE}
imagePullSecrets: [{name: pull}]
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: robot, namespace: SPACE}
---
apiVersion: v1
kind: Secret
metadata: {name: robot, namespace: SPACE, annotations: {kubernetes.io/service-account.name: robot}}
type: kubernetes.io/service-account-token
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: reader, namespace: SPACE}
rules: [{apiGroups: [""], resources: [pods], verbs: [get]}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: reader, namespace: SPACE}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: reader}
subjects: [{kind: ServiceAccount, name: robot, namespace: SPACE}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: viewer, namespace: SPACE}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: view}
subjects: [{kind: ServiceAccount, name: robot, namespace: SPACE}]
---
apiVersion: v1
kind: Service
metadata: {name: web, namespace: SPACE}
spec: {selector: {app: web}, ports: [{port: 80}]}
---
apiVersion: v1
kind: Service
metadata: {name: door, namespace: SPACE}
spec: {type: NodePort, selector: {app: web}, ports: [{port: 80, nodePort: PORT}]}
---
apiVersion: v1
kind: Service
metadata: {name: public, namespace: SPACE}
spec: {type: LoadBalancer, externalTrafficPolicy: Local, selector: {app: web}, ports: [{port: 443}]}
---
apiVersion: v1
kind: Service
metadata: {name: db, namespace: SPACE}
spec: {clusterIP: None, selector: {app: db}, ports: [{port: 5432}]}
---
apiVersion: v1
kind: Service
metadata: {name: alias, namespace: SPACE}
spec: {type: ExternalName, externalName: db.example.com}
---
apiVersion: v1
kind: Service
metadata: {name: legacy, namespace: SPACE}
spec: {ports: [{port: 80}]}
---
apiVersion: v1
kind: Endpoints
metadata: {name: legacy, namespace: SPACE}
subsets: [{addresses: [{ip: 192.0.2.1}], ports: [{port: 80}]}]
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: web, namespace: SPACE}
spec: {defaultBackend: {service: {name: web, port: {number: 80}}}}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: closed, namespace: SPACE}
spec: {podSelector: {}, policyTypes: [Ingress]}
---
apiVersion: v1
kind: LimitRange
metadata: {name: limits, namespace: SPACE}
spec: {limits: [{type: Container, defaultRequest: {cpu: 10m}}]}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web, namespace: SPACE}
spec:
  selector: {matchLabels: {app: web}}
  template: {metadata: {labels: {app: web}}, spec: {containers: [{name: a, image: "app:1"}]}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: worker, namespace: SPACE}
spec:
  selector: {matchLabels: {app: worker}}
  template: {metadata: {labels: {app: worker}}, spec: {containers: [{name: a, image: "app:1"}]}}
---
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: agent, namespace: SPACE}
spec:
  selector: {matchLabels: {app: agent}}
  template: {metadata: {labels: {app: agent}}, spec: {containers: [{name: a, image: "app:1"}]}}
---
apiVersion: apps/v1
kind: ReplicaSet
metadata: {name: plain, namespace: SPACE}
spec:
  selector: {matchLabels: {app: plain}}
  template: {metadata: {labels: {app: plain}}, spec: {containers: [{name: a, image: "app:1"}]}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: db, namespace: SPACE}
spec:
  serviceName: db
  selector: {matchLabels: {app: db}}
  template: {metadata: {labels: {app: db}}, spec: {containers: [{name: a, image: "app:1"}]}}
  persistentVolumeClaimRetentionPolicy: {whenDeleted: Delete}
  volumeClaimTemplates:
  - {metadata: {name: store}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}
---
apiVersion: v1
kind: ReplicationController
metadata: {name: old, namespace: SPACE}
spec: {template: {metadata: {labels: {app: old}}, spec: {containers: [{name: a, image: "app:1"}]}}}
---
apiVersion: batch/v1
kind: Job
metadata: {name: migrate, namespace: SPACE}
spec: {template: {spec: {restartPolicy: Never, containers: [{name: a, image: "app:1"}]}}}
---
apiVersion: batch/v1
kind: CronJob
metadata: {name: report, namespace: SPACE}
spec:
  schedule: "0 0 29 2 *"
  jobTemplate: {spec: {template: {spec: {restartPolicy: Never, containers: [{name: a, image: "app:1"}]}}}}
---
apiVersion: v1
kind: Pod
metadata: {name: shell, namespace: SPACE}
spec:
  serviceAccountName: web
  containers: [{name: a, image: "app:1"}]
  volumes: [{name: data, persistentVolumeClaim: {claimName: data}}]
---
apiVersion: v1
kind: PodTemplate
metadata: {name: sample, namespace: SPACE}
template: {metadata: {labels: {app: sample}}, spec: {containers: [{name: a, image: "app:1"}]}}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: web, namespace: SPACE}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}
  maxReplicas: 3
  metrics: [{type: Resource, resource: {name: memory, target: {type: AverageValue, averageValue: 1Gi}}}]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: web, namespace: SPACE}
spec: {minAvailable: 1, selector: {matchLabels: {app: web}}}
---
apiVersion: coordination.k8s.io/v1
kind: Lease
metadata: {name: leader, namespace: SPACE}
spec: {holderIdentity: web}
---
apiVersion: example.com/v1
kind: Cart
metadata: {name: first, namespace: SPACE}
spec: {items: 3}
status: {paid: true}
---
apiVersion: example.com/v1
kind: Cart
metadata: {name: second, namespace: SPACE}
spec: {items: 0.5}
---
apiVersion: v1
kind: ResourceQuota
metadata: {name: quota, namespace: SPACE}
spec: {hard: {pods: "50", services: "20"}}
