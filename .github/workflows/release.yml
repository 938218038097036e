name: Release

on:
  push:
    tags: ['v[0-9]+.[0-9]+.[0-9]+']

permissions:
  contents: read

env:
  REGISTRY_HOST: ${{ vars.REGISTRY_HOST }}

jobs:
  packages:
    runs-on: ubuntu-latest
    timeout-minutes: 240
    container:
      image: node:20-bookworm  # The packages depend on the libraries of Debian 12.
      options: --init
    steps:
      - uses: actions/checkout@v4
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: ': "${REGISTRY_HOST:?set this repository variable; see CONTRIBUTING.md}"'
      - run: tools/release.sh check "$GITHUB_REF_NAME"
      - run: ./bookstore test
      - run: tools/release.sh packages build/assets
      - uses: actions/upload-artifact@v4
        with:
          name: packages
          path: build/assets

  publish:
    needs: packages
    runs-on: ubuntu-latest
    timeout-minutes: 240
    permissions:
      contents: write
      packages: write
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v4
        with:
          name: packages
          path: build/assets
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - name: Sign in to the registry
        env:
          TOKEN: ${{ github.token }}
        run: |
          podman login "$REGISTRY_HOST" --username "$GITHUB_ACTOR" --password-stdin <<<"$TOKEN"
          tools/pinned.sh helm registry login "$REGISTRY_HOST" --username "$GITHUB_ACTOR" --password-stdin <<<"$TOKEN"
      - run: tools/release.sh images build/assets "$REGISTRY_HOST/${GITHUB_REPOSITORY_OWNER,,}"
      - run: tools/release.sh chart build/assets "$REGISTRY_HOST/${GITHUB_REPOSITORY_OWNER,,}"
      - run: tools/release.sh publish build/assets
        env:
          GH_TOKEN: ${{ github.token }}
