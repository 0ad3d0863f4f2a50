# The first member of a control plane, with kubeadm's paths and flags. Replace NODE_NAME and NODE_ADDRESS, and save this as
# /etc/kubernetes/manifests/etcd.yaml. If that file exists already, keep it and change only its image.
# If kubeadm upgrades this control plane, use the image for kubeadm (docs/guides/migrating.md).
apiVersion: v1
kind: Pod
metadata:
  name: etcd
  namespace: kube-system
  labels: {component: etcd, tier: control-plane}
  annotations:
    kubeadm.kubernetes.io/etcd.advertise-client-urls: https://NODE_ADDRESS:2379
spec:
  hostNetwork: true
  priority: 2000001000
  priorityClassName: system-node-critical
  securityContext:
    seccompProfile: {type: RuntimeDefault}
  containers:
  - name: etcd
    image: localhost/netcd:0.0.0
    imagePullPolicy: IfNotPresent
    command:
    - etcd
    - --advertise-client-urls=https://NODE_ADDRESS:2379
    - --cert-file=/etc/kubernetes/pki/etcd/server.crt
    - --client-cert-auth=true
    - --data-dir=/var/lib/etcd
    - --feature-gates=InitialCorruptCheck=true
    - --initial-advertise-peer-urls=https://NODE_ADDRESS:2380
    - --initial-cluster=NODE_NAME=https://NODE_ADDRESS:2380
    - --key-file=/etc/kubernetes/pki/etcd/server.key
    - --listen-client-urls=https://127.0.0.1:2379,https://NODE_ADDRESS:2379
    - --listen-metrics-urls=http://127.0.0.1:2381
    - --listen-peer-urls=https://NODE_ADDRESS:2380
    - --name=NODE_NAME
    - --peer-cert-file=/etc/kubernetes/pki/etcd/peer.crt
    - --peer-client-cert-auth=true
    - --peer-key-file=/etc/kubernetes/pki/etcd/peer.key
    - --peer-trusted-ca-file=/etc/kubernetes/pki/etcd/ca.crt
    - --snapshot-count=10000
    - --trusted-ca-file=/etc/kubernetes/pki/etcd/ca.crt
    - --watch-progress-notify-interval=5s
    ports:
    - {name: probe-port, containerPort: 2381}
    # Unlike kubeadm's probe, this one ends no repair, and leaves a day to load a large database.
    startupProbe:
      httpGet: {host: 127.0.0.1, port: probe-port, path: /livez}
      initialDelaySeconds: 10
      timeoutSeconds: 15
      failureThreshold: 8640
    livenessProbe:
      httpGet: {host: 127.0.0.1, port: probe-port, path: /livez}
      initialDelaySeconds: 10
      timeoutSeconds: 15
      failureThreshold: 8
    readinessProbe:
      httpGet: {host: 127.0.0.1, port: probe-port, path: /readyz}
      periodSeconds: 1
      timeoutSeconds: 15
    resources:
      requests: {cpu: 100m, memory: 100Mi}
    volumeMounts:
    - {name: etcd-data, mountPath: /var/lib/etcd}
    - {name: etcd-certs, mountPath: /etc/kubernetes/pki/etcd}
  volumes:
  - name: etcd-certs
    hostPath: {path: /etc/kubernetes/pki/etcd, type: DirectoryOrCreate}
  - name: etcd-data
    hostPath: {path: /var/lib/etcd, type: DirectoryOrCreate}
