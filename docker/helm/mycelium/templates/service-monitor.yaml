{{- if .Values.serviceMonitor.enabled }}
{{- $name := include "mycelium.name" . }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ $name }}
  labels: {{- include "mycelium.labels" . | nindent 4 }}
    {{- with .Values.serviceMonitor.labels }}{{ toYaml . | nindent 4 }}{{ end }}
spec:
  selector:
    matchLabels: {{- include "mycelium.selector" . | nindent 6 }}
  endpoints:
    - port: api
      scheme: https
      path: /metrics
      interval: {{ .Values.serviceMonitor.interval }}
      authorization:
        credentials: {name: {{ $name }}-shared, key: metrics-token}
      tlsConfig:
        ca:
          secret: {name: {{ $name }}-shared, key: ca.crt}
      # A node's certificate has the pod's DNS name, not its IP address.
      relabelings:
        - action: replace
          sourceLabels: [__meta_kubernetes_pod_name]
          targetLabel: __address__
          replacement: ${1}.{{ include "mycelium.domain" . }}:7480
{{- end }}
