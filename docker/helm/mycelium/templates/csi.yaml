{{- /* A release that is upgraded with --reuse-values may lack each of these values. */}}
{{- $csi := .Values.csi | default dict }}
{{- if $csi.enabled }}
{{- $name := include "mycelium.name" . }}
{{- $resources := $csi.resources | default .Values.resources }}
{{- if not (dig "limits" "memory" "" $resources) }}
{{- fail "csi.resources.limits.memory is missing, and the heap is sized by it; set it to 2Gi or more" }}
{{- end }}
{{- if eq .Values.storage.className "mycelium" }}
{{- fail "storage.className is 'mycelium', whose volumes need the running fleet; choose another class for the members" }}
{{- end }}
{{- /* The service and the disruption budget of the other members must not select these. */}}
{{- $selector := dict "app.kubernetes.io/name" "mycelium-csi" "app.kubernetes.io/instance" .Release.Name }}
{{- $labels := merge (dict) $selector (include "mycelium.labels" . | fromYaml) }}
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: {{ $name }}-csi
  labels: {{ toJson $labels }}
spec:
  # A restart breaks the machine's mounts of replicated volumes, so the operator drains it first.
  updateStrategy: {type: OnDelete}
  selector:
    matchLabels: {{ toJson $selector }}
  template:
    metadata:
      labels: {{ toJson $labels }}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 45
      priorityClassName: system-node-critical
      imagePullSecrets: {{ toJson .Values.image.pullSecrets }}
      # A member needs an address that outlasts its pod.
      hostNetwork: true
      dnsPolicy: ClusterFirstWithHostNet
      nodeSelector: {mycelium.io/csi: "true"}
      tolerations: [{operator: Exists}]
      containers:
        - name: node
          image: "{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          securityContext: {privileged: true, runAsUser: 0, runAsGroup: 0}
          env:
            - name: MACHINE
              valueFrom: {fieldRef: {fieldPath: spec.nodeName}}
            - name: MYCELIUM_NAME
              value: csi-$(MACHINE)
            - name: MYCELIUM_ADVERTISE
              valueFrom: {fieldRef: {fieldPath: status.hostIP}}
            - name: MYCELIUM_JOIN
              value: {{ include "mycelium.urls" . }}
            - name: MYCELIUM_SETTINGS
              value: /etc/mycelium/mycelium.conf
            - name: MYCELIUM_PROGRAMS_SANDBOX
              value: {{ .Values.sandbox | default "required" }}
            {{- include "mycelium.password" . | nindent 12 }}
            {{- with .Values.extraEnv }}{{ toYaml . | nindent 12 }}{{ end }}
          ports:
            - {name: api, containerPort: 7480}
            - {name: cluster, containerPort: 7481}
            - {name: data, containerPort: 7482}
          readinessProbe: {{- include "mycelium.probe" "ready" | nindent 12 }}
            periodSeconds: 5
          resources: {{- toYaml $resources | nindent 12 }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/mycelium}
            - {name: shared, mountPath: /var/lib/mycelium-shared, readOnly: true}
            - {name: settings, mountPath: /etc/mycelium, readOnly: true}
            - {name: kubelet, mountPath: /var/lib/kubelet, mountPropagation: Bidirectional}
            - {name: devices, mountPath: /dev}
            {{- with .Values.extraVolumeMounts }}{{ toYaml . | nindent 12 }}{{ end }}
      volumes:
        # The copies of volumes must stay on the machine that has them mounted.
        - name: data
          hostPath: {path: /var/lib/mycelium-csi/{{ .Release.Namespace }}/{{ $name }}, type: DirectoryOrCreate}
        - name: shared
          secret:
            secretName: {{ $name }}-shared
            defaultMode: 0400
            items: [{key: join-token, path: join-token}]
            optional: true
        - name: settings
          configMap:
            name: {{ $name }}
        - name: kubelet
          hostPath: {path: /var/lib/kubelet, type: Directory}
        - name: devices
          hostPath: {path: /dev, type: Directory}
        {{- with .Values.extraVolumes }}{{ toYaml . | nindent 8 }}{{ end }}
{{- end }}
