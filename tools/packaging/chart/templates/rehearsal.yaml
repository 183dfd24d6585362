{{- if .Values.rehearsal.schedule }}
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ .Release.Name }}-rehearsal
spec:
  schedule: {{ quote .Values.rehearsal.schedule }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 1
      template:
        metadata:
          labels: {{- include "nameraft.labels" (list . "rehearsal") | nindent 12 }}
        spec:
          {{- include "nameraft.pod" . | nindent 10 }}
          restartPolicy: Never
          containers:
            - {{ include "nameraft.container" . | indent 14 | trim }}
              image: {{ quote .Values.image }}
              resources: {{ toJson .Values.rehearsal.resources }}
              command: [nameraft, recover, --from=mirror, --dry-run]
{{- end }}
