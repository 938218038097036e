{{- if not .Values.stopped }}
{{- $command := list "bookstore" "migrate" "--wait" "10m" "--role-passwords" "/run/secrets/bookstore" }}
{{- if .Values.sampleCatalogue }}
  {{- $command = append $command "--sample-catalogue" }}
{{- end }}
{{- $pod := include "bookstore.pod" (dict "root" . "component" "migrate" "secret" "database" "command" $command) -}}
# This is not a hook: a pre-install hook would run before the built-in database exists, and with --wait a post-install
# hook would run only after the services are ready, which needs the schema.
apiVersion: batch/v1
kind: Job
metadata: {{- include "bookstore.jobMetadata" (list . "migrate" $pod) | nindent 2 }}
spec:
  backoffLimit: 3
  template: {{- $pod | nindent 4 }}
{{- end }}
