# docs/deploy/kubernetes.md explains how to install and operate the chart.

image:
  repository: ""  # Required: the image that you built from the Containerfile.
  tag: ""         # Default: the chart's appVersion.
  pullPolicy: IfNotPresent
imagePullSecrets: []

# The Secrets are PREFIX-ROLE and PREFIX-database, one for each folder that `bookstore secrets` writes.
secretPrefix: ""  # Default: the release name.

# An external PostgreSQL server with pgvector. Set either database.host or postgres.enabled.
database:
  host: ""
  port: 5432
  name: bookstore
  owner: bookstore  # Needs CREATEROLE, but need not be a superuser.
  sslmode: verify-full
  caSecret: ""      # Secret with the server's CA as ca.crt. Default: the public CAs in the image.
  acceptPgvector: ""  # Oldest pgvector version to accept, if the server's is older than 0.8.6.

# One PostgreSQL instance for trying the shop out. It has no standby, no backups and no TLS.
postgres:
  enabled: false
  image:
    repository: ""  # The Containerfile's target `postgres`.
    tag: ""         # Separate from image.tag, so that upgrading the shop does not restart the database.
  storage: {size: 8Gi, className: ""}
  resources: {requests: {cpu: 250m, memory: 512Mi}, limits: {memory: 2Gi}}

# Load the sample books if the catalogue is empty.
sampleCatalogue: false

# Run no service and no migration, as a restore requires. The volumes and the built-in PostgreSQL stay.
stopped: false

# How long the cluster's DNS may return an old result. Callers find the services through DNS, so a new pod counts as
# available only after this time, and a terminating pod serves for 5 seconds longer than this time.
dnsCacheSeconds: 30

# Contents of a file like data/failure_policy.json or data/fraud_rules.json, as in `--set-file failurePolicy=FILE`.
# A later change of the contents needs no restart.
failurePolicy: ""
fraudRules: ""

# Variables for all pods except PostgreSQL. Every option in docs/configuration.md has one. A value is a string, a
# number or a source such as {secretKeyRef: {name: collector, key: headers}}.
env: {}
podAnnotations: {}  # For all pods except PostgreSQL.
nodeSelector: {}
tolerations: []

# DoNotSchedule enforces an even spread over the usable nodes or zones; ScheduleAnyway only prefers it.
spread:
  nodes: DoNotSchedule
  zones: ScheduleAnyway  # DoNotSchedule needs a zone label on every node.

# Time from the detection of a node's failure until its stateless pods are replaced.
unreachableNodeSeconds: 20

# Each service also accepts env, nodeSelector and image.tag. With autoscaling, `replicas` is the minimum, and
# cpuPercent refers to the CPU request. There are no CPU limits, because throttling makes calls miss their deadlines.
# Every replica needs database connections: see docs/deploy/sizing.md before you raise the numbers.
orchestrator:
  replicas: 2
  resources: {requests: {cpu: 100m, memory: 128Mi}, limits: {memory: 1Gi}}
  autoscaling: {enabled: false, maxReplicas: 4, cpuPercent: 80}
verification:
  replicas: 2
  resources: {requests: {cpu: 50m, memory: 64Mi}, limits: {memory: 256Mi}}
  autoscaling: {enabled: false, maxReplicas: 4, cpuPercent: 80}
fraud:
  replicas: 2
  resources: {requests: {cpu: 50m, memory: 64Mi}, limits: {memory: 512Mi}}
  autoscaling: {enabled: false, maxReplicas: 4, cpuPercent: 80}
suggestions:
  replicas: 2
  resources: {requests: {cpu: 50m, memory: 256Mi}, limits: {memory: 1Gi}}
  autoscaling: {enabled: false, maxReplicas: 4, cpuPercent: 80}
inventory:
  replicas: 2
  resources: {requests: {cpu: 50m, memory: 64Mi}, limits: {memory: 256Mi}}
  autoscaling: {enabled: false, maxReplicas: 4, cpuPercent: 80}
