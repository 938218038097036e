{{/* The URL of the database for a component's role. The password is in a file. */}}
{{- define "bookstore.databaseUrl" -}}
{{- $root := first . }}
{{- $database := $root.Values.database }}
{{- if $root.Values.postgres.enabled }}
  {{- $host := print $root.Release.Name "-postgres" }}
  {{- $database = dict "host" $host "port" 5432 "name" "bookstore" "owner" "bookstore" "sslmode" "disable" }}
{{- end }}
{{- $isOwner := has (last .) (list "migrate" "operator" "resize") }}
{{- $user := $isOwner | ternary $database.owner (print $database.name "_" (last .)) -}}
postgresql://{{ $user }}@{{ $database.host }}:{{ $database.port }}/{{ $database.name }}?sslmode={{ $database.sslmode }}
{{- if $database.caSecret }}&sslrootcert=/run/secrets/database-ca/ca.crt
{{- else if hasPrefix "verify" $database.sslmode }}&sslrootcert=/etc/ssl/certs/ca-certificates.crt
{{- end }}
{{- end }}

{{/* The variables that the chart sets for a component, as a map. */}}
{{- define "bookstore.env" -}}
{{- $root := first . }}
{{- $component := last . }}
{{- $values := $root.Values }}
{{- $release := $root.Release.Name }}
{{- $secrets := "/run/secrets/bookstore" }}
{{- $executors := list }}
{{- $members := list }}
{{- range $member := untilStep 1 (int (add1 $values.executor.replicas)) 1 }}
  {{- $address := printf "%s-executor-%d:7201" $release $member }}
  {{- $executors = append $executors $address }}
  {{- $members = append $members (printf "%d=%s" $member $address) }}
{{- end }}

{{- if not (has $component (list "verification" "test")) }}
BOOKSTORE_DATABASE: {{ include "bookstore.databaseUrl" . | quote }}
BOOKSTORE_DATABASE_PASSWORD_FILE: {{ $secrets }}/{{ eq $component "migrate" | ternary "owner" "database" }}.password
{{- end }}

{{- if and $values.database.acceptPgvector (has $component (list "migrate" "operator" "suggestions")) }}
BOOKSTORE_ACCEPT_PGVECTOR: {{ quote $values.database.acceptPgvector }}
{{- end }}

{{- with get (include "bookstore.services" . | fromYaml) $component }}
BOOKSTORE_LISTEN: 0.0.0.0:{{ .port }}
BOOKSTORE_METRICS_LISTEN: 0.0.0.0:{{ add .port 1000 }}
BOOKSTORE_TLS_CA: {{ $secrets }}/ca.pem
BOOKSTORE_TLS_CERTIFICATE: {{ $secrets }}/{{ $component }}.pem
BOOKSTORE_SHUTDOWN_DELAY: {{ include "bookstore.shutdownDelaySeconds" $ }}s
{{- if $values.tracing.endpoint }}
OTEL_EXPORTER_OTLP_ENDPOINT: {{ quote $values.tracing.endpoint }}
OTEL_TRACES_SAMPLER: parentbased_traceidratio
OTEL_TRACES_SAMPLER_ARG: {{ quote $values.tracing.sampleRatio }}
OTEL_RESOURCE_ATTRIBUTES: k8s.namespace.name={{ $root.Release.Namespace }},k8s.pod.name=$(POD_NAME)
{{- end }}
{{- end }}

{{- if has $component (list "orchestrator" "verification" "fraud" "suggestions") }}
BOOKSTORE_CLOCK_HOST: $(POD_NAME)
{{- end }}

{{- if has $component (list "orchestrator" "executor") }}
BOOKSTORE_PAYMENT: dns:///{{ $release }}-payment:7105
{{- if $values.failurePolicy }}
BOOKSTORE_FAILURE_POLICY: /etc/bookstore/failure_policy.json
{{- end }}
{{- end }}

{{- if and $values.stripe.enabled (has $component (list "orchestrator" "payment")) }}
BOOKSTORE_PAYMENT_PROVIDER: stripe
{{- end }}

