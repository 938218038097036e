# shellcheck shell=sh disable=SC1091,SC2034
# Points `bookstore` at this server's shop. As root, run: . /etc/bookstore/operator.sh
set -a
. /etc/bookstore/bookstore.env
. /etc/bookstore/migrate.env
BOOKSTORE_URL=http://localhost:8080
BOOKSTORE_TOKEN_FILE=/etc/bookstore/secrets/operator/admin.token
BOOKSTORE_CERTIFICATES=/etc/bookstore/secrets/operator
BOOKSTORE_MEMBERS=127.0.0.1:7201
BOOKSTORE_PAYMENT=127.0.0.1:7105
set +a
