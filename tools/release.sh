#!/usr/bin/env bash
# The steps of .github/workflows/release.yml.
set -euo pipefail
shopt -s inherit_errexit
ROOT=$(cd -- "$(dirname -- "${BASH_SOURCE[0]}")/.." && pwd)
# shellcheck source=tools/log.sh
source "$ROOT/tools/log.sh"

VERSION=$(sed -n 's/^project(bookstore VERSION \([^ ]*\).*/\1/p' "$ROOT/CMakeLists.txt")
readonly VERSION CHART=$ROOT/deploy/helm/bookstore
readonly CHANGELOG=${RELEASE_CHANGELOG:-$ROOT/CHANGELOG.md} # Tests replace it.

usage() {
  cat <<'TEXT'
Usage: tools/release.sh STEP
  version                          Print the version, which CMakeLists.txt defines.
  check [TAG]                      Check that the chart, the changelog and TAG have that version.
                                   With TAG, the changelog must also have its release date.
  packages DIR [OPTION...]         Build the Debian packages, with options of `./bookstore package`.
  images DIR REGISTRY [OPTION...]  Build and push both images, with options of `podman build`.
  chart DIR REGISTRY [OPTION...]   Pack and push the chart, with options of `helm push`.
  publish DIR                      Write SHA256SUMS and create the GitHub release.
DIR collects the files of the release. REGISTRY is HOST/OWNER.
The steps that push or publish fail while the version is unreleased.
TEXT
}

usage_error() { usage >&2 && exit 64; }

changelog_entry() { awk -v version="$VERSION" '/^## / { inside = $2 == version; next } inside' "$CHANGELOG"; }

changelog_date() { awk -v version="$VERSION" '/^## / && $2 == version && $3 == "-" { print $4 }' "$CHANGELOG"; }

step_version() { echo "$VERSION"; }

step_check() {
  local field
  [[ ${1-v$VERSION} == "v$VERSION" ]] || die "the tag is '$1', but the version in CMakeLists.txt needs 'v$VERSION'"
  # Helm cannot read the version from another file, and the chart must be installable from a clone.
  for field in version appVersion; do
    grep -qxF "$field: $VERSION" "$CHART/Chart.yaml" || die "Chart.yaml needs '$field: $VERSION'"
  done
  [[ -n $(changelog_entry) && $(changelog_date) =~ ^(Unreleased|[0-9]{4}-[0-9]{2}-[0-9]{2})$ ]] ||
    die "CHANGELOG.md needs the section '## $VERSION - Unreleased' or '## $VERSION - YYYY-MM-DD'"
  [[ $# == 0 || $(changelog_date) != Unreleased ]] ||
    die "CHANGELOG.md marks $VERSION as unreleased; replace 'Unreleased' with the date of the release"
}

step_packages() {
  local file
  DEB_VERSION=$VERSION "$ROOT/bookstore" package deb "$@"
  # GitHub replaces a tilde in a file's name, which would then differ from the name in SHA256SUMS.
  cd -- "$1"
  for file in *~*.deb; do mv -- "$file" "${file//\~/.}"; done
}

step_images() {
  local target revision
  local -A images=([bookstore]=$2/bookstore:$VERSION [postgres]=$2/bookstore-postgres:$VERSION)
  revision=$(git -C "$ROOT" rev-parse --short HEAD)
  make_folder "$1"
  # Nothing is pushed unless both builds succeed.
  for target in bookstore postgres; do
    podman build --file "$ROOT/Containerfile" --target "$target" --tag "${images[$target]}" \
      --build-arg "VERSION=$VERSION" --build-arg "REVISION=$revision" "${@:3}" "$ROOT"
  done
  for target in bookstore postgres; do
    podman push --digestfile "$WORK/digest" "${images[$target]}" >&2
    echo "${images[$target]}@$(<"$WORK/digest")"
  done >"$1/images.txt"
}

# The published chart uses the published images by default.
step_chart() {
  cp -r -- "$CHART" "$WORK/bookstore"
  sed -i -e "/^image:/,/repository:/ s|repository:.*|repository: $2/bookstore|" \
    -e "/^postgres:/,/repository:/ s|repository:.*|repository: $2/bookstore-postgres|" "$WORK/bookstore/values.yaml"
  "$ROOT/tools/pinned.sh" helm package "$WORK/bookstore" --destination "$1"
  "$ROOT/tools/pinned.sh" helm push "$1/bookstore-$VERSION.tgz" "oci://$2/charts" "${@:3}"
}

step_publish() {
  local files=https://github.com/${GITHUB_REPOSITORY:?must be OWNER/NAME}/blob/v$VERSION
  (cd -- "$1" && sha256sum -- *.deb "bookstore-$VERSION.tgz" images.txt >SHA256SUMS)
  # The relative links of the changelog become links to the tagged files.
  changelog_entry | sed -E "s|\]\(([^):]+)\)|]($files/\1)|g" |
    gh release create "v$VERSION" --verify-tag --title "Bookstore $VERSION" --notes-file - "$1"/*
}

case ${1-} in
  --help | -h) usage && exit ;;
  version | check) ;;
  packages | publish) (($# >= 2)) || usage_error ;;
  images | chart) (($# >= 3)) || usage_error ;;
  *) usage_error ;;
esac
case $1 in images | chart | publish) step_check "v$VERSION" ;; esac
WORK=$(mktemp -d)
trap 'rm -rf -- "$WORK"' EXIT
"step_$1" "${@:2}"
