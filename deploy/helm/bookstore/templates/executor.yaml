{{- $id := list . "executor" }}
{{- $pod := dict "root" . "component" "executor" "secret" "executor" "data" "/var/lib/bookstore" -}}
apiVersion: apps/v1
kind: StatefulSet
metadata: {{- include "bookstore.metadata" $id | nindent 2 }}
spec:
  replicas: {{ .Values.stopped | ternary 0 .Values.executor.replicas }}
  ordinals: {start: 1}
  # A member is ready only with a quorum, so the members cannot start one after another.
  podManagementPolicy: Parallel
  minReadySeconds: 5
  serviceName: {{ .Release.Name }}-executor
  selector:
    matchLabels: {{- include "bookstore.selector" $id | nindent 6 }}
  template: {{- include "bookstore.pod" $pod | nindent 4 }}
  {{- include "bookstore.storage" $id | nindent 2 }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {{- include "bookstore.metadata" $id | nindent 2 }}
spec:
  # maxUnavailable would ignore voters whose pods `kubectl scale` has deleted.
  minAvailable: {{ sub .Values.executor.replicas 1 }}
  selector:
    matchLabels: {{- include "bookstore.selector" $id | nindent 6 }}
{{- range $member := list 1 2 3 4 5 }}
{{- $used := le $member (int $.Values.executor.replicas) }}
---
# A member keeps this address when its pod is replaced or removed, so the DNS cache does not delay its return. An
# unused Service selects no pod, so one that `kubectl scale` has added cannot become a voter.
apiVersion: v1
kind: Service
metadata: {{- include "bookstore.metadata" (append $id (print "executor-" $member)) | nindent 2 }}
spec:
  publishNotReadyAddresses: true
  ports: [{name: grpc, port: 7201}]
  selector:
    {{- include "bookstore.selector" $id | nindent 4 }}
    statefulset.kubernetes.io/pod-name: {{ $.Release.Name }}-executor-{{ $used | ternary $member "unused" }}
{{- end }}
