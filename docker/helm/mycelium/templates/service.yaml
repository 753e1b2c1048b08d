# Gives each pod its DNS name. Nodes must find each other before they are ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "mycelium.name" . }}
  labels: {{- include "mycelium.labels" . | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "mycelium.selector" . | nindent 4 }}
  ports:
    - {name: api, port: 7480}
    - {name: cluster, port: 7481}
    - {name: data, port: 7482}
