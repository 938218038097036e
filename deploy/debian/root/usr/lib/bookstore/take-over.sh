#!/bin/bash
# The steps of `bookstore restore --take-over` for a shop that ran from this package:
#   check-empty|check|install FOLDER REPOSITORY   FOLDER has the recovered database and the files of /etc/bookstore
#   start --yes|--dry-run                         starts the shop, and runs `bookstore reconcile` with that option
set -euo pipefail
umask 022
cd /

readonly RAFT_LOG=/var/lib/bookstore/executor
SUFFIX=.replaced-$(date +%s)

die() {
  echo "$*" >&2
  exit 1
}

find_cluster() {
  [[ -e $1/etc.permissions ]] || die "the backup is from an earlier version of the package; install that version to restore it"
  VERSION=$(<"$1/postgres/data/PG_VERSION")
  PORT=$(sed -En 's|^BOOKSTORE_DATABASE=.*:([0-9]+)/.*|\1|p' "$1/etc/bookstore.env" | tail -n 1)
  : "${PORT:=5432}"
  read -r _ CLUSTER _ _ _ DATA _ < <(pg_lsclusters --no-header | grep -E "^$VERSION +[^ ]+ +$PORT ") ||
    die "the shop needs a cluster of PostgreSQL $VERSION on port $PORT; run 'pg_createcluster $VERSION shop --port $PORT'"
  ! systemctl is-active --quiet bookstore.target || die "a shop is running here; run 'systemctl stop bookstore.target'"
}

# A new cluster has three databases.
check_empty() {
  local databases=("$DATA"/base/[0-9]*)
  if ((${#databases[@]} > 3)) || [[ -e $RAFT_LOG/identity ]]; then
    die "the cluster in $DATA or the folder $RAFT_LOG is not empty; pass --replace, which moves the whole cluster aside"
  fi
}

move_aside() {
  [[ -e $1 ]] || return 0
  mv -T "$1" "$1$SUFFIX"
  echo "The previous $1 is kept as $1$SUFFIX."
}

install_database() {
  local recovered=$1/postgres/data
  rm -rf "$DATA.part" "$recovered"/{postgresql,pg_hba,pg_ident}.conf
  mv -T "$recovered" "$DATA.part"
  sync --file-system "$DATA.part"
  systemctl stop 'bookstore-*' "postgresql@$VERSION-$CLUSTER"
  move_aside "$DATA"
  mv -T "$DATA.part" "$DATA"
  # Keeps the new timeline's WAL until bookstore-backup.service completes this file.
  echo 'archive_mode = on' >"/etc/postgresql/$VERSION/$CLUSTER/conf.d/bookstore-backup.conf"
}

# Reads the backup's list of modes and owners. The files arrive private.
restore_permissions() {
  local mode owner path
  while read -r -d '' mode owner path; do
    chown "$owner" "/etc/bookstore/$path" 2>/dev/null ||
      echo "WARNING: /etc/bookstore/$path now belongs to root, because $owner does not exist here." >&2
    chmod "$mode" "/etc/bookstore/$path"
  done
}

install_files() {
  # A log of the same shop identifies later orders.
  cmp --silent {"$1/etc",/etc/bookstore}/secrets/ca.pem || move_aside $RAFT_LOG
  move_aside /etc/bookstore
  mv -T "$1/etc" /etc/bookstore
  restore_permissions <"$1/etc.permissions"
  sed -i '/^BOOKSTORE_BACKUP_REPOSITORY=/d' /etc/bookstore/backup.env
  printf '\nBOOKSTORE_BACKUP_REPOSITORY="%s"\n' "$2" >>/etc/bookstore/backup.env
}

start_shop() {
  systemctl enable --quiet bookstore.target
  # The target does not fail with its services, so they are named too.
  systemctl start bookstore.target bookstore-{migrate,backup,payment,executor,orchestrator}
  # shellcheck disable=SC1091
  . /etc/bookstore/operator.sh
  exec bookstore reconcile "$1"
}

[[ $1 == start ]] || find_cluster "$2"
case $1 in
  check-empty) check_empty ;;
  install)
    install_database "$2"
    install_files "$2" "$3"
    sync --file-system "$DATA" /etc/bookstore
    systemctl start "postgresql@$VERSION-$CLUSTER" renew-bookstore-certificates
    ;;
  start) start_shop "$2" ;;
esac
