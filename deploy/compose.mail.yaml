# Makes the shop of compose.yaml send its e-mails; see docs/deploy/compose.md.
services:
  orchestrator:
    environment:
      BOOKSTORE_SMTP_URL: ${BOOKSTORE_SMTP_URL:?set it to a URL such as smtp://mail.example.com:587}
      BOOKSTORE_SMTP_USER: ${BOOKSTORE_SMTP_USER:?set it to the user at the SMTP server}
      BOOKSTORE_SMTP_PASSWORD_FILE: /run/secrets/mail/smtp.password
    volumes: ["${BOOKSTORE_SMTP_PASSWORD_FILE:?set it to the file with the password}:/run/secrets/mail/smtp.password:ro"]
