# `./nokv package`: the archives, the Debian package, the driver, the wheel and the Maven modules, in target/packages. Every file has the
# time of the build's outputTimestamp and every archive one order, so that two builds of a commit give the same bytes.
# shellcheck shell=bash disable=SC2154  # the launcher sets root, state, java_home and jvm_options

# What the classes need, as `jdeps --print-module-deps` lists it but java.desktop, which only functions of libraries name that
# nothing calls; and jcmd and jfr, to look into a process.
runtime_modules=java.base,java.compiler,java.logging,java.management,java.naming,java.net.http,java.scripting
runtime_modules+=,java.security.jgss,java.sql,jdk.httpserver,jdk.jcmd,jdk.jfr,jdk.management,jdk.net,jdk.unsupported,jdk.zipfs

# The oldest update of Java without known security advisories. The packages contain the Java that builds them.
min_java_version=25.0.4

files=$root/build-tools/package
packages=$root/target/packages

# The first value of an element of the parent POM.
of_pom() {
  local line
  line=$(grep -m 1 "<$1>" "$root/pom.xml")
  line=${line#*"<$1>"}
  printf '%s' "${line%%"</$1>"*}"
}

# Warns if the JDK lacks security fixes, and fails if $1 is not empty: a release must not contain such a runtime.
check_java_version() {
  local found message
  found=$(sed -n 's/^JAVA_VERSION="\(.*\)"/\1/p' "$java_home/release")
  printf '%s\n' "$min_java_version" "$found" | sort -V -C && return
  message="the packages would contain Java $found from $java_home, which lacks the security fixes of $min_java_version; point JAVA_HOME at a newer JDK."
  [ -z "$1" ] || die 4 "$message"
  printf 'nokv: warning: %s\n' "$message" >&2
}

# Sets `python` to an interpreter that can build a wheel. Debian installs its modules only for its own.
find_python() {
  for python in python3 /usr/bin/python3; do
    "$python" -c 'import setuptools, wheel' 2>/dev/null && return
  done
  die 4 "packaging requires python3 with the modules setuptools and wheel."
}

package() {
  local program option check= record=
  for option in "$@"; do
    case $option in
      --check) check=yes ;;
      --record) record=yes ;;
      --help | -h)
        launcher_help
        return
        ;;
      *) die 2 "unknown option $option; package accepts --check and --record." ;;
    esac
  done
  case $(uname -s)-$(uname -m) in
    Linux-x86_64) ;;
    *) die 1 "packages can be built only on Linux x86-64, because they bundle the Java runtime of the build machine." ;;
  esac
  for program in tar gzip dpkg-deb sha256sum; do
    command -v "$program" >/dev/null || die 4 "packaging requires $program, which is not on the PATH."
  done
  find_python
  find_java
  find_maven
  [ -x "$java_home/bin/jlink" ] || die 4 "packaging requires jlink, which $java_home does not contain."
  check_java_version "$record"
  export TZ=UTC LC_ALL=C.UTF-8
  umask 022
  version=$(of_pom version)
  timestamp=$(of_pom project.build.outputTimestamp)
  SOURCE_DATE_EPOCH=$(date -d "$timestamp" +%s)
  export SOURCE_DATE_EPOCH
  stage=$state/package
  lock_tree
  rm -rf "$stage" "$packages"
  mkdir -p "$stage" || die 5 "cannot write to $stage"

  step "building all modules (takes minutes)" build_modules
  step "making the Java runtime" make_program
  if [ -n "$record" ]; then
    step "recording the classes of a run" record_classes
  fi
  step "preparing the classes for fast starts" archive_classes
  step "packing" pack
  (cd "$packages" && sha256sum -- * >SHA256SUMS)
  ls -d "$packages"/*
  [ -z "$check" ] || . "$files/check.bash"
  rm -rf "$stage"
}

# Not behind `||` or `if`, where the shell would go on after a command that fails.
step() { # label, function
  local code
  with_progress "$1" "$state/package.log" "$2"
  code=$?
  [ $code = 0 ] && return
  tail -n 25 "$state/package.log" >&2
  die 5 "packaging failed; the full output is in $state/package.log"
}

# From nothing, so that no class of an earlier build gets in. Not into the user's own repository, where the check would find the modules.
build_modules() {
  run_maven -B clean deploy -Dmaven.test.skip=true -Dmaven.install.skip=true -Dformatter.skip=true -pl nokv-cli,nokv-hadoop -am \
    -Dhadoop.jar.skip=false -DaltDeploymentRepository="packages::file://$stage/maven"
}

# The directory that an archive unpacks to: the launcher, the jars in the order of the class path, a Java runtime.
make_program() {
  set -e
  local entry class_path=
  program=$stage/nokv-$version
  mkdir -p "$program/bin" "$program/lib"
  cp "$root/nokv" "$program/bin/"
  cp "$root/LICENSE" "$program/"
  cp -r "$root/build-tools/licenses" "$root/scripts" "$program/"
  copy_monitoring "$program"
  copy_guide_files "$program"
  copy_manual "$program/manual"
  cp -r "$root/build-tools/help" "$program/lib/"
  local IFS=:
  for entry in "$root/nokv-cli/target/nokv-cli-$version.jar" $(cat "$root/nokv-cli/target/dependencies.classpath"); do
    cp -L "$entry" "$program/lib/"
    class_path=${class_path:+$class_path:}lib/${entry##*/}
  done
  unset IFS
  printf '%s\n' "$class_path" >"$program/lib/class-path"
  "$java_home/bin/jlink" --add-modules "$runtime_modules" --strip-java-debug-attributes --no-header-files --no-man-pages \
    --output "$program/runtime"
  mkdir "$stage/native" "$program/runtime/native"
  cd "$stage/native"
  "$java_home/bin/jar" xf "$(ls "$program"/lib/zstd-jni-*.jar)" linux/amd64
  "$java_home/bin/jar" xf "$(ls "$program"/lib/lz4-java-*.jar)" net/jpountz/util/linux/amd64
  cp linux/amd64/libzstd-jni-*.so "$program/runtime/native/libzstd-jni.so"
  cp net/jpountz/util/linux/amd64/liblz4-java.so "$program/runtime/native/"
  set_times "$program"
}

