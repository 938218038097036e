{{/*
The metadata and spec of every pod. It takes a dict:
  root, component  the root context and the component's name
  command          the command line, unless the component is a service or uses the image's own
  secret           the suffix of the Secret to mount, if any
  data             the mount point of the claim `data`, if any
  annotations      further annotations
*/}}
{{- define "bookstore.pod" -}}
{{- $id := list .root .component }}
{{- $values := .root.Values }}
{{- $own := get $values .component | default $values.jobs }}
{{- $service := get (include "bookstore.services" . | fromYaml) .component }}
{{- $postgres := eq .component "postgres" }}
{{- $image := merge dict ($own.image | default dict) $values.image (dict "tag" .root.Chart.AppVersion) }}
{{- $annotations := merge dict (.annotations | default dict) ($postgres | ternary dict $values.podAnnotations) }}
{{- if $service }}
  {{- $port := add $service.port 1000 | toString }}
  {{- $annotations = merge $annotations (dict "prometheus.io/scrape" "true" "prometheus.io/port" $port) }}
{{- end -}}
metadata:
  {{- if eq .component "test" }}
  name: {{ .root.Release.Name }}-test
  namespace: {{ .root.Release.Namespace | quote }}
  {{- end }}
  labels:
    {{- include "bookstore.selector" $id | nindent 4 }}
    {{- with $service }}
    prometheus-job: bookstore-{{ .job }}
    {{- end }}
  {{- with $annotations }}
  annotations: {{ toJson . }}
  {{- end }}
spec:
  automountServiceAccountToken: false
  # A release named "bookstore" would otherwise get variables such as BOOKSTORE_PAYMENT_PORT.
  enableServiceLinks: false
  {{- with $values.imagePullSecrets }}
  imagePullSecrets: {{ toJson . }}
  {{- end }}
  securityContext:
    runAsNonRoot: true
    runAsUser: 10001
    runAsGroup: 10001
    fsGroup: 10001
    # The default makes all files group-writable at every start, which PostgreSQL rejects.
    fsGroupChangePolicy: OnRootMismatch
    seccompProfile: {type: RuntimeDefault}
  {{- if has .component (list "migrate" "resize" "test") }}
  restartPolicy: Never
  {{- else if $service }}
  # Draining takes up to 10 seconds after the delay.
  terminationGracePeriodSeconds: {{ add (include "bookstore.shutdownDelaySeconds" $id) 15 }}
  {{- end }}
  {{- include "bookstore.placement" (merge (dict "own" $own "service" $service) .) | trim | nindent 2 }}
  containers:
    - name: {{ .component }}
      image: {{ print $image.repository ":" $image.tag | quote }}
      imagePullPolicy: {{ $image.pullPolicy }}
      {{- with $service }}
      command: [{{ .program }}]
      {{- end }}
      {{- with .command }}
      command: {{ toJson . }}
      {{- end }}
      {{- if not $postgres }}
      env:
        - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
        {{- $env := include "bookstore.env" $id | fromYaml }}
        {{- range $name, $value := mergeOverwrite $env (deepCopy $values.env) ($own.env | default dict) }}
        {{- if kindIs "map" $value }}
        - {name: {{ $name }}, valueFrom: {{ toJson $value }}}
        {{- else }}
        - {name: {{ $name }}, value: {{ kindIs "string" $value | ternary $value (toJson $value) | quote }}}
        {{- end }}
        {{- end }}
      {{- end }}
      {{- if $service }}
      ports:
        - {name: {{ eq .component "orchestrator" | ternary "http" "grpc" }}, containerPort: {{ $service.port }}}
        - {name: metrics, containerPort: {{ add $service.port 1000 }}}
      # A restart does not help on a slow node, so a process gets five minutes to start and one minute to respond.
      startupProbe:
        {httpGet: {path: /healthz, port: metrics}, periodSeconds: 2, timeoutSeconds: 5, failureThreshold: 150}
      livenessProbe:
        {httpGet: {path: /healthz, port: metrics}, periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 6}
      readinessProbe:
        {httpGet: {path: /readyz/local, port: metrics}, periodSeconds: 2, timeoutSeconds: 5, failureThreshold: 3}
      {{- else if $postgres }}
      ports:
        - {name: postgres, containerPort: 5432}
      # There is no liveness probe, because it could interrupt crash recovery.
      readinessProbe:
        {exec: {command: [pg_isready, -h, 127.0.0.1]}, periodSeconds: 5, timeoutSeconds: 10, failureThreshold: 6}
      {{- end }}
      resources: {{ toJson $own.resources }}
      terminationMessagePolicy: FallbackToLogsOnError
      securityContext:
        allowPrivilegeEscalation: false
        readOnlyRootFilesystem: true
        capabilities: {drop: [ALL]}
      {{- $volumes := include "bookstore.volumes" . | fromYaml }}
      volumeMounts:
        {{- range $name, $volume := $volumes }}
        - {name: {{ $name }}, mountPath: {{ $volume.path }}}
        {{- end }}
        {{- with .data }}
        - {name: data, mountPath: {{ . }}}
        {{- end }}
  volumes:
    {{- range $name, $volume := $volumes }}
    - {{ set (omit $volume "path") "name" $name | toJson }}
    {{- end }}
{{- end }}

