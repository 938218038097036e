{{- /* The test pays with a card number, which only the sandbox accepts. */}}
{{- if not .Values.stripe.enabled }}
{{- $command := list "bookstore" "demo" "--smoke" "--url" (printf "http://%s-orchestrator:8080" .Release.Name) }}
{{- $hook := dict "helm.sh/hook" "test" "helm.sh/hook-delete-policy" "before-hook-creation" -}}
apiVersion: v1
kind: Pod
{{ include "bookstore.pod" (dict "root" . "component" "test" "command" $command "annotations" $hook) }}
{{- end }}