# Copies the alert rules and the dashboard to the directory monitoring in $1.
copy_monitoring() {
  mkdir "$1/monitoring"
  cp "$root/examples/monitoring/alerts.yaml" "$root/examples/monitoring/grafana-dashboard.json" "$1/monitoring/"
}

# Copies the files that the guides to gRPC and to datasets use to $1.
copy_guide_files() {
  mkdir -p "$1/proto/nokv"
  cp -r "$root/nokv-proto/src/main/proto/nokv/fsmeta" "$1/proto/nokv/"
  cp -r "$root/docs/guides/datasets" "$1/"
}

# Copies the manual to the new directory $1. The files that its pages link to keep their places relative to docs, so the links work.
copy_manual() {
  mkdir "$1"
  tar -C "$root" -cf - docs README.md SECURITY.md CONTRIBUTING.md LICENSE deploy/helm/nokv/values.yaml \
    build-tools/package/debian/{nokv,nokv-follow@,nokv-relay@}.service testing/integration/src/test/resources/releases/allowed-differences.txt \
    examples/monitoring examples/src/main/java nokv-proto/src/main/proto spec/README.md testing/allowed-exceptions.md testing/omitted-tests.txt \
    testing/source-checks/exempt-classes.txt | tar -C "$1" --no-same-owner -xf -
}

set_times() {
  chmod -R u=rwX,go=rX "$1"
  find "$1" -exec touch -h -d "$timestamp" {} +
}

# The list of the classes, and of the lambdas, that a run which does a bit of everything loads. A run loads a few more or less
# than the one before, so the list is kept with the sources: what is made from it is the same each time.
record_classes() {
  set -e
  cd "$stage/nokv-$version"
  runtime/bin/java -Xshare:off -XX:+UseSerialGC "${jvm_options[@]}" -XX:DumpLoadedClassList="$stage/loaded" \
    -cp "$(cat lib/class-path)" io.nokv.server.cli.TrainingRun
  grep -v '^@cp' "$stage/loaded" | sed 's/ id: .*//' | LC_ALL=C sort -u | gzip -9n >"$files/classes.gz"
}

# Prepared classes start the server in half the time. The archive holds for these jars with these times, wherever they lie.
archive_classes() {
  set -e
  gzip -dc "$files/classes.gz" >"$stage/classes"
  cd "$stage/nokv-$version"
  runtime/bin/java -Xshare:dump -Xms512m -Xmx512m -XX:+UseSerialGC "${jvm_options[@]}" -XX:SharedClassListFile="$stage/classes" \
    -XX:SharedArchiveFile=lib/classes.jsa -cp "$(cat lib/class-path)"
  set_times .
}

# A file of build-tools/package in its place, with the version in it.
place() { # mode, file, place
  mkdir -p "${3%/*}"
  sed "s/@VERSION@/$version/g" "$files/$2" >"$3"
  chmod "$1" "$3"
}

