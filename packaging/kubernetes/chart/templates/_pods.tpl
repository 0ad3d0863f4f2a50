{{/* What the pods of the members and of the backup have in common. */}}

{{- define "netcd.image" -}}
{{ .Values.image.repository }}:{{ .Values.image.tag | default (print .Chart.AppVersion "-shell") }}
{{- end }}

{{- define "netcd.pod" }}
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
{{- end }}

{{- define "netcd.container" }}
        terminationMessagePolicy: FallbackToLogsOnError
        securityContext:
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          capabilities: {drop: [ALL]}
{{- end }}

{{- define "netcd.client.env" }}
        - {name: ETCDCTL_CACERT, value: /etc/netcd/client/ca.crt}
        - {name: ETCDCTL_CERT, value: /etc/netcd/client/tls.crt}
        - {name: ETCDCTL_KEY, value: /etc/netcd/client/tls.key}
{{- end }}
