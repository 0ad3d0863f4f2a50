{{- $name := include "netcd.name" . }}
{{- $count := int .Values.members }}
{{- $pods := list }}
{{- range until $count }}{{ $pods = append $pods (printf "%s-%d" $name .) }}{{ end }}
{{- $roles := list "server" "peer" "client" }}

{{- /* The volumes remain after an uninstallation, and their data says who the members are. */}}
{{- $claim := lookup "v1" "PersistentVolumeClaim" .Release.Namespace (printf "data-%s-0" $name) }}
{{- $installed := dig "metadata" "annotations" "netcd/members" $count $claim | int }}
{{- if ne $installed $count }}
{{- fail (printf "members cannot change from %d to %d: install a new release and restore a backup" $installed $count) }}
{{- end }}
{{- range .Values.extraArgs }}
{{- if regexMatch "^--(name|data-dir|wal-dir|config-file|force-new-cluster|initial-cluster(-state)?)(=|$)" . }}
{{- fail (printf "extraArgs cannot have %s, because the chart manages the members and their data" .) }}
{{- end }}
{{- end }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  {{- include "netcd.metadata" . }}
spec:
  serviceName: {{ $name }}-members
  replicas: {{ $count }}
  # A member is not ready without a quorum, so all pods start at once. An update still replaces one at a time.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{ include "netcd.selector" . }}
  template:
    metadata:
      labels: {{ include "netcd.selector" . }}
      annotations: {{ toJson .Values.podAnnotations }}
    spec:
      automountServiceAccountToken: false
      # A Service with the name etcd would set variables that look like flags.
      enableServiceLinks: false
      securityContext: {{- toYaml .Values.podSecurityContext | nindent 8 }}
      {{- with .Values.image.pullSecrets }}
      imagePullSecrets:
      {{- range . }}
      - name: {{ quote . }}
      {{- end }}
      {{- end }}
      {{- range $key, $value := pick .Values "priorityClassName" "nodeSelector" "tolerations" }}
      {{- with $value }}
      {{ $key }}: {{ toJson . }}
      {{- end }}
      {{- end }}
      affinity:
        podAntiAffinity:
          {{- if eq .Values.antiAffinity "required" }}
          requiredDuringSchedulingIgnoredDuringExecution:
          - topologyKey: kubernetes.io/hostname
            labelSelector:
              matchLabels: {{ include "netcd.selector" . }}
          {{- end }}
          preferredDuringSchedulingIgnoredDuringExecution:
          {{- range list "kubernetes.io/hostname" "topology.kubernetes.io/zone" }}
          - weight: 100
            podAffinityTerm:
              topologyKey: {{ . }}
              labelSelector:
                matchLabels: {{ include "netcd.selector" $ }}
          {{- end }}
      containers:
      - name: etcd
        image: {{ .Values.image.repository }}:{{ .Values.image.tag | default (print .Chart.AppVersion "-shell") }}
        imagePullPolicy: {{ .Values.image.pullPolicy }}
        command:
        - sh
        - /etc/netcd/start/start.sh
        - etcd
        - --initial-advertise-peer-urls=https://$(ETCD_NAME).$(DOMAIN):2380
        - --advertise-client-urls=https://$(ETCD_NAME).$(DOMAIN):2379
        - --listen-client-urls=https://0.0.0.0:2379
        - --listen-peer-urls=https://0.0.0.0:2380
        - --listen-metrics-urls=http://0.0.0.0:2381
        - --client-cert-auth=true
        - --trusted-ca-file=/etc/netcd/server/ca.crt
        - --cert-file=/etc/netcd/server/tls.crt
        - --key-file=/etc/netcd/server/tls.key
        - --peer-client-cert-auth=true
        - --peer-trusted-ca-file=/etc/netcd/peer/ca.crt
        - --peer-cert-file=/etc/netcd/peer/tls.crt
        - --peer-key-file=/etc/netcd/peer/tls.key
        # Members recognize each other by the common name, because DNS learns the address of a new pod late.
        - --peer-cert-allowed-cn={{ $name }}-peer
        - --peer-skip-client-san-verification=true
        - --quota-backend-bytes={{ int64 .Values.quotaBytes }}
        - --auto-compaction-retention={{ .Values.compactionRetention }}
        {{- range .Values.extraArgs }}
        - {{ quote . }}
        {{- end }}
        env:
        - {name: ETCD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
        - {name: ETCD_DATA_DIR, value: /var/lib/etcd/data}
        - {name: MEMBERS, value: {{ join " " $pods }}}
        - {name: DOMAIN, value: {{ include "netcd.domain" . }}}
        - {name: ETCDCTL_ENDPOINTS, value: "https://127.0.0.1:2379"}
        - {name: ETCDCTL_CACERT, value: /etc/netcd/client/ca.crt}
        - {name: ETCDCTL_CERT, value: /etc/netcd/client/tls.crt}
        - {name: ETCDCTL_KEY, value: /etc/netcd/client/tls.key}
        ports:
        - {name: client, containerPort: 2379}
        - {name: peer, containerPort: 2380}
        - {name: metrics, containerPort: 2381}
        # A member has 15 minutes to restore or load a large database.
        startupProbe:
          httpGet: {path: /livez, port: metrics}
          periodSeconds: 2
          timeoutSeconds: 10
          failureThreshold: 450
        livenessProbe:
          httpGet: {path: /livez, port: metrics}
          timeoutSeconds: 15
          failureThreshold: 8
        readinessProbe:
          httpGet: {path: /readyz, port: metrics}
          periodSeconds: 2
          timeoutSeconds: 5
        resources: {{- toYaml .Values.resources | nindent 10 }}
        terminationMessagePolicy: FallbackToLogsOnError
        securityContext:
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          capabilities: {drop: [ALL]}
        volumeMounts:
        - {name: data, mountPath: /var/lib/etcd}
        - {name: tmp, mountPath: /tmp}
        {{- range prepend $roles "start" }}
        - {name: {{ . }}, mountPath: /etc/netcd/{{ . }}, readOnly: true}
        {{- end }}
      volumes:
      - {name: tmp, emptyDir: {}}
      - {name: start, configMap: {name: {{ $name }}-start}}
      {{- range $roles }}
      - {name: {{ . }}, secret: {secretName: {{ $name }}-{{ . }}, defaultMode: 0440}}
      {{- end }}
  volumeClaimTemplates:
  - apiVersion: v1
    kind: PersistentVolumeClaim
    metadata:
      name: data
      annotations: {netcd/members: "{{ $count }}"}
    spec:
      accessModes: [ReadWriteOnce]
      {{- with .Values.storage.className }}
      storageClassName: {{ quote . }}
      {{- end }}
      resources:
        requests: {storage: {{ .Values.storage.size }}}
