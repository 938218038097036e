# The whole shop on one machine: docker compose --file deploy/compose.yaml up --detach
# docs/deploy/compose.md describes the variables and the operator's commands.
name: bookstore

x-hardened: &hardened
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges"]
  logging:
    driver: json-file
    options: {max-size: 20m}

x-program: &program
  <<: *hardened
  image: ${BOOKSTORE_IMAGE:-localhost/bookstore:latest}
  pull_policy: never  # the service `secrets` builds or pulls it

# Services wait for the database, the schema and each other, so only their secrets must exist first.
# The dependency on PostgreSQL makes it stop last.
x-service: &service
  <<: *program
  restart: unless-stopped
  stop_grace_period: 15s
  depends_on:
    secrets: {condition: service_completed_successfully}
    postgres: {condition: service_started}

x-tls: &tls
  BOOKSTORE_TLS_CA: /run/secrets/bookstore/ca.pem

x-password: &password
  BOOKSTORE_DATABASE_PASSWORD_FILE: /run/secrets/bookstore/database.password

x-executor: &executor
  <<: *service
  environment:
    <<: [*tls, *password]
    BOOKSTORE_LISTEN: 0.0.0.0:7201
    BOOKSTORE_TLS_CERTIFICATE: /run/secrets/bookstore/executor.pem
    BOOKSTORE_DATABASE: postgresql://bookstore_executor@postgres/bookstore
    BOOKSTORE_DATA: /var/lib/bookstore/executor
    BOOKSTORE_MEMBERS: 1=executor-1:7201,2=executor-2:7201,3=executor-3:7201
    BOOKSTORE_BOOTSTRAP_EXPECT: "3"
    BOOKSTORE_INVENTORY: dns:///inventory:7104
    BOOKSTORE_PAYMENT: dns:///payment:7105

