{{- if .Values.networkPolicy.enabled }}
{{- $policy := .Values.networkPolicy }}
{{- $targets := include "bookstore.services" . | fromYaml }}
{{- $_ := set $targets.orchestrator "callers" (list "operator" "test") }}
{{- if .Values.postgres.enabled }}
  {{- $callers := concat (without (keys $targets | sortAlpha) "verification") (list "migrate" "operator" "resize") }}
  {{- $_ := set $targets "postgres" (dict "port" 5432 "callers" $callers) }}
{{- end -}}
# Denies every incoming connection that no other policy admits.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {{- include "bookstore.metadata" (list . "default") | nindent 2 }}
spec:
  podSelector:
    matchLabels: {app.kubernetes.io/name: bookstore, app.kubernetes.io/instance: {{ quote .Release.Name }}}
  policyTypes: [Ingress]
{{- range $component, $target := $targets }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {{- include "bookstore.metadata" (list $ $component) | nindent 2 }}
spec:
  podSelector:
    matchLabels: {{- include "bookstore.selector" (list $ $component) | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - ports: [{port: {{ $target.port }}}]
      from:
        {{- range $target.callers }}
        - podSelector:
            matchLabels: {{- include "bookstore.selector" (list $ .) | nindent 14 }}
        {{- end }}
    {{- if eq $component "orchestrator" }}
    - ports: [{port: {{ $target.port }}}]
      {{- with $policy.shopFrom }}
      from: {{ toJson . }}
      {{- end }}
    {{- end }}
    {{- if and $target.job $policy.metricsFrom }}
    - ports: [{port: {{ add $target.port 1000 }}}]
      from: {{ toJson $policy.metricsFrom }}
    {{- end }}
{{- end }}
{{- with $policy.stripeTo }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {{- include "bookstore.metadata" (list $ "payment-egress") | nindent 2 }}
spec:
  podSelector:
    matchLabels: {{- include "bookstore.selector" (list $ "payment") | nindent 6 }}
  policyTypes: [Egress]
  egress:
    - {ports: [{port: 443}], to: {{ toJson . }}}
    - ports:
        - {port: 53, protocol: UDP}
        - {port: 53}
        - {port: {{ $.Values.postgres.enabled | ternary 5432 $.Values.database.port }}}
        {{- with $.Values.tracing.endpoint }}
        {{- $port := regexFind ":[0-9]+$" (urlParse .).host | trimPrefix ":" }}
        - {port: {{ $port | default (hasPrefix "https" . | ternary 443 80) }}}
        {{- end }}
{{- end }}
{{- end }}
