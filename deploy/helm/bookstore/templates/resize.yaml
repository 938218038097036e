{{- /* These Jobs make the Raft membership follow executor.replicas (docs/adr/0133). */}}
{{- $command := list "bookstore" "cluster" "resize" (toString .Values.executor.replicas) }}
{{- $common := dict "root" . "component" "resize" "secret" "operator" }}
{{- $prepare := merge (dict "command" (concat $command (list "--prepare" "--wait" "1m"))) $common -}}
# Removes members before their pods are deleted. If it fails, Helm changes no other object.
apiVersion: batch/v1
kind: Job
metadata: {{- include "bookstore.metadata" (list . "resize" "prepare-resize") | nindent 2 }}
  annotations:
    helm.sh/hook: pre-upgrade,pre-rollback
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  backoffLimit: 0
  # A pod that cannot start must not remove members long after Helm has given up.
  activeDeadlineSeconds: 300
  template: {{- include "bookstore.pod" $prepare | nindent 4 }}
{{- if not .Values.stopped }}
{{- $pod := include "bookstore.pod" (merge (dict "command" (concat $command (list "--wait" "10m"))) $common) }}
---
# Adds members that return with an old volume. They are not ready before, so with --wait a later hook would never run.
apiVersion: batch/v1
kind: Job
metadata: {{- include "bookstore.jobMetadata" (list . "resize" $pod) | nindent 2 }}
spec:
  backoffLimit: 3
  template: {{- $pod | nindent 4 }}
{{- end }}