payment:
  replicas: 2
  resources: {requests: {cpu: 75m, memory: 64Mi}, limits: {memory: 256Mi}}
  autoscaling: {enabled: false, maxReplicas: 3, cpuPercent: 80}
executor:
  replicas: 3  # 3 or 5. Change it with `helm upgrade`, never with `kubectl scale`.
  storage: {size: 2Gi, className: ""}  # Cannot change after the installation.
  resources: {requests: {cpu: 100m, memory: 128Mi}, limits: {memory: 1Gi}}

# A pod for `kubectl exec deploy/RELEASE-operator -- bookstore audit`. It has the admin token and the database
# owner's password, so everyone who may exec into it has full control of the shop.
operator:
  enabled: false
  resources: {requests: {cpu: 10m, memory: 32Mi}, limits: {memory: 1Gi}}

# The migration, the Jobs that resize the Raft cluster, and `helm test`.
jobs:
  resources: {requests: {cpu: 50m, memory: 32Mi}, limits: {memory: 256Mi}}

# The shop's Service, RELEASE-orchestrator. It serves plain HTTP, so a proxy in front of it must terminate TLS.
service:
  type: ClusterIP
  annotations: {}

shopName: ""  # Shown in the pages. The default is "Bookstore", which live mode refuses.
# The shop's address for browsers, such as https://example.com/shop. The default is the root of ingress.host.
publicUrl: ""

# A ConfigMap with shop.toml and the legal pages (docs/selling.md). A change of its contents needs no restart. The
# default is the example, which Stripe's live mode refuses.
shopSettingsConfigMap: ""

paymentTimeoutSeconds: 1800  # Time for a shopper to complete a payment, such as a 3-D Secure challenge.

# Without Stripe, the sandbox approves test cards and moves no money.
stripe:
  enabled: false
  publishableKey: ""  # pk_test_... or pk_live_...
  # A Secret with the keys secret.key, which only payment mounts, and webhook.secret, which only the orchestrator mounts.
  secretName: ""
  webhook: true       # False if the Secret has no webhook.secret.
  shopId: bookstore   # Must differ between shops that share a Stripe account.
  # The limit of all payment pods together. 0 selects 20 in test mode and 80 in live mode.
  requestsPerSecond: 0

# Without an SMTP server, e-mails are only kept for the console (docs/fulfilment.md).
mail:
  smtpUrl: ""     # Such as smtp://mail.example.com:587 or smtps://mail.example.com.
  user: ""
  secretName: ""  # A Secret with the key smtp.password, which only the orchestrator mounts. Required with `user`.
  from: ""        # The default is the seller's address.
# A ConfigMap with templates that replace those of e-mails and printed documents. They are read at start.
templatesConfigMap: ""

ingress:
  enabled: false
  host: ""
  className: ""
  tlsSecret: ""
  tlsElsewhere: false  # True if a load balancer or the controller's default certificate provides TLS.
  annotations: {}

# Networks of the proxies whose X-Forwarded-For header is trusted, such as [10.244.0.0/16]. Required with an Ingress.
trustedProxies: []

networkPolicy:
  enabled: true
  # NetworkPolicy peers that may connect to the shop. An empty list admits everyone.
  shopFrom: []
  # Peers that payment may reach on port 443, such as Stripe's published addresses. If set, payment's other outgoing
  # connections are limited to the ports of DNS, the database and the trace collector. An empty list limits nothing.
  stripeTo: []
  # Peers that may read the metrics. An empty list admits no peer.
  metricsFrom:
    - namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: monitoring}}

# The pods always have the prometheus.io annotations. A PodMonitor needs the Prometheus Operator.
podMonitor:
  enabled: false
  labels: {}

tracing:
  endpoint: ""  # An OTLP/HTTP collector, such as http://collector.monitoring:4318.
  sampleRatio: 0.1