{{- if eq $component "orchestrator" }}
BOOKSTORE_VERIFICATION: dns:///{{ $release }}-verification:7101
BOOKSTORE_FRAUD: dns:///{{ $release }}-fraud:7102
BOOKSTORE_SUGGESTIONS: dns:///{{ $release }}-suggestions:7103
BOOKSTORE_EXECUTOR: {{ join "," $executors }}
BOOKSTORE_KEY_FILE: {{ $secrets }}/platform.key
BOOKSTORE_ADMIN_TOKEN_FILE: {{ $secrets }}/admin.token
{{- with $values.shopName }}
BOOKSTORE_SHOP_NAME: {{ quote . }}
{{- end }}
{{- with include "bookstore.publicUrl" $values }}
BOOKSTORE_PUBLIC_URL: {{ quote . }}
{{- end }}
{{- with $values.trustedProxies }}
BOOKSTORE_TRUSTED_PROXIES: {{ join "," . | quote }}
{{- end }}
{{- if $values.shopSettingsConfigMap }}
BOOKSTORE_SHOP_SETTINGS: /etc/bookstore-shop/shop.toml
{{- end }}
{{- if $values.templatesConfigMap }}
BOOKSTORE_TEMPLATES: /etc/bookstore-templates
{{- end }}
{{- with $values.mail.smtpUrl }}
BOOKSTORE_SMTP_URL: {{ quote . }}
{{- end }}
{{- with $values.mail.user }}
BOOKSTORE_SMTP_USER: {{ quote . }}
BOOKSTORE_SMTP_PASSWORD_FILE: /run/secrets/mail/smtp.password
{{- end }}
{{- with $values.mail.from }}
BOOKSTORE_MAIL_FROM: {{ quote . }}
{{- end }}
BOOKSTORE_PAYMENT_TIMEOUT_SECONDS: {{ int $values.paymentTimeoutSeconds }}
{{- if $values.stripe.enabled }}
BOOKSTORE_STRIPE_PUBLISHABLE_KEY: {{ quote $values.stripe.publishableKey }}
{{- if $values.stripe.webhook }}
BOOKSTORE_STRIPE_WEBHOOK_SECRET_FILE: /run/secrets/stripe/webhook.secret
{{- end }}
{{- end }}

{{- else if and (eq $component "payment") $values.stripe.enabled }}
{{- $own := $values.payment }}
{{- $pods := max 1 ($own.autoscaling.enabled | ternary $own.autoscaling.maxReplicas $own.replicas) }}
{{- $rate := $values.stripe.requestsPerSecond | default (hasPrefix "pk_live_" $values.stripe.publishableKey | ternary 80 20) }}
BOOKSTORE_STRIPE_SECRET_KEY_FILE: /run/secrets/stripe/secret.key
BOOKSTORE_STRIPE_SHOP_ID: {{ quote $values.stripe.shopId }}
BOOKSTORE_STRIPE_REQUESTS_PER_SECOND: {{ max 1 (div $rate $pods) }}

{{- else if eq $component "fraud" }}
BOOKSTORE_KEY_FILE: {{ $secrets }}/fraud.key
BOOKSTORE_SHARED_COUNTERS: "true"
{{- if $values.fraudRules }}
BOOKSTORE_FRAUD_RULES: /etc/bookstore/fraud_rules.json
{{- end }}

{{- else if eq $component "executor" }}
BOOKSTORE_INVENTORY: dns:///{{ $release }}-inventory:7104
BOOKSTORE_DATA: /var/lib/bookstore/executor
BOOKSTORE_MEMBER: {fieldRef: {fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']"}}
BOOKSTORE_ADDRESS: $(POD_NAME):7201
BOOKSTORE_MEMBERS: {{ join "," $members }}
BOOKSTORE_BOOTSTRAP_EXPECT: {{ len $members }}

{{- else if eq $component "resize" }}
BOOKSTORE_MEMBERS: {{ join "," $executors }}
BOOKSTORE_CERTIFICATES: {{ $secrets }}

{{- else if eq $component "operator" }}
BOOKSTORE_URL: http://{{ $release }}-orchestrator:8080
BOOKSTORE_ALLOW_PLAIN_HTTP: "true"
BOOKSTORE_TOKEN_FILE: {{ $secrets }}/admin.token
BOOKSTORE_MEMBERS: {{ join "," $executors }}
BOOKSTORE_PAYMENT: {{ $release }}-payment:7105
BOOKSTORE_CERTIFICATES: {{ $secrets }}
{{- end }}
{{- end }}
