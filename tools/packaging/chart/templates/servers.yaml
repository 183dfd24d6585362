apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}
spec:
  clusterIP: None
  # Masters become ready only after they have found each other.
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: nameraft
    app.kubernetes.io/instance: {{ .Release.Name }}
  ports:
    - {name: http, port: 80, targetPort: http}
    - {name: rpc, port: 8101}
{{- $scheme := hasKey .Values.config "http.certificate-file" | ternary "HTTPS" "HTTP" }}
{{- range $kind, $values := dict "master" .Values.masters "data" .Values.data }}
{{- $master := eq $kind "master" }}
{{- $labels := include "nameraft.labels" (list $ $kind) | fromYaml | toJson }}
{{- $port := ternary 8104 6104 $master }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $.Release.Name }}-{{ $kind }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{ $labels }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $.Release.Name }}-{{ $kind }}
spec:
  serviceName: {{ $.Release.Name }}
  replicas: {{ $values.replicas }}
  # The first start needs all masters. Updates still take one pod at a time.
  podManagementPolicy: Parallel
  minReadySeconds: 10
  selector:
    matchLabels: {{ $labels }}
  volumeClaimTemplates:
    - metadata: {name: disk}
      spec:
        accessModes: [ReadWriteOnce]
        resources: {requests: {storage: {{ $values.storage }}}}
        {{- with $values.storageClass }}
        storageClassName: {{ . }}
        {{- end }}
  template:
    metadata:
      labels: {{ $labels }}
      annotations:
        checksum/config: {{ toJson $.Values.config | sha256sum }}
        prometheus.io/scrape: "true"
        prometheus.io/port: {{ quote $port }}
        prometheus.io/scheme: {{ lower $scheme }}
    spec:
      {{- include "nameraft.pod" $ | nindent 6 }}
      # On SIGTERM a leader transfers leadership, and a data server drains.
      terminationGracePeriodSeconds: 60
      {{- $pod := deepCopy $values.pod }}
      {{- if $.Values.antiAffinity }}
        {{- $term := dict "topologyKey" "kubernetes.io/hostname" "labelSelector" (dict "matchLabels" (fromJson $labels)) }}
        {{- $pod = merge $pod (dict "affinity" (dict "podAntiAffinity" (dict "requiredDuringSchedulingIgnoredDuringExecution" (list $term)))) }}
      {{- end }}
      {{- with $pod }}{{ toYaml . | nindent 6 }}{{ end }}
      containers:
        - {{ include "nameraft.container" $ | indent 10 | trim }}
            - {name: disk, mountPath: /var/lib/jfs}
          image: {{ $values.image | default $.Values.image | quote }}
          resources: {{ toJson $values.resources }}
          ports:
            - {name: http, containerPort: {{ $port }}}
          {{- if $values.stopped }}
          command: [bash, -c, "sleep infinity & trap 'kill $!' TERM; wait"]
          {{- else }}
          readinessProbe:
            httpGet: {path: /health, port: http, scheme: {{ $scheme }}}
            periodSeconds: 2
            timeoutSeconds: 5
          {{- /* Images up to 0.4.0 have the servers only under these names. */}}
          {{- if $master }}
          command: [namespaced, "--conf=/etc/jfs/$(POD).cfg"]
          # A new master opens its HTTP port only when it has been added.
          startupProbe:
            tcpSocket: {port: http}
            periodSeconds: 2
            failureThreshold: 43200
          {{- else }}
          command:
            - storaged
            - --storage.advertised-address=$(POD_IP)
            - --storage.advertised-hostname=$(POD).{{ include "nameraft.domain" $ }}
          {{- end }}
          livenessProbe:
            {{- if $master }}
            httpGet: {path: /livez, port: http, scheme: {{ $scheme }}}
            {{- else }}
            tcpSocket: {port: http}
            {{- end }}
            timeoutSeconds: 10
            failureThreshold: 12
          {{- end }}
{{- end }}
