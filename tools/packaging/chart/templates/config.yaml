{{- $config := deepCopy .Values.config }}
{{- $_ := required "set store.uri in config" (get $config "store.uri") }}
{{- if lt (int .Values.masters.replicas) 1 }}{{ fail "masters.replicas must be at least 1" }}{{ end }}
{{- $_ = required "set image" .Values.image }}
{{- if not (regexMatch "^[a-z][a-z0-9-]{0,41}$" .Release.Name) }}
  {{- fail "the release's name must begin with a letter, and have no dot and at most 42 characters" }}
{{- end }}
{{- $masters := include "nameraft.masters" . }}
{{- range $key, $value := dict "name" .Release.Name "masters" $masters "dir" "/var/lib/jfs" }}
  {{- if hasKey $config $key }}{{ fail (printf "remove %s from config: the chart sets it" $key) }}{{ end }}
  {{- $_ = set $config $key $value }}
{{- end }}
{{- $admins := get $config "namespace.superuser.hosts" | default "local,masters" }}
{{- $_ = set $config "namespace.superuser.hosts" (printf "%s,admin.%s" $admins (include "nameraft.domain" .)) }}
{{- $lines := list }}
{{- range $key, $value := $config }}
  {{- if has (kindOf $value) (list "map" "slice" "invalid") }}{{ fail (printf "write %s in config as one string" $key) }}{{ end }}
  {{- /* Go would print a large number with an exponent. */}}
  {{- $lines = append $lines (printf "%s=%s" $key (kindIs "string" $value | ternary $value (toJson $value))) }}
{{- end }}
{{- $bootstrap := get (dict "auto" .Release.IsInstall "true" true "false" false) (toString .Values.masters.bootstrap) }}
{{- if not (kindIs "bool" $bootstrap) }}{{ fail "masters.bootstrap must be auto, true or false" }}{{ end }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}
data:
  cluster.cfg: |
    {{- join "\n" $lines | nindent 4 }}
  {{- /* A file for each master, because a running one finds `join` only there. */}}
  {{- range splitList "," $masters }}
  {{ splitList "." . | first }}.cfg: |
    {{- join "\n" $lines | nindent 4 }}
    namespace.backend.raft.hostname={{ . }}
    {{- if not $bootstrap }}
    namespace.backend.raft.join={{ . }}:8103
    {{- end }}
  {{- end }}
