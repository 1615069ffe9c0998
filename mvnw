#!/usr/bin/env bash
# Runs a pinned release of Maven, and installs it into .nokv-build first. It is for machines without Maven.
# The source is the Maven repository at the URL in MVNW_REPOURL, as in Apache's wrapper, or else conda-forge through micromamba.
# `./mvnw --can-install` only reports by its exit code whether Maven is installed here or has a source.
set -eu
version=3.9.11
sha512=bcfe4fe305c962ace56ac7b5fc7a08b87d5abd8b7e89027ab251069faebee516b0ded8961445d6d91ec1985dfe30f8153268843c89aa392733d1a3ec956c9978
case $0 in
  */*) root=$(CDPATH='' cd -P "${0%/*}" && pwd) ;;
  *) root=$PWD ;;
esac
home=$root/.nokv-build/maven-$version

die() {
  printf 'mvnw: %s\n' "$1" >&2
  exit 4
}

can_install() { [ -x "$home/bin/mvn" ] || [ -n "${MVNW_REPOURL:-}" ] || command -v micromamba >/dev/null; }

download() { # directory
  local archive=apache-maven-$version-bin.tar.gz
  curl --fail --silent --show-error --location --retry 3 --speed-limit 1 --speed-time 60 --output "$1/$archive" \
    "${MVNW_REPOURL%/}/org/apache/maven/apache-maven/$version/$archive" || die "cannot download $archive; check MVNW_REPOURL."
  [ "$(sha512sum <"$1/$archive")" = "$sha512  -" ] || die "the download of $archive has a wrong checksum; check MVNW_REPOURL."
  mkdir "$1/maven" && tar -xzf "$1/$archive" -C "$1/maven" --strip-components=1
}

# The package depends on a JDK, which the caller already has.
take_from_conda() { # directory
  micromamba create --yes --quiet --no-deps --prefix "$1/conda" --override-channels --channel conda-forge "maven=$version" >&2 ||
    die "cannot install Maven $version from conda-forge; set MVNW_REPOURL to a Maven repository."
  mv "$1/conda/opt/maven" "$1/maven"
}

if [ "${1:-}" = --can-install ]; then
  can_install
  exit
fi
if [ ! -x "$home/bin/mvn" ]; then
  can_install || die "cannot install Maven; set MVNW_REPOURL to the URL of Maven Central or of a mirror, or install micromamba."
  mkdir -p "${home%/*}"
  # The rename publishes a complete installation, also if two processes install at once.
  draft=$(mktemp -d "$home.XXXXXX")
  trap 'rm -rf "$draft"' EXIT
  if [ -n "${MVNW_REPOURL:-}" ]; then download "$draft"; else take_from_conda "$draft"; fi
  mv -T "$draft/maven" "$home" 2>/dev/null || [ -x "$home/bin/mvn" ] || die "cannot create $home; delete it, and try again."
  rm -rf "$draft"
fi
exec "$home/bin/mvn" "$@"
