{{/* Refusals of values. The first two take the root, and the installed StatefulSet if Helm can see one. */}}

{{/* Kubernetes ends all surplus pods at once, and the others can remove their members only with a quorum. */}}
{{- define "netcd.check.shrinking" }}
{{- $root := first . }}
{{- $name := include "netcd.name" $root }}
{{- $count := int $root.Values.members }}
{{- $before := dig "spec" "replicas" 0 (last .) | int }}
{{- $leaving := list }}
{{- $unready := list }}
{{- $hasPods := false }}
{{- range $number := until (ternary $before 0 (gt $before $count)) }}
{{- $pod := lookup "v1" "Pod" $root.Release.Namespace (printf "%s-%d" $name $number) }}
{{- $hasPods = or $hasPods (not (empty $pod)) }}
{{- $isReady := false }}
{{- range dig "status" "conditions" list $pod }}
{{- $isReady = or $isReady (and (eq .type "Ready") (eq .status "True")) }}
{{- end }}
{{- /* The start script ends with 75 in a pod that has left. A pod that is merely down may still have a vote. */}}
{{- $hasLeft := false }}
{{- range dig "status" "containerStatuses" list $pod }}
{{- $hasLeft = or $hasLeft (eq 75 (dig "state" "terminated" "exitCode" (dig "lastState" "terminated" "exitCode" 0 .) . | int)) }}
{{- end }}
{{- if and (lt $number $count) (not $isReady) }}
{{- $unready = append $unready (printf "%s-%d" $name $number) }}
{{- else if and (ge $number $count) (or $isReady (not $hasLeft)) }}
{{- $leaving = append $leaving (printf "%s-%d" $name $number) }}
{{- end }}
{{- end }}
{{- if and $hasPods $unready }}
{{- fail (printf "%s is not ready: members can go from %d to %d only while the remaining pods are" (first $unready) $before $count) }}
{{- end }}
{{- if ge (len $leaving) $count }}
{{- $command := printf "kubectl -n %s exec POD -- sh /etc/netcd/start/start.sh leave" $root.Release.Namespace }}
{{- fail (printf "going from %d members to %d would lose the quorum: take smaller steps, or first run '%s' for %s. If they never joined, set checks.shrinking=false" $before $count $command (join ", " $leaving)) }}
{{- end }}
{{- end }}

{{/* A member that receives the leader's database holds two of them, beside its log. */}}
{{- define "netcd.check.quota" }}
{{- $root := first . }}
{{- $quota := include "netcd.quota" (prepend ($root.Values.extraArgs | default list) (printf "--quota-backend-bytes=%d" (int64 $root.Values.quotaBytes))) | int64 }}
{{- $container := dig "spec" "template" "spec" "containers" (list dict) (last .) | first }}
{{- $before := ternary (include "netcd.quota" ($container.command | default list) | int64) 0 (hasKey $container "command") }}
{{- /* A volume may have been enlarged by hand. */}}
{{- $claim := lookup "v1" "PersistentVolumeClaim" $root.Release.Namespace (printf "data-%s-0" (include "netcd.name" $root)) }}
{{- $size := dig "spec" "resources" "requests" "storage" $root.Values.storage.size $claim | toString }}
{{- $units := dict "" 1 "k" 1e3 "M" 1e6 "G" 1e9 "T" 1e12 "Ki" 1024 "Mi" 1048576 "Gi" 1073741824 "Ti" 1099511627776 "m" 1e-3 }}
{{- $bytes := mulf (regexFind "^[0-9.]+" $size) (get $units (regexReplaceAll "^[0-9.]+" $size "") | default 1e15) | int64 }}
{{- $largest := div (sub $bytes 536870912) 2 }}
{{- /* An installed release may keep its quota. */}}
{{- if and (gt $quota $largest) (gt $quota $before) }}
{{- fail (printf "a quota of %d bytes does not fit a volume of %s, which must hold twice the quota and 512Mi: give a new release a larger storage.size, lower quotaBytes to %d, or set checks.quota=false" $quota $size (max $largest 0)) }}
{{- end }}
{{- end }}

{{/* The quota that a list of flags sets; negative for none. */}}
{{- define "netcd.quota" -}}
{{- regexFindAll "--quota-backend-bytes[= ]-?[0-9]+" (join " " .) -1 | last | default "" | regexFind "-?[0-9]+$" | int64 | default 2147483648 -}}
{{- end }}

{{- define "netcd.check.settings" }}
{{- if .Values.keyLimits }}
{{- $isGiven := regexMatch "(?m)^--?key-limits(=|$)" (join "\n" .Values.extraArgs) }}
{{- range .Values.extraEnv }}{{ $isGiven = or $isGiven (eq .name "ETCD_KEY_LIMITS") }}{{ end }}
{{- if $isGiven }}{{ fail "keyLimits cannot be used beside --key-limits or ETCD_KEY_LIMITS" }}{{ end }}
{{- end }}
{{- $managed := "name|data-dir|wal-dir|config-file|force-new-cluster|initial-cluster(-state)?" }}
{{- range .Values.extraArgs }}
{{- if regexMatch (printf "^--(%s)(=|$)" $managed) . }}
{{- fail (printf "extraArgs cannot have %s, because the chart manages the members and their data" .) }}
{{- end }}
{{- end }}
{{- /* etcd refuses a variable beside its flag. */}}
{{- $flags := "(initial-)?advertise-.*|listen-(client|peer|metrics)-urls|(peer-)?(client-cert-auth|trusted-ca-file|cert-file|key-file)" }}
{{- $flags = print $flags "|peer-cert-allowed-cn|peer-skip-client-san-verification|quota-backend-bytes|auto-compaction-retention" }}
{{- range .Values.extraEnv }}
{{- if regexMatch (printf "^(etcd-(%s|%s)|domain)$" $managed $flags) (.name | lower | replace "_" "-") }}
{{- fail (printf "extraEnv cannot have %s, because the chart sets it" .name) }}
{{- end }}
{{- end }}
{{- range $key := list "app.kubernetes.io/name" "app.kubernetes.io/instance" }}
{{- if or (hasKey ($.Values.commonLabels | default dict) $key) (hasKey ($.Values.podLabels | default dict) $key) }}
{{- fail (printf "commonLabels and podLabels cannot have %s, because the chart selects its pods by it" $key) }}
{{- end }}
{{- end }}
{{- end }}