{{/* The volumes of a pod by name, each with its mount point. */}}
{{- define "bookstore.volumes" -}}
{{- $values := .root.Values -}}
tmp: {path: /tmp, emptyDir: {sizeLimit: 256Mi}}
{{- with .secret }}
secrets:
  path: /run/secrets/bookstore
  secret: {secretName: {{ $values.secretPrefix | default $.root.Release.Name }}-{{ . }}, defaultMode: 0440}
{{- with $values.database.caSecret }}
database-ca:
  path: /run/secrets/database-ca
  secret: {secretName: {{ quote . }}, items: [{key: ca.crt, path: ca.crt}]}
{{- end }}
{{- end }}
{{- if or (and $values.failurePolicy (has .component (list "orchestrator" "executor")))
          (and $values.fraudRules (eq .component "fraud")) }}
files: {path: /etc/bookstore, configMap: {name: {{ .root.Release.Name }}-files}}
{{- end }}
{{- if and $values.shopSettingsConfigMap (eq .component "orchestrator") }}
shop: {path: /etc/bookstore-shop, configMap: {name: {{ quote $values.shopSettingsConfigMap }}}}
{{- end }}
{{- if and $values.templatesConfigMap (eq .component "orchestrator") }}
templates: {path: /etc/bookstore-templates, configMap: {name: {{ quote $values.templatesConfigMap }}}}
{{- end }}
{{- if and $values.mail.secretName (eq .component "orchestrator") }}
mail:
  path: /run/secrets/mail
  secret: {secretName: {{ quote $values.mail.secretName }}, defaultMode: 0440, items: [{key: smtp.password, path: smtp.password}]}
{{- end }}
{{- $stripeKeys := dict "payment" "secret.key" "orchestrator" ($values.stripe.webhook | ternary "webhook.secret" "") }}
{{- with and $values.stripe.enabled (get $stripeKeys .component) }}
stripe:
  path: /run/secrets/stripe
  secret: {secretName: {{ quote $values.stripe.secretName }}, defaultMode: 0440, items: [{key: {{ . }}, path: {{ . }}}]}
{{- end }}
{{- if eq .component "postgres" }}
# Parallel index builds need more than a container's default of 64 MiB.
shared-memory: {path: /dev/shm, emptyDir: {medium: Memory, sizeLimit: 512Mi}}
{{- end }}
{{- end }}

{{/* The fields of a pod's spec that select its node. */}}
{{- define "bookstore.placement" -}}
{{- $values := .root.Values }}
{{- with merge dict (.own.nodeSelector | default dict) $values.nodeSelector }}
nodeSelector: {{ toJson . }}
{{- end }}
{{- $tolerations := $values.tolerations }}
{{- /* An early eviction would not help a StatefulSet, which replaces a pod only once it is known to have stopped. */}}
{{- if not .data }}
  {{- range list "node.kubernetes.io/unreachable" "node.kubernetes.io/not-ready" }}
    {{- $toleration := dict "key" . "operator" "Exists" "effect" "NoExecute" }}
    {{- $tolerations = append $tolerations (set $toleration "tolerationSeconds" $values.unreachableNodeSeconds) }}
  {{- end }}
{{- end }}
tolerations: {{ toJson $tolerations }}
{{- if .service }}
topologySpreadConstraints:
  {{- $rules := dict "kubernetes.io/hostname" $values.spread.nodes "topology.kubernetes.io/zone" $values.spread.zones }}
  {{- range $key, $rule := $rules }}
  - topologyKey: {{ $key }}
    maxSkew: 1
    whenUnsatisfiable: {{ $rule }}
    # A drained or failed node must not count as an empty one, or no other node could take its pods.
    nodeTaintsPolicy: Honor
    labelSelector:
      matchLabels: {{- include "bookstore.selector" (list $.root $.component) | nindent 8 }}
    {{- if not $.data }}
    # If the pods of the previous version counted, a rolling update could leave all new pods on one node.
    matchLabelKeys: [pod-template-hash]
    {{- end }}
  {{- end }}
{{- end }}
{{- end }}
