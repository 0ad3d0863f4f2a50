{{/* What the pods of the members and of the backup have in common. */}}

{{- define "netcd.image" -}}
{{ .Values.image.repository }}:{{ .Values.image.tag | default (print .Chart.AppVersion "-shell") }}
{{- with .Values.image.digest }}@{{ . }}{{ end }}
{{- end }}

{{/* Takes the root and the name of the selector. */}}
{{- define "netcd.pod.labels" -}}
{{- $root := first . -}}
{{ merge (include (last .) $root | fromYaml) ($root.Values.podLabels | default dict) ($root.Values.commonLabels | default dict) | toJson }}
{{- end }}

{{/* Empty for the namespace's default account. */}}
{{- define "netcd.account" -}}
{{- $account := .Values.serviceAccount | default dict -}}
{{ $account.name | default (ternary (include "netcd.name" .) "" (not (not $account.create))) }}
{{- end }}

{{/* These are variables, which an older image ignores. etcd refuses a variable beside its flag, so a flag replaces it. */}}
{{- define "netcd.defrag.env" }}
{{- $rule := .Values.autoDefrag | default dict }}
{{- $settings := dict "" (dig "enabled" true $rule) "-window" $rule.window "-interval" $rule.interval }}
{{- $_ := set $settings "-free-percent" (int $rule.freePercent) }}
{{- $_ := set $settings "-free-megabytes" (int $rule.freeMegabytes) }}
{{- range $ending, $value := $settings }}
{{- $variable := print "ETCD_AUTO_DEFRAG" ($ending | upper | replace "-" "_") }}
{{- $isGiven := regexMatch (printf "(?m)^--auto-defrag%s(=|$)" $ending) (join "\n" $.Values.extraArgs) }}
{{- range $.Values.extraEnv }}{{ $isGiven = or $isGiven (eq .name $variable) }}{{ end }}
{{- if and $value (not $isGiven) }}
        - {name: {{ $variable }}, value: {{ quote $value }}}
{{- end }}
{{- end }}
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

{{/* The file of --key-limits. A member does not start with a bad one, so all its rules are checked here or in the schema. */}}
{{- define "netcd.limits" }}
{{- $text := "" }}
{{- $seen := dict }}
{{- range .Values.keyLimits }}
{{- if hasKey $seen .prefix }}{{ fail (printf "keyLimits has the prefix %s twice" .prefix) }}{{ end }}
{{- $_ := set $seen .prefix true }}
{{- $action := .action | default "refuse" }}
{{- if eq (hasKey . "keys") (eq $action "none") }}
{{- fail (printf "keyLimits needs either keys or \"action: none\" for %s" .prefix) }}
{{- end }}
{{- $rule := dict "refuse" (int64 .keys) "warn" (printf "%d warn" (int64 .keys)) "none" "none" }}
{{- $text = printf "%s%q %v\n" $text .prefix (get $rule $action) }}
{{- end }}
{{- if gt (len $text) 262144 }}{{ fail "keyLimits has more than 256 KiB" }}{{ end }}
{{- $text }}
{{- end }}
