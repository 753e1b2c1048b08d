{{/* The name of the StatefulSet and its headless service, and the prefix of all other names. */}}
{{- define "mycelium.name" -}}
{{- .Release.Name -}}
{{- end }}

{{/* What follows a pod's name in its DNS name. */}}
{{- define "mycelium.domain" -}}
{{ include "mycelium.name" . }}.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{- define "mycelium.selector" -}}
app.kubernetes.io/name: mycelium
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{- define "mycelium.labels" -}}
{{ include "mycelium.selector" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
{{- end }}

{{/* The members through which other pods join. */}}
{{- define "mycelium.urls" -}}
{{- $name := include "mycelium.name" . }}
{{- $domain := include "mycelium.domain" . -}}
https://{{ $name }}-0.{{ $domain }}:7480 https://{{ $name }}-1.{{ $domain }}:7480
{{- end }}

{{/* What the pods of members and of workers have in common. */}}
{{- define "mycelium.pod" -}}
# They would be variables that begin with MYCELIUM_.
enableServiceLinks: false
terminationGracePeriodSeconds: 45
securityContext:
  runAsNonRoot: true
  runAsUser: 7480
  runAsGroup: 7480
  fsGroup: 7480
  # Otherwise each start would make the private keys readable by the group.
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile:
    type: RuntimeDefault
imagePullSecrets: {{ toJson .Values.image.pullSecrets }}
{{- if .Values.storage.chown }}
initContainers:
  - name: chown
    image: "{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"
    imagePullPolicy: {{ .Values.image.pullPolicy }}
    command: [chown, "7480:7480", /var/lib/mycelium]
    workingDir: /
    securityContext:
      runAsNonRoot: false
      runAsUser: 0
      readOnlyRootFilesystem: true
      allowPrivilegeEscalation: false
      capabilities: {drop: [ALL], add: [CHOWN]}
    volumeMounts:
      - {name: data, mountPath: /var/lib/mycelium}
{{- end }}
{{- end }}

{{- define "mycelium.container" -}}
image: "{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"
imagePullPolicy: {{ .Values.image.pullPolicy }}
securityContext:
  readOnlyRootFilesystem: true
  allowPrivilegeEscalation: false
  capabilities:
    drop: [ALL]
{{- end }}

{{- define "mycelium.password" -}}
{{- if or .Values.journal.password .Values.journal.existingSecret -}}
- name: {{ hasPrefix "postgres" .Values.journal.address | ternary "PGPASSWORD" "MYCELIUM_CASSANDRA_PASSWORD" }}
  valueFrom:
    secretKeyRef:
      name: {{ .Values.journal.existingSecret | default (printf "%s-journal" (include "mycelium.name" .)) }}
      key: password
{{- end }}
{{- end }}

{{- define "mycelium.claims" -}}
- apiVersion: v1
  kind: PersistentVolumeClaim
  metadata:
    name: data
  spec:
    accessModes: [ReadWriteOnce]
    {{- with .Values.storage.className }}
    storageClassName: {{ . | quote }}
    {{- end }}
    resources:
      requests:
        storage: {{ .Values.storage.size }}
{{- end }}

{{/* The kubelet asks the pod's IP address, which is not among the host names that a node allows. */}}
{{- define "mycelium.probe" -}}
httpGet:
  scheme: HTTPS
  port: api
  path: /health/{{ . }}
  httpHeaders:
    - name: Host
      value: localhost
timeoutSeconds: 5
{{- end }}

{{/* Refuses values that Kubernetes would accept and a node would not. */}}
{{- define "mycelium.check" -}}
{{- if or (contains "password=" .Values.journal.address) (not (regexMatch "^(cassandra://([^:@/]+@)?[^@/]+/\\w+|postgres(ql)?://[^:@/]+@[^@/]+/[^@]+)$" .Values.journal.address)) }}
{{- fail "journal.address must be cassandra://[USER@]HOST[:PORT]/KEYSPACE or postgresql://USER@HOST[:PORT]/DATABASE; put a password into journal.password or journal.existingSecret" }}
{{- end }}
{{- if and .Values.journal.password .Values.journal.existingSecret }}
{{- fail "set journal.password or journal.existingSecret, not both" }}
{{- end }}
{{- if not (dig "limits" "memory" "" .Values.resources) }}
{{- fail "resources.limits.memory is missing, and the heap is sized by it; set it to 1Gi or more" }}
{{- end }}
{{- $longest := printf "%s-999.%s" (include "mycelium.name" .) (include "mycelium.domain" .) }}
{{- if gt (len $longest) 112 }}
{{- fail (printf "DNS names such as %s have %d characters, and the limit is 112; choose a shorter release name" $longest (len $longest)) }}
{{- end }}
{{- end }}
