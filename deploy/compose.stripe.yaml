# Makes the shop of compose.yaml take payments through Stripe; see docs/deploy/compose.md.
services:
  orchestrator:
    environment:
      BOOKSTORE_PAYMENT_PROVIDER: stripe
      BOOKSTORE_STRIPE_PUBLISHABLE_KEY: ${BOOKSTORE_STRIPE_PUBLISHABLE_KEY:?set it to the key that starts with pk_}
      BOOKSTORE_STRIPE_WEBHOOK_SECRET_FILE: /run/secrets/stripe/webhook.secret
    volumes: ["${BOOKSTORE_STRIPE_FOLDER:?set it to the folder of the key files}/webhook.secret:/run/secrets/stripe/webhook.secret:ro"]

  payment:
    environment:
      BOOKSTORE_PAYMENT_PROVIDER: stripe
      BOOKSTORE_STRIPE_SECRET_KEY_FILE: /run/secrets/stripe/secret.key
      BOOKSTORE_STRIPE_SHOP_ID: ${BOOKSTORE_STRIPE_SHOP_ID:-bookstore}
    volumes: ["${BOOKSTORE_STRIPE_FOLDER}/secret.key:/run/secrets/stripe/secret.key:ro"]
