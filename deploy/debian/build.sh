#!/usr/bin/env bash
# build.sh BUILD POSTGRES_VERSION PGVECTOR_LICENCE OUT: packs a finished build, its debug symbols and the installed
# pgvector as three .deb files in OUT. `./bookstore package deb` calls it.
# DPKG_DEB_COMPRESSOR_TYPE selects the compression. A release sets DEB_VERSION, to omit the commit from the version.
set -euo pipefail
shopt -s inherit_errexit
umask 022

readonly HERE=${BASH_SOURCE[0]%/*}
readonly ROOT=$HERE/../.. BUILD=$1 POSTGRES_VERSION=$2 PGVECTOR_LICENCE=$3 OUT=$4
STAGE=$(mktemp -d)
trap 'rm -rf -- "$STAGE"' EXIT

# Prints the project's version, with the time of the commit so that apt upgrades to a later one.
package_version() {
  sed -n 's/^CMAKE_PROJECT_VERSION:STATIC=//p' "$BUILD/CMakeCache.txt" | tr -d '\n'
  [[ ! -e $ROOT/.git ]] || TZ=UTC git -C "$ROOT" log -1 --date=format-local:%Y%m%d%H%M%S --format=+git%cd.%h
}

# Prints the packages of the shared libraries that the given programs need.
library_packages() {
  # dpkg-shlibdeps runs only in a source package.
  mkdir -p "$STAGE/debian"
  touch "$STAGE/debian/control"
  (cd "$STAGE" && dpkg-shlibdeps --warnings=0 -O "$@") | sed 's/^shlibs:Depends=//'
}

# pack NAME VERSION: builds the package of the folder $STAGE/NAME. Reads further control fields from stdin.
pack() {
  local tree=$STAGE/$1
  mkdir -p "$tree/DEBIAN"
  chmod -R u=rwX,go=rX "$tree"
  (cd "$tree" && find usr -type f -exec md5sum {} + >DEBIAN/md5sums)
  cat - >"$tree/DEBIAN/control" <<FIELDS
Package: $1
Version: $2
Architecture: $(dpkg --print-architecture)
Maintainer: ${DEBFULLNAME:-Bookstore maintainers} <${DEBEMAIL:-root@localhost}>
Installed-Size: $(du -sk --apparent-size "$tree" | cut -f 1)
Priority: optional
$(cat)
FIELDS
  dpkg-deb --root-owner-group --build "$tree" "$OUT"
}

pack_programs() {
  local tree=$STAGE/bookstore libraries
  DESTDIR=$tree cmake --install "$BUILD" --prefix /usr --component runtime >/dev/null
  cp -r "$HERE/root/." "$tree"
  install -D -t "$tree/DEBIAN" "$HERE"/control/*
  install -D -m 644 -t "$tree/usr/share/doc/bookstore" "$ROOT"/docs/{deploy/debian,backups}.md "$ROOT/THIRD_PARTY.md"
  cp "$ROOT/LICENSE" "$tree/usr/share/doc/bookstore/copyright"
  (cd "$tree" && find etc -type f -printf '/%p\n' | sort >DEBIAN/conffiles)
  # SentencePiece is loaded with dlopen(), so dpkg-shlibdeps does not find it.
  libraries=$(library_packages "$tree"/usr/bin/bookstore "$tree"/usr/libexec/bookstore/*)
  pack bookstore "$VERSION" <<FIELDS
Section: web
Depends: $libraries, libsentencepiece0, ca-certificates, systemd
Suggests: postgresql-$POSTGRES_VERSION-pgvector, pgbackrest, tor-geoipdb
Description: online bookshop with a fault-tolerant checkout
 The services, command-line tools, web pages and embedding model, with systemd
 units for a single server. They need PostgreSQL with pgvector.
FIELDS
}

pack_debug_symbols() {
  DESTDIR=$STAGE/bookstore-dbgsym cmake --install "$BUILD" --prefix /usr --component debug >/dev/null
  pack bookstore-dbgsym "$VERSION" <<FIELDS
Section: debug
Depends: bookstore (= $VERSION)
Description: debug symbols for bookstore
FIELDS
}

# The package has Debian's name and a lower revision, so that apt replaces it with an official one.
pack_pgvector() {
  local name=postgresql-$POSTGRES_VERSION-pgvector libraries version
  local library=/usr/lib/postgresql/$POSTGRES_VERSION/lib/vector.so extension=/usr/share/postgresql/$POSTGRES_VERSION/extension
  install -D -m 644 "$PGVECTOR_LICENCE" "$STAGE/$name/usr/share/doc/$name/copyright"
  mkdir "$STAGE/$name/DEBIAN"
  cp --parents "$library" "$extension"/vector* "$STAGE/$name"
  version=$(sed -n "s/^default_version *= *'\(.*\)'/\1/p" "$extension/vector.control")
  libraries=$(library_packages "$STAGE/$name$library")
  pack "$name" "$version-0~bookstore1" <<FIELDS
Section: database
Depends: $libraries, postgresql-$POSTGRES_VERSION
Description: vector similarity search for PostgreSQL
FIELDS
}

VERSION=${DEB_VERSION:-$(package_version)}
mkdir -p -- "$OUT"
pack_programs
pack_debug_symbols
pack_pgvector
