{{- include "mycelium.check" . }}
{{- $name := include "mycelium.name" . }}
{{- $domain := include "mycelium.domain" . }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {{- include "mycelium.labels" . | nindent 4 }}
spec:
  serviceName: {{ $name }}
  replicas: {{ .Values.replicas }}
  # After all pods have stopped, the first may not become ready without the others.
  podManagementPolicy: Parallel
  # In a rolling update, shards move to the new pod before the next one stops.
  minReadySeconds: 15
  selector:
    matchLabels: {{- include "mycelium.selector" . | nindent 6 }}
  template:
    metadata:
      labels: {{- include "mycelium.labels" . | nindent 8 }}
      annotations:
        checksum/settings: {{ .Values.settings | sha256sum | quote }}
        {{- with .Values.podAnnotations }}{{ toYaml . | nindent 8 }}{{ end }}
    spec:
      serviceAccountName: {{ $name }}
      {{- include "mycelium.pod" . | nindent 6 }}
      nodeSelector: {{ toJson .Values.nodeSelector }}
      tolerations: {{ toJson .Values.tolerations }}
      affinity:
        {{- if .Values.affinity }}{{ toYaml .Values.affinity | nindent 8 }}{{ else }}
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {{- include "mycelium.selector" . | nindent 20 }}
        {{- end }}
      containers:
        - name: node
          {{- include "mycelium.container" . | nindent 10 }}
          env:
            - name: MYCELIUM_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: MYCELIUM_ADVERTISE
              value: $(MYCELIUM_NAME).{{ $domain }}
            - name: MYCELIUM_FOUNDER
              value: {{ $name }}-0
            - name: MYCELIUM_SECOND_AUTHORITY
              value: {{ $name }}-1
            - name: MYCELIUM_JOIN
              value: {{ include "mycelium.urls" . }}
            - name: MYCELIUM_JOURNAL
              value: {{ .Values.journal.address | quote }}
            - name: MYCELIUM_SHARED_SECRET
              value: {{ $name }}-shared
            - name: MYCELIUM_SETTINGS
              value: /etc/mycelium/mycelium.conf
            - name: MYCELIUM_PROGRAMS_SANDBOX
              value: {{ .Values.sandbox | default "required" }}
            {{- if .Values.serviceMonitor.enabled }}
            - name: MYCELIUM_SHARE_METRICS
              value: "yes"
            {{- end }}
            {{- include "mycelium.password" . | nindent 12 }}
            {{- with .Values.extraEnv }}{{ toYaml . | nindent 12 }}{{ end }}
          ports:
            - {name: api, containerPort: 7480}
            - {name: cluster, containerPort: 7481}
            - {name: data, containerPort: 7482}
          # A new pod waits for the database, or for the join token.
          startupProbe: {{- include "mycelium.probe" "live" | nindent 12 }}
            periodSeconds: 5
            failureThreshold: 120
          readinessProbe: {{- include "mycelium.probe" "ready" | nindent 12 }}
            periodSeconds: 5
          # The warden restarts a node that exits. This probe is for one that hangs.
          livenessProbe: {{- include "mycelium.probe" "live" | nindent 12 }}
            periodSeconds: 15
            failureThreshold: 12
          resources: {{- toYaml .Values.resources | nindent 12 }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/mycelium}
            - {name: shared, mountPath: /var/lib/mycelium-shared, readOnly: true}
            - {name: settings, mountPath: /etc/mycelium, readOnly: true}
            - {name: tmp, mountPath: /tmp}
            {{- with .Values.extraVolumeMounts }}{{ toYaml . | nindent 12 }}{{ end }}
      volumes:
        - name: shared
          secret:
            secretName: {{ $name }}-shared
            defaultMode: 0440
        - name: settings
          configMap:
            name: {{ $name }}
        - name: tmp
          emptyDir: {}
        {{- with .Values.extraVolumes }}{{ toYaml . | nindent 8 }}{{ end }}
  volumeClaimTemplates: {{- include "mycelium.claims" . | nindent 4 }}
