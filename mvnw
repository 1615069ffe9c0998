#!/usr/bin/env bash
# Runs a pinned release of Maven, and installs it into .nokv-build first. It is for machines with an older Maven, or none.
# The source is the Maven repository at the URL in MVNW_REPOURL, as in Apache's wrapper.
# Without that variable, an older Maven downloads the release: the one on the PATH, or else that of conda-forge through micromamba.
# `./mvnw --can-install` only reports by its exit code whether Maven is installed here or has a source.
set -eu
version=3.10.3
sha512=7d3df2acfb4fd2a6e0e2bd19509e336484cc7c205e6c26bdba4cf5656a6513ee64d97e8de0350eb484b8e905c9b4b0058b9a14086293fed788599b593a3c16ff
archive=apache-maven-$version-bin.tar.gz
case $0 in
  */*) root=$(CDPATH='' cd -P "${0%/*}" && pwd) ;;
  *) root=$PWD ;;
esac
home=$root/.nokv-build/maven-$version

die() {
  printf 'mvnw: %s\n' "$1" >&2
  exit 4
}

has() { command -v "$1" >/dev/null; }
can_install() { [ -x "$home/bin/mvn" ] || [ -n "${MVNW_REPOURL:-}" ] || has mvn || has micromamba; }

download() { # directory
  curl --fail --silent --show-error --location --retry 3 --speed-limit 1 --speed-time 60 --output "$1/$archive" \
    "${MVNW_REPOURL%/}/org/apache/maven/apache-maven/$version/$archive" || die "cannot download $archive; check MVNW_REPOURL."
}

# Any Maven knows its repository and the user's mirrors. The package of conda-forge depends on a JDK, which the caller already has.
download_with_maven() { # directory
  local older=mvn
  if ! has mvn; then
    micromamba create --yes --quiet --no-deps --prefix "$1/conda" --override-channels --channel conda-forge maven=3.9.16 >&2 ||
      die "cannot install Maven from conda-forge; set MVNW_REPOURL to a Maven repository."
    older=$1/conda/opt/maven/bin/mvn
  fi
  (cd "$1" && "$older" --batch-mode --quiet org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy \
    "-Dartifact=org.apache.maven:apache-maven:$version:tar.gz:bin" "-DoutputDirectory=$1" >&2) ||
    die "cannot download $archive; set MVNW_REPOURL to a Maven repository."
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
  if [ -n "${MVNW_REPOURL:-}" ]; then download "$draft"; else download_with_maven "$draft"; fi
  [ "$(sha512sum <"$draft/$archive")" = "$sha512  -" ] || die "the download of $archive has a wrong checksum; check the Maven repository."
  mkdir "$draft/maven"
  tar -xzf "$draft/$archive" -C "$draft/maven" --strip-components=1
  mv -T "$draft/maven" "$home" 2>/dev/null || [ -x "$home/bin/mvn" ] || die "cannot create $home; delete it, and try again."
  rm -rf "$draft"
fi
exec "$home/bin/mvn" "$@"
