# Builds the image of all programs (the default target), and the targets `postgres` and `debug-symbols`.
#   docker build --file Containerfile --tag localhost/bookstore .
# Podman takes the same arguments. docs/deploy/compose.md describes the images.

# Debian 12 or 13. The libraries in the final image come from the same release.
ARG BASE_IMAGE=docker.io/library/debian:12-slim

FROM ${BASE_IMAGE} AS toolchain
COPY tools/log.sh tools/packages.sh /source/tools/
RUN ROOT=/source INSTALL=yes bash -euo pipefail -c \
      'source /source/tools/log.sh; source /source/tools/packages.sh; ensure_packages; need_tools nodejs npm'

FROM toolchain AS compile
# Another host for the download of the embedding model.
ARG HF_ENDPOINT
# Another registry for the npm packages of the web pages.
ARG NPM_CONFIG_REGISTRY
# The commit that the programs report as part of their version.
ARG REVISION
WORKDIR /source
COPY . .
RUN --mount=type=cache,id=bookstore-ccache,target=/var/cache/ccache \
    --mount=type=cache,id=bookstore-downloads,target=/source/.cache \
    --mount=type=cache,id=bookstore-npm,target=/root/.npm \
    CCACHE_DIR=/var/cache/ccache BOOKSTORE_REVISION="${REVISION}" ./bookstore package tree /out/programs && \
    DESTDIR=/out/debug cmake --install build/dist --prefix /usr --component debug && \
    deploy/image/split_tree.sh /out && \
    rm -rf build web/node_modules

FROM scratch AS debug-symbols
COPY --from=compile /out/debug/ /

FROM ${BASE_IMAGE} AS libraries
COPY --from=compile /out/libraries.txt /
COPY deploy/image/make_root.sh /
RUN /make_root.sh /libraries.txt /rootfs
# Replaces Debian's libicudata with a smaller copy.
COPY --from=compile /out/icu/ /rootfs/

FROM ${BASE_IMAGE} AS postgres-server
# JIT compilation is off, so LLVM is deleted: it is a third of the image.
RUN mkdir -p /etc/postgresql-common/createcluster.d && \
    echo 'create_main_cluster = false' >/etc/postgresql-common/createcluster.d/bookstore.conf && \
    apt-get update -qq && \
    DEBIAN_FRONTEND=noninteractive apt-get install -qq --no-install-recommends postgresql && \
    rm -rf /var/lib/apt/lists/* /var/cache/apt/* /etc/ssl/private/ssl-cert-snakeoil.key \
      /usr/lib/*/libLLVM* /usr/lib/*/libz3* /usr/lib/postgresql/*/lib/llvmjit* /usr/lib/postgresql/*/lib/bitcode

FROM postgres-server AS pgvector
RUN apt-get update -qq && \
    DEBIAN_FRONTEND=noninteractive apt-get install -qq --no-install-recommends dpkg-dev gcc libc6-dev make
COPY tools/log.sh tools/packages.sh tools/pgvector.sh tools/pgvector.sha256 /source/tools/
COPY deploy/postgres/build_pgvector.sh /source/deploy/postgres/
RUN /source/deploy/postgres/build_pgvector.sh /out

FROM postgres-server AS postgres
COPY --from=pgvector /out/ /
RUN useradd --uid 10001 --user-group --no-log-init --home-dir /var/lib/postgresql bookstore && \
    chown 10001:10001 /var/lib/postgresql && \
    ln -s /usr/lib/postgresql/*/bin/* /usr/local/bin/
COPY deploy/postgres/postgresql.conf deploy/postgres/pg_hba.conf /etc/bookstore/
COPY deploy/postgres/entrypoint.sh /usr/local/bin/
LABEL org.opencontainers.image.title="bookstore-postgres" \
      org.opencontainers.image.description="PostgreSQL with pgvector for the bookstore" \
      org.opencontainers.image.licenses="PostgreSQL"
ENV PGDATA=/var/lib/postgresql/data PGHOST=/tmp PGUSER=postgres PGDATABASE=bookstore
USER 10001:10001
EXPOSE 5432
# A fast shutdown. After SIGTERM, PostgreSQL would wait until every client has disconnected.
STOPSIGNAL SIGINT
ENTRYPOINT ["entrypoint.sh"]
CMD []

# The layers are ordered by how rarely they change.
FROM scratch AS bookstore
COPY --from=libraries /rootfs/ /
COPY --from=compile /out/model/ /usr/share/bookstore/model/
COPY --from=compile /out/programs/ /
ARG REVISION
# The output of `tools/release.sh version`.
ARG VERSION
LABEL org.opencontainers.image.title="bookstore" \
      org.opencontainers.image.description="The services and command-line tools of the bookstore checkout platform" \
      org.opencontainers.image.version="${VERSION}" \
      org.opencontainers.image.revision="${REVISION}" \
      org.opencontainers.image.licenses="Apache-2.0"
ENV PATH=/usr/bin:/usr/libexec/bookstore
USER 10001:10001
EXPOSE 8080
CMD ["bookstore", "--help"]
