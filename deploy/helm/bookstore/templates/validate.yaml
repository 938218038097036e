{{- /* Rules that span several values. values.schema.json checks each value alone. */}}
{{- $values := .Values }}
{{- if not (regexMatch "^[a-z][-a-z0-9]{0,39}$" .Release.Name) }}
  {{- fail "The release name is part of DNS names: use at most 40 letters, digits and hyphens, with a letter first." }}
{{- end }}
{{- if not $values.image.repository }}
  {{- fail "image.repository is empty: build and push the image as in docs/deploy/kubernetes.md, and set its name." }}
{{- end }}
{{- if $values.postgres.enabled }}
  {{- if or $values.database.host $values.database.caSecret }}
    {{- fail "postgres.enabled conflicts with database.host and database.caSecret: choose one database." }}
  {{- end }}
  {{- if not (and $values.postgres.image.repository $values.postgres.image.tag) }}
    {{- fail "postgres.enabled needs postgres.image.repository and postgres.image.tag: build the target 'postgres'." }}
  {{- end }}
{{- else if not $values.database.host }}
  {{- fail "There is no database: set database.host, or set postgres.enabled=true to try the shop out." }}
{{- end }}
{{- if $values.ingress.enabled }}
  {{- if not $values.ingress.host }}
    {{- fail "ingress.enabled needs ingress.host: set it to the shop's DNS name." }}
  {{- end }}
  {{- if not $values.trustedProxies }}
    {{- fail "ingress.enabled needs trustedProxies, or all shoppers share one rate limit: list the proxy's networks." }}
  {{- end }}
  {{- if not (or $values.ingress.tlsSecret $values.ingress.tlsElsewhere) }}
    {{- fail "The Ingress would carry cards without TLS: set ingress.tlsSecret, or ingress.tlsElsewhere=true." }}
  {{- end }}
{{- end }}
{{- /* These are not patterns in the schema, whose errors would print a secret key that was entered by mistake. */}}
{{- if $values.stripe.enabled }}
  {{- if not (regexMatch "^pk_(test|live)_\\w+$" $values.stripe.publishableKey) }}
    {{- fail "stripe.publishableKey must start with pk_test_ or pk_live_: the secret key belongs in a Secret." }}
  {{- end }}
  {{- if not (regexMatch "^[-.a-z0-9]+$" $values.stripe.secretName) }}
    {{- fail "stripe.enabled needs stripe.secretName: create a Secret with secret.key and webhook.secret, and name it." }}
  {{- end }}
  {{- if and (hasPrefix "pk_live_" $values.stripe.publishableKey) (not $values.shopSettingsConfigMap) }}
    {{- fail "Stripe's live mode does not start on the example settings: set shopSettingsConfigMap." }}
  {{- end }}
{{- else if or $values.stripe.publishableKey $values.stripe.secretName }}
  {{- fail "Stripe's keys have no effect on the sandbox, which charges no card: set stripe.enabled=true or remove them." }}
{{- end }}
{{- if $values.mail.smtpUrl }}
  {{- if not (regexMatch "^smtps?://[^@/ ]+/?$" $values.mail.smtpUrl) }}
    {{- fail "mail.smtpUrl must be smtp://HOST:PORT or smtps://HOST:PORT: the password belongs in a Secret." }}
  {{- end }}
  {{- if ne (empty $values.mail.user) (empty $values.mail.secretName) }}
    {{- fail "mail.user and mail.secretName need each other: create a Secret with smtp.password, and set both." }}
  {{- end }}
  {{- if not (include "bookstore.publicUrl" $values) }}
    {{- fail "E-mails link to the shop: set publicUrl or enable the Ingress." }}
  {{- end }}
{{- else if or $values.mail.user $values.mail.secretName }}
  {{- fail "No e-mail is sent without a server: set mail.smtpUrl." }}
{{- end }}
{{- range $name := list "failurePolicy" "fraudRules" }}
  {{- if and (get $values $name) (hasKey (get $values $name | fromJson) "Error") }}
    {{- fail (printf "%s is not a JSON object: pass the file with --set-file." $name) }}
  {{- end }}
{{- end }}
{{- range $component, $_ := include "bookstore.services" . | fromYaml }}
  {{- range $name := keys $values.env ((get $values $component).env | default dict) }}
    {{- if has $name (list "BOOKSTORE_LISTEN" "BOOKSTORE_METRICS_LISTEN" "BOOKSTORE_SHUTDOWN_DELAY") }}
      {{- fail (printf "Remove %s from env: the chart's Services, probes and grace periods depend on it." $name) }}
    {{- end }}
  {{- end }}
{{- end }}
{{- range $component, $_ := omit (include "bookstore.services" . | fromYaml) "executor" }}
  {{- $own := get $values $component }}
  {{- if and $own.autoscaling.enabled (not $own.replicas) }}
    {{- fail (printf "%[1]s.autoscaling needs a minimum: set %[1]s.replicas to at least 1." $component) }}
  {{- end }}
  {{- if and $own.autoscaling.enabled (lt (int $own.autoscaling.maxReplicas) (int $own.replicas)) }}
    {{- fail (printf "%[1]s.autoscaling.maxReplicas is below the minimum, %[1]s.replicas: raise it." $component) }}
  {{- end }}
{{- end }}
