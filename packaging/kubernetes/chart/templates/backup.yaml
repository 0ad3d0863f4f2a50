{{- /* An upgrade with --reuse-values from a chart without these values has no defaults for them. */}}
{{- $backup := .Values.backup | default dict }}
{{- if $backup.enabled }}
{{- $name := include "netcd.name" . }}
{{- $volume := $backup.volume | default dict }}
{{- $port := $backup.metricsPort | default 2382 | int }}
{{- $endpoints := list }}
{{- range until (int .Values.members) }}
{{- $endpoints = append $endpoints (printf "https://%s-%d.%s:2379" $name . (include "netcd.domain" $)) }}
{{- end }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}-backup
  {{- include "netcd.metadata" . }}
spec:
  replicas: 1
  # Only one backup may write to a place.
  strategy: {type: Recreate}
  selector:
    matchLabels: {{ include "netcd.backup.selector" . }}
  template:
    metadata:
      labels: {{ include "netcd.pod.labels" (list . "netcd.backup.selector") }}
      annotations: {{ toJson .Values.podAnnotations }}
    spec:
      {{- include "netcd.pod" . }}
      {{- with $backup.serviceAccountName | default (include "netcd.account" .) }}
      serviceAccountName: {{ quote . }}
      {{- end }}
      containers:
      - name: backup
        image: {{ include "netcd.image" . }}
        imagePullPolicy: {{ .Values.image.pullPolicy }}
        command:
        - etcdctl
        - backup
        - run
        - {{ print "--to=" ($backup.to | default "/var/lib/etcd/backup") | quote }}
        - --listen-metrics-url=http://0.0.0.0:{{ $port }}
        {{- range $backup.recipients }}
        - --recipient={{ . }}
        {{- end }}
        {{- range $backup.extraArgs }}
        - {{ quote . }}
        {{- end }}
        env:
        - {name: ETCDCTL_ENDPOINTS, value: {{ join "," $endpoints | quote }}}
        {{- include "netcd.client.env" . }}
        {{- range $backup.extraEnv }}
        - {{ toJson . }}
        {{- end }}
        {{- with $backup.s3Secret }}
        envFrom: [{secretRef: {name: {{ quote . }}}}]
        {{- end }}
        ports:
        - {name: metrics, containerPort: {{ $port }}}
        # There is no liveness probe, because a restart would lose the changes that wait for the store.
        readinessProbe:
          httpGet: {path: /health, port: metrics}
          periodSeconds: 5
          timeoutSeconds: 5
        resources: {{ $backup.resources | default dict | toJson }}
        {{- include "netcd.container" . }}
        volumeMounts:
        - {name: tmp, mountPath: /tmp}
        - {name: client, mountPath: /etc/netcd/client, readOnly: true}
        {{- if not $backup.to }}
        - {name: data, mountPath: /var/lib/etcd}
        {{- end }}
        {{- range $backup.extraVolumeMounts }}
        - {{ toJson . }}
        {{- end }}
      volumes:
      {{- range $backup.extraVolumes }}
      - {{ toJson . }}
      {{- end }}
      - {name: tmp, emptyDir: {}}
      - {name: client, secret: {secretName: {{ $name }}-client, defaultMode: 0440}}
      {{- if not $backup.to }}
      - {name: data, persistentVolumeClaim: {claimName: {{ $volume.existingClaim | default (print $name "-backup") | quote }}}}
      {{- end }}
{{- if not (or $backup.to $volume.existingClaim) }}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: {{ $name }}-backup
  {{- include "netcd.metadata" . }}
  annotations:
    helm.sh/resource-policy: keep
spec:
  accessModes: [{{ $volume.accessMode | default "ReadWriteOnce" }}]
  {{- with $volume.className }}
  storageClassName: {{ quote . }}
  {{- end }}
  resources:
    requests: {storage: {{ $volume.size | default "32Gi" }}}
{{- end }}
{{- end }}
