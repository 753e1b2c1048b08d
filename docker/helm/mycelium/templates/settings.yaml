apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "mycelium.name" . }}
  labels: {{- include "mycelium.labels" . | nindent 4 }}
data:
  mycelium.conf: {{ .Values.settings | toJson }}
