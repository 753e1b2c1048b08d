apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "mycelium.name" . }}
  labels: {{- include "mycelium.labels" . | nindent 4 }}
spec:
  # Any two pods may be two of the three sclerotia.
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "mycelium.selector" . | nindent 6 }}
