{{- /* A release that is upgraded with --reuse-values may lack each of these values. */}}
{{- $workers := .Values.workers | default dict }}
{{- if $workers.replicas }}
{{- $name := include "mycelium.name" . }}
{{- $resources := $workers.resources | default .Values.resources }}
{{- $settings := $workers.settings | default "" }}
{{- if not (dig "limits" "memory" "" $resources) }}
{{- fail "workers.resources.limits.memory is missing, and the heap is sized by it; set it to 512Mi or more" }}
{{- end }}
{{- /* The service and the disruption budget of the members must not select workers. */}}
{{- $selector := dict "app.kubernetes.io/name" "mycelium-worker" "app.kubernetes.io/instance" .Release.Name }}
{{- $labels := merge (dict) $selector (include "mycelium.labels" . | fromYaml) }}
# It has no rights; that of the members may write the shared Secret.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}-worker
  labels: {{ toJson $labels }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-worker
  labels: {{ toJson $labels }}
data:
  mycelium.conf: {{ toJson $settings }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}-worker
  labels: {{ toJson $labels }}
spec:
  # There is no such service, since nothing connects to a worker.
  serviceName: {{ $name }}-worker
  replicas: {{ $workers.replicas }}
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{ toJson $selector }}
  template:
    metadata:
      labels: {{ toJson $labels }}
      annotations:
        checksum/settings: {{ sha256sum $settings | quote }}
        {{- with $workers.podAnnotations }}{{ toYaml . | nindent 8 }}{{ end }}
    spec:
      serviceAccountName: {{ $name }}-worker
      automountServiceAccountToken: false
      {{- include "mycelium.pod" . | nindent 6 }}
      nodeSelector: {{ $workers.nodeSelector | default dict | toJson }}
      tolerations: {{ $workers.tolerations | default list | toJson }}
      affinity: {{ $workers.affinity | default dict | toJson }}
      containers:
        - name: node
          {{- include "mycelium.container" . | nindent 10 }}
          env:
            - name: MYCELIUM_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: MYCELIUM_WORKER
              value: "yes"
            - name: MYCELIUM_JOIN
              value: {{ include "mycelium.urls" . }}
            - name: MYCELIUM_SETTINGS
              value: /etc/mycelium/mycelium.conf
            - name: MYCELIUM_PROGRAMS_SANDBOX
              value: {{ $workers.sandbox | default "required" }}
            {{- with $workers.extraEnv }}{{ toYaml . | nindent 12 }}{{ end }}
          # No liveness probe: the warden restarts a node that hangs beyond its lease.
          readinessProbe:
            exec:
              command: [mycelium, status]
            periodSeconds: 30
            timeoutSeconds: 20
          resources: {{- toYaml $resources | nindent 12 }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/mycelium}
            - {name: shared, mountPath: /var/lib/mycelium-shared, readOnly: true}
            - {name: settings, mountPath: /etc/mycelium, readOnly: true}
            - {name: tmp, mountPath: /tmp}
            {{- with $workers.extraVolumeMounts }}{{ toYaml . | nindent 12 }}{{ end }}
      volumes:
        - name: shared
          secret:
            secretName: {{ $name }}-shared
            defaultMode: 0440
            # The other tokens admit members. This one is missing until the founder is ready.
            items: [{key: worker-token, path: worker-token}]
            optional: true
        - name: settings
          configMap:
            name: {{ $name }}-worker
        - name: tmp
          emptyDir: {}
        {{- with $workers.extraVolumes }}{{ toYaml . | nindent 8 }}{{ end }}
  volumeClaimTemplates: {{- include "mycelium.claims" . | nindent 4 }}
{{- end }}
