{{/* Unless stated otherwise, a template takes a list of the root context and a component's name. */}}

{{/*
The services. `callers` follows the methods' policies in proto/, and `job` is the Prometheus job that data/alerts.yml
expects. The metrics port is the port + 1000.
*/}}
{{- define "bookstore.services" -}}
orchestrator: {program: orchestrator, port: 8080, job: shop}
verification: {program: transaction_verification, port: 7101, job: checks, callers: [orchestrator]}
fraud: {program: fraud_detection, port: 7102, job: checks, callers: [orchestrator]}
suggestions: {program: suggestions, port: 7103, job: checks, callers: [orchestrator, operator]}
inventory: {program: inventory, port: 7104, job: execution, callers: [executor]}
payment: {program: payment, port: 7105, job: execution, callers: [orchestrator, executor, operator]}
executor: {program: order_executor, port: 7201, job: execution, callers: [orchestrator, executor, operator, resize]}
{{- end }}

{{- define "bookstore.selector" -}}
app.kubernetes.io/name: bookstore
app.kubernetes.io/instance: {{ (first .).Release.Name | quote }}
app.kubernetes.io/component: {{ last . }}
{{- end }}

{{/* A third list element replaces the component in the object's name. */}}
{{- define "bookstore.metadata" -}}
{{- $root := first . -}}
name: {{ $root.Release.Name }}-{{ last . }}
namespace: {{ $root.Release.Namespace | quote }}
labels:
  {{- include "bookstore.selector" (slice . 0 2) | nindent 2 }}
  app.kubernetes.io/version: {{ $root.Chart.AppVersion | quote }}
  app.kubernetes.io/managed-by: {{ $root.Release.Service }}
{{- end }}

{{/*
The metadata of a Job that runs once per revision. A third list element is its pod. A Job is immutable, and the hash
covers tools that use `helm template`, where the revision is always 1.
*/}}
{{- define "bookstore.jobMetadata" -}}
{{- $name := printf "%s-%d-%s" (index . 1) (first .).Release.Revision (sha256sum (last .) | trunc 6) }}
{{- include "bookstore.metadata" (list (first .) (index . 1) $name) }}
{{- end }}

{{/* The volume claims of a StatefulSet. They outlive the release. */}}
{{- define "bookstore.storage" -}}
{{- $storage := (get (first .).Values (last .)).storage -}}
persistentVolumeClaimRetentionPolicy: {whenDeleted: Retain, whenScaled: Retain}
volumeClaimTemplates:
  - metadata: {name: data}
    spec:
      accessModes: [ReadWriteOnce]
      resources: {requests: {storage: {{ $storage.size }}}}
      {{- with $storage.className }}
      storageClassName: {{ quote . }}
      {{- end }}
{{- end }}

{{/* The time for which a service keeps serving after SIGTERM, until its callers have stopped using it. */}}
{{- define "bookstore.shutdownDelaySeconds" -}}
{{- if eq (last .) "executor" -}} 0
{{- else if eq (last .) "orchestrator" -}} 5
{{- else -}} {{ add (first .).Values.dnsCacheSeconds 5 }}
{{- end }}
{{- end }}

{{/* The shop's public URL without a trailing slash, or nothing if it is unknown. Takes .Values. */}}
{{- define "bookstore.publicUrl" -}}
{{- .publicUrl | default (ternary (print "https://" .ingress.host) "" .ingress.enabled) | trimSuffix "/" -}}
{{- end }}
