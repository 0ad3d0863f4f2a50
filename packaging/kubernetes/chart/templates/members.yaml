{{- $name := include "netcd.name" . }}
{{- $count := int .Values.members }}
{{- $roles := list "server" "peer" "client" }}

{{- $installed := lookup "apps/v1" "StatefulSet" .Release.Namespace $name }}
{{- range $check := list "shrinking" "quota" }}
{{- if dig $check true ($.Values.checks | default dict) }}{{ include (print "netcd.check." $check) (list $ $installed) }}{{ end }}
{{- end }}

{{- /* Kubernetes refuses any change of the template for volumes, which has the number of members at the installation. */}}
{{- $first := dig "spec" "volumeClaimTemplates" (list dict) $installed | first }}
{{- $firstCount := dig "metadata" "annotations" "netcd/members" (.Values.installedMembers | default $count) $first }}

{{- include "netcd.check.settings" . }}

{{- $restore := .Values.restore | default dict }}
{{- if and $restore.from (not $restore.revision) }}
{{- fail "restore.from needs restore.revision, so that all members restore the same moment: see etcdctl backup list" }}
{{- end }}
{{- if and $restore.revision (not $restore.from) }}
{{- fail "restore.revision needs restore.from" }}
{{- end }}
{{- $restoreClaim := "" }}
{{- if eq (toString $restore.from) "volume" }}
{{- $restoreClaim = $restore.claim | default (dig "volume" "existingClaim" "" (.Values.backup | default dict)) | default (print $name "-backup") }}
{{- $modes := dig "spec" "accessModes" list (lookup "v1" "PersistentVolumeClaim" .Release.Namespace $restoreClaim) }}
{{- if and (gt $count 1) $modes (not (or (has "ReadWriteMany" $modes) (has "ReadOnlyMany" $modes))) }}
{{- fail (printf "only one node can mount %s: copy the backup to the members as restore.tar.gz instead" $restoreClaim) }}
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
      labels: {{ include "netcd.pod.labels" (list . "netcd.selector") }}
      annotations: {{ toJson .Values.podAnnotations }}
    spec:
      {{- include "netcd.pod" . }}
      {{- with and $restore.from $restore.serviceAccountName | default (include "netcd.account" .) }}
      serviceAccountName: {{ quote . }}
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
        image: {{ include "netcd.image" . }}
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
        - {name: DOMAIN, value: {{ include "netcd.domain" . }}}
        - {name: ETCDCTL_ENDPOINTS, value: "https://127.0.0.1:2379"}
        {{- include "netcd.client.env" . }}
        {{- include "netcd.defrag.env" . }}
        {{- if .Values.keyLimits }}
        - {name: ETCD_KEY_LIMITS, value: /etc/netcd/start/key-limits}
        {{- end }}
        {{- range .Values.extraEnv }}
        - {{ toJson . }}
        {{- end }}
        {{- $sources := .Values.extraEnvFrom | default list }}
        {{- with $restore.from }}
        - {name: RESTORE_FROM, value: {{ ternary "/var/backups/backup" . (eq . "volume") | quote }}}
        - {name: RESTORE_REVISION, value: "{{ int64 $restore.revision }}"}
        {{- with $restore.bumpRevision }}
        - {name: RESTORE_BUMP, value: "{{ int64 . }}"}
        {{- end }}
        {{- with $restore.timeline }}
        - {name: RESTORE_TIMELINE, value: "{{ int . }}"}
        {{- end }}
        {{- if $restore.identitySecret }}
        - {name: RESTORE_IDENTITY, value: /etc/netcd/identity/key}
        {{- end }}
        {{- with $restore.s3Secret }}
        {{- $sources = append $sources (dict "secretRef" (dict "name" .)) }}
        {{- end }}
        {{- end }}
        {{- with $sources }}
        envFrom: {{ toJson . }}
        {{- end }}
        ports:
        - {name: client, containerPort: 2379}
        - {name: peer, containerPort: 2380}
        - {name: metrics, containerPort: 2381}
        # A member has a day to restore or load a large database, because a restart would only begin that again.
        startupProbe:
          httpGet: {path: /livez, port: metrics}
          periodSeconds: 2
          timeoutSeconds: 10
          failureThreshold: 43200
        livenessProbe:
          httpGet: {path: /livez, port: metrics}
          timeoutSeconds: 15
          failureThreshold: 8
        readinessProbe:
          httpGet: {path: /readyz, port: metrics}
          periodSeconds: 2
          timeoutSeconds: 5
        resources: {{- toYaml .Values.resources | nindent 10 }}
        {{- include "netcd.container" . }}
        volumeMounts:
        - {name: data, mountPath: /var/lib/etcd}
        - {name: tmp, mountPath: /tmp}
        {{- range prepend $roles "start" }}
        - {name: {{ . }}, mountPath: /etc/netcd/{{ . }}, readOnly: true}
        {{- end }}
        {{- if $restoreClaim }}
        - {name: backup, mountPath: /var/backups, readOnly: true}
        {{- end }}
        {{- if and $restore.from $restore.identitySecret }}
        - {name: identity, mountPath: /etc/netcd/identity, readOnly: true}
        {{- end }}
        {{- range .Values.extraVolumeMounts }}
        - {{ toJson . }}
        {{- end }}
      volumes:
      {{- range .Values.extraVolumes }}
      - {{ toJson . }}
      {{- end }}
      {{- with $restoreClaim }}
      - {name: backup, persistentVolumeClaim: {claimName: {{ quote . }}, readOnly: true}}
      {{- end }}
      {{- with and $restore.from $restore.identitySecret }}
      - {name: identity, secret: {secretName: {{ quote . }}, defaultMode: 0440}}
      {{- end }}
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
      annotations: {netcd/members: "{{ int $firstCount }}"}
    spec:
      accessModes: [ReadWriteOnce]
      {{- with .Values.storage.className }}
      storageClassName: {{ quote . }}
      {{- end }}
      resources:
        requests: {storage: {{ .Values.storage.size }}}
