# The founder writes the join tokens, worker-token, ca.crt and metrics-token into it.
apiVersion: v1
kind: Secret
metadata:
  name: {{ include "mycelium.name" . }}-shared
  labels: {{- include "mycelium.labels" . | nindent 4 }}
{{- with .Values.journal.password }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ include "mycelium.name" $ }}-journal
  labels: {{- include "mycelium.labels" $ | nindent 4 }}
data:
  password: {{ b64enc . | quote }}
{{- end }}