make_debian_package() {
  set -e
  local tree=$stage/debian script unit
  mkdir -p "$tree/usr/bin" "$tree/usr/sbin" "$tree/usr/lib" "$tree/usr/share/doc/nokv"
  cp -a "$stage/nokv-$version" "$tree/usr/lib/nokv"
  mv "$tree/usr/lib/nokv/LICENSE" "$tree/usr/share/doc/nokv/copyright"
  mv "$tree"/usr/lib/nokv/{licenses,manual} "$tree/usr/share/doc/nokv/"
  ln -s ../lib/nokv/bin/nokv "$tree/usr/bin/nokv"
  ln -s ../lib/nokv/bin/nokv "$tree/usr/sbin/mount.fuse.nokv"
  for unit in nokv.service nokv-follow@.service nokv-relay@.service; do
    place 644 "debian/$unit" "$tree/usr/lib/systemd/system/$unit"
  done
  mkdir -p "$tree/etc/nokv/follow" "$tree/etc/nokv/relay"
  place 644 nokv.json "$tree/usr/share/nokv/nokv.json"
  mv "$tree"/usr/lib/nokv/{monitoring,scripts,proto,datasets} "$tree/usr/share/nokv/"
  place 644 environment "$tree/etc/nokv/environment"
  place 644 debian/control "$tree/DEBIAN/control"
  place 644 debian/conffiles "$tree/DEBIAN/conffiles"
  for script in postinst prerm postrm; do
    place 755 "debian/$script" "$tree/DEBIAN/$script"
  done
  sed -i "s/@SIZE@/$(find "$tree" -type f -printf '%s\n' | awk '{ bytes += $1 } END { print int(bytes / 1024) }')/" "$tree/DEBIAN/control"
  (cd "$tree" && find . -path ./DEBIAN -prune -o -type f -print | LC_ALL=C sort | cut -c 3- | xargs md5sum) >"$stage/md5sums"
  mv "$stage/md5sums" "$tree/DEBIAN/md5sums"
  set_times "$tree"
  dpkg-deb --root-owner-group -Zgzip -z6 --build "$tree" "$packages"
}

# An archive of $2... below the directory $1, always with the same bytes.
archive() { # file, directory, entries and options of tar...
  local file=$1 directory=$2
  shift 2
  tar -C "$directory" --sort=name --owner=0 --group=0 --numeric-owner --mtime="$timestamp" --format=gnu -cf - "$@" |
    gzip -6n >"$file"
}

# From a copy of the sources, because the build writes into them. The times in the wheel come from SOURCE_DATE_EPOCH.
make_wheel() {
  mkdir "$stage/python"
  tar -C "$root/clients/python" --exclude=__pycache__ --exclude='*.egg-info' -cf - pyproject.toml src | tar -C "$stage/python" -xf -
  cp "$root/LICENSE" "$stage/python/"
  set_times "$stage/python"
  (cd "$stage/python" && "$python" -c 'import setuptools.build_meta as backend; backend.build_wheel("dist")')
  mv "$stage/python/dist/nokv-$version-py3-none-any.whl" "$packages/"
}

# Helm reads a plain archive of the chart's directory, so packaging does not need Helm.
make_chart() {
  if [ "$(grep -cxF -e "version: $version" -e "appVersion: $version" "$root/deploy/helm/nokv/Chart.yaml")" != 2 ]; then
    echo "set version and appVersion in deploy/helm/nokv/Chart.yaml to $version"
    return 1
  fi
  mkdir "$stage/helm"
  cp -r "$root/deploy/helm/nokv" "$stage/helm/"
  cp "$root/LICENSE" "$stage/helm/nokv/"
  copy_monitoring "$stage/helm/nokv"
  set_times "$stage/helm"
  archive "$packages/nokv-$version.tgz" "$stage/helm" nokv
}

# The libraries of Apache's Avatica server. The archive is unpacked in the installation directory.
make_avatica_addon() {
  local addon=$stage/addon/addons/avatica
  mkdir -p "$addon"
  cp "$root"/nokv-server/target/addons/avatica/*.jar "$addon/"
  cp "$root/build-tools/licenses/apache-2.0.txt" "$addon/"
  place 644 avatica-notice.txt "$addon/NOTICE.txt"
  set_times "$stage/addon"
  archive "$packages/nokv-avatica-$version.tar.gz" "$stage/addon" addons
}

pack() {
  set -eo pipefail
  mkdir -p "$packages"
  archive "$packages/nokv-$version-linux-x64.tar.gz" "$stage" "nokv-$version"
  archive "$packages/nokv-$version.tar.gz" "$stage" --exclude="nokv-$version/runtime" --exclude=classes.jsa "nokv-$version"
  make_debian_package
  make_wheel
  make_chart
  make_avatica_addon
  place 644 image/Dockerfile "$packages/Dockerfile"
  place 644 image/compose.yaml "$packages/compose.yaml"
  place 644 image/compose-cluster.yaml "$packages/compose-cluster.yaml"
  cp "$root/nokv-jdbc/target/nokv-jdbc-$version-all.jar" "$root/nokv-hadoop/target/nokv-hadoop-$version-all.jar" "$packages/"
  # The times of the publication would differ, and nobody needs them to take a release.
  archive "$packages/nokv-$version-maven.tar.gz" "$stage/maven" --exclude='maven-metadata*' io
}