services:
  # Creates missing keys, passwords and certificates. Only this service has the key of the CA.
  secrets:
    <<: *hardened
    image: ${BOOKSTORE_IMAGE:-localhost/bookstore:latest}
    build: {context: .., dockerfile: Containerfile}
    command: [bookstore, secrets, /var/lib/bookstore-secrets]
    network_mode: none
    volumes:
      - secrets-ca:/var/lib/bookstore-secrets
      - secrets-database:/var/lib/bookstore-secrets/database
      - secrets-executor:/var/lib/bookstore-secrets/executor
      - secrets-fraud:/var/lib/bookstore-secrets/fraud
      - secrets-inventory:/var/lib/bookstore-secrets/inventory
      - secrets-operator:/var/lib/bookstore-secrets/operator
      - secrets-orchestrator:/var/lib/bookstore-secrets/orchestrator
      - secrets-payment:/var/lib/bookstore-secrets/payment
      - secrets-suggestions:/var/lib/bookstore-secrets/suggestions
      - secrets-verification:/var/lib/bookstore-secrets/verification

  postgres:
    <<: *hardened
    image: ${BOOKSTORE_POSTGRES_IMAGE:-localhost/bookstore-postgres:latest}
    build: {context: .., dockerfile: Containerfile, target: postgres}
    restart: unless-stopped
    stop_grace_period: 60s
    depends_on:
      secrets: {condition: service_completed_successfully}
    healthcheck:
      test: [CMD, pg_isready, -h, 127.0.0.1]
      interval: 5s
      start_period: 5m
    tmpfs: [/tmp]
    volumes: ["postgres:/var/lib/postgresql", "secrets-database:/run/secrets/bookstore:ro"]

  # Applies the migrations and creates one database role per service.
  migrate:
    <<: *program
    command: [bookstore, migrate, --wait, 5m, --role-passwords, /run/secrets/bookstore, --sample-catalogue]
    restart: on-failure
    depends_on:
      postgres: {condition: service_healthy}
    environment:
      BOOKSTORE_DATABASE: postgresql://bookstore@postgres/bookstore
      BOOKSTORE_DATABASE_PASSWORD_FILE: /run/secrets/bookstore/owner.password
    volumes: ["secrets-database:/run/secrets/bookstore:ro"]

  orchestrator:
    <<: *service
    command: [orchestrator]
    ports: ["${BOOKSTORE_PUBLISH:-127.0.0.1:8080}:8080"]
    environment:
      <<: [*tls, *password]
      BOOKSTORE_LISTEN: 0.0.0.0:8080
      BOOKSTORE_METRICS_LISTEN: 0.0.0.0:9080
      BOOKSTORE_SHOP_NAME: ${BOOKSTORE_SHOP_NAME:-Bookstore}
      BOOKSTORE_PUBLIC_URL: ${BOOKSTORE_PUBLIC_URL:-}
      BOOKSTORE_TRUSTED_PROXIES: ${BOOKSTORE_TRUSTED_PROXIES:-none}
      BOOKSTORE_TLS_CERTIFICATE: /run/secrets/bookstore/orchestrator.pem
      BOOKSTORE_KEY_FILE: /run/secrets/bookstore/platform.key
      BOOKSTORE_ADMIN_TOKEN_FILE: /run/secrets/bookstore/admin.token
      BOOKSTORE_DATABASE: postgresql://bookstore_orchestrator@postgres/bookstore
      BOOKSTORE_VERIFICATION: dns:///verification:7101
      BOOKSTORE_FRAUD: dns:///fraud:7102
      BOOKSTORE_SUGGESTIONS: dns:///suggestions:7103
      BOOKSTORE_PAYMENT: dns:///payment:7105
      BOOKSTORE_EXECUTOR: executor-1:7201,executor-2:7201,executor-3:7201
    volumes: ["secrets-orchestrator:/run/secrets/bookstore:ro"]

  verification:
    <<: *service
    command: [transaction_verification]
    environment:
      <<: *tls
      BOOKSTORE_LISTEN: 0.0.0.0:7101
      BOOKSTORE_TLS_CERTIFICATE: /run/secrets/bookstore/verification.pem
    volumes: ["secrets-verification:/run/secrets/bookstore:ro"]

  fraud:
    <<: *service
    command: [fraud_detection]
    environment:
      <<: [*tls, *password]
      BOOKSTORE_LISTEN: 0.0.0.0:7102
      BOOKSTORE_TLS_CERTIFICATE: /run/secrets/bookstore/fraud.pem
      BOOKSTORE_KEY_FILE: /run/secrets/bookstore/fraud.key
      BOOKSTORE_DATABASE: postgresql://bookstore_fraud@postgres/bookstore
    volumes: ["secrets-fraud:/run/secrets/bookstore:ro"]

  suggestions:
    <<: *service
    command: [suggestions]
    environment:
      <<: [*tls, *password]
      BOOKSTORE_LISTEN: 0.0.0.0:7103
      BOOKSTORE_TLS_CERTIFICATE: /run/secrets/bookstore/suggestions.pem
      BOOKSTORE_DATABASE: postgresql://bookstore_suggestions@postgres/bookstore
    volumes: ["secrets-suggestions:/run/secrets/bookstore:ro"]

  inventory:
    <<: *service
    command: [inventory]
    environment:
      <<: [*tls, *password]
      BOOKSTORE_LISTEN: 0.0.0.0:7104
      BOOKSTORE_TLS_CERTIFICATE: /run/secrets/bookstore/inventory.pem
      BOOKSTORE_DATABASE: postgresql://bookstore_inventory@postgres/bookstore
    volumes: ["secrets-inventory:/run/secrets/bookstore:ro"]

  payment:
    <<: *service
    command: [payment]
    environment:
      <<: [*tls, *password]
      BOOKSTORE_LISTEN: 0.0.0.0:7105
      BOOKSTORE_TLS_CERTIFICATE: /run/secrets/bookstore/payment.pem
      BOOKSTORE_DATABASE: postgresql://bookstore_payment@postgres/bookstore
    volumes: ["secrets-payment:/run/secrets/bookstore:ro"]

  executor-1:
    <<: *executor
    command: [order_executor, --member, "1", --address, "executor-1:7201"]
    volumes: ["executor-1:/var/lib/bookstore", "secrets-executor:/run/secrets/bookstore:ro"]

  executor-2:
    <<: *executor
    command: [order_executor, --member, "2", --address, "executor-2:7201"]
    volumes: ["executor-2:/var/lib/bookstore", "secrets-executor:/run/secrets/bookstore:ro"]

  executor-3:
    <<: *executor
    command: [order_executor, --member, "3", --address, "executor-3:7201"]
    volumes: ["executor-3:/var/lib/bookstore", "secrets-executor:/run/secrets/bookstore:ro"]

  # Does nothing by itself: docker compose exec operator bookstore audit
  operator:
    <<: *service
    command: [bookstore, idle]
    environment:
      <<: *password
      BOOKSTORE_DATABASE: postgresql://bookstore@postgres/bookstore
      BOOKSTORE_URL: http://orchestrator:8080
      BOOKSTORE_ALLOW_PLAIN_HTTP: "true"
      BOOKSTORE_TOKEN_FILE: /run/secrets/bookstore/admin.token
      BOOKSTORE_CERTIFICATES: /run/secrets/bookstore
      BOOKSTORE_MEMBERS: executor-1:7201,executor-2:7201,executor-3:7201
      BOOKSTORE_PAYMENT: payment:7105
    volumes: ["secrets-operator:/run/secrets/bookstore:ro"]

volumes:
  postgres:
  executor-1:
  executor-2:
  executor-3:
  secrets-ca:
  secrets-database:
  secrets-executor:
  secrets-fraud:
  secrets-inventory:
  secrets-operator:
  secrets-orchestrator:
  secrets-payment:
  secrets-suggestions:
  secrets-verification:
