{{- /*
Servers leave the cluster before their pods go, so shrinking is a hook. Growing is not:
`helm upgrade --wait` would wait for the new masters before it ran the hook that adds them.
*/}}
{{- range eq (toString .Values.masters.bootstrap) "true" | ternary (list) (list "shrink" "grow") }}
---
apiVersion: batch/v1
kind: Job
metadata:
  {{- if eq . "shrink" }}
  name: {{ $.Release.Name }}-shrink
  annotations:
    helm.sh/hook: pre-upgrade,pre-rollback
    helm.sh/hook-delete-policy: before-hook-creation
  {{- else }}
  name: {{ $.Release.Name }}-grow-{{ list $.Values $.Chart.Version | toJson | sha256sum | trunc 8 }}
  {{- end }}
spec:
  {{- if eq . "shrink" }}
  # It must not go on after Helm has given up.
  activeDeadlineSeconds: 280
  {{- end }}
  template:
    metadata:
      labels: {{- include "nameraft.labels" (list $ "admin") | nindent 8 }}
    spec:
      {{- include "nameraft.pod" $ | nindent 6 }}
      # The masters accept superusers from this name.
      hostname: admin
      subdomain: {{ $.Release.Name }}
      restartPolicy: OnFailure
      containers:
        - {{ include "nameraft.container" $ | indent 10 | trim }}
          image: {{ quote $.Values.image }}
          resources:
            limits: {memory: 256Mi}
          command:
            - bash
            - -c
            - {{ $.Files.Get "scale.sh" | toJson }}
            - scale.sh
            - {{ . }}
            - {{ $.Release.Name }}
            - {{ include "nameraft.masters" $ | quote }}
            - {{ quote $.Values.data.replicas }}
{{- end }}
