{{/* The domain of the masters, and of the pod that scales the cluster. */}}
{{- define "nameraft.domain" -}}
{{ .Release.Name }}.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{/* The hosts of the masters, separated by commas. */}}
{{- define "nameraft.masters" -}}
{{- range until (int .Values.masters.replicas) -}}
{{ if . }},{{ end }}{{ $.Release.Name }}-master-{{ . }}.{{ include "nameraft.domain" $ }}
{{- end -}}
{{- end }}

{{/* Takes the root context and the component. */}}
{{- define "nameraft.labels" -}}
app.kubernetes.io/name: nameraft
app.kubernetes.io/instance: {{ (first .).Release.Name }}
app.kubernetes.io/component: {{ last . }}
{{- end }}

{{- define "nameraft.pod" -}}
serviceAccountName: {{ .Values.serviceAccountName }}
automountServiceAccountToken: false
enableServiceLinks: false
imagePullSecrets: {{ toJson .Values.imagePullSecrets }}
securityContext:
  runAsNonRoot: true
  runAsUser: 8101
  runAsGroup: 8101
  fsGroup: 8101
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
volumes:
  - {name: config, configMap: {name: {{ .Release.Name }}}}
  - {name: tmp, emptyDir: {}}
  {{- with .Values.secrets.files }}
  - {name: secrets, secret: {secretName: {{ . }}, defaultMode: 0440}}
  {{- end }}
{{- end }}

{{/* Ends with the mounts, so that a server can add its disk. */}}
{{- define "nameraft.container" -}}
name: nameraft
terminationMessagePolicy: FallbackToLogsOnError
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
env:
  - {name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
  - {name: POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
  - {name: NAMERAFT_CONF, value: /etc/jfs/cluster.cfg}
{{- with .Values.secrets.env }}
envFrom:
  - secretRef: {name: {{ . }}}
{{- end }}
volumeMounts:
  - {name: config, mountPath: /etc/jfs}
  - {name: tmp, mountPath: /tmp}
  {{- if .Values.secrets.files }}
  - {name: secrets, mountPath: /etc/jfs-secrets}
  {{- end }}
{{- end }}
