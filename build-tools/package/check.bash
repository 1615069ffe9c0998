# `./nokv package --check`: installs each package into a place of its own, where the source tree cannot be reached, and runs the
# main job from there. Needs unshare (util-linux) and Debian's dpkg; nothing outside of a temporary directory changes.
# shellcheck shell=bash disable=SC2154  # the launcher and package.bash set root, java_home, version, packages and files

scratch=$(mktemp -d)
servers=()
trap 'end_check' EXIT

end_check() {
  local code=$? server
  for server in ${servers[@]+"${servers[@]}"}; do
    kill "$server" 2>/dev/null
  done
  [ $code = 0 ] || printf 'nokv: what the check left is in %s\n' "$scratch" >&2
  [ $code != 0 ] || rm -rf "$scratch"
}

fails() {
  die 1 "the check failed: $*"
}

# Runs $2... in a mount namespace whose / is $1 as its root user, with the system's /dev and /proc.
inside() {
  local machine=$1
  shift
  mkdir -p "$machine/dev" "$machine/proc" "$machine/tmp"
  # shellcheck disable=SC2016  # for the inner shell
  exec unshare --user --map-root-user --mount bash -c '
    mount --rbind /dev "$0/dev" && mount --rbind /proc "$0/proc" || exit
    PATH=$PATH:/usr/sbin:/sbin # chroot is not on the PATH of an ordinary user
    exec chroot "$0" /usr/bin/env -i PATH=/usr/bin:/bin HOME=/tmp "$@"
  ' "$machine" "$@"
}

# Runs $@ where the source tree is an empty directory.
without_sources() {
  mkdir -p "$scratch/empty"
  # shellcheck disable=SC2016
  exec unshare --user --map-root-user --mount bash -c '
    mount --bind "$0" "$1" && cd "$2" && shift 2 && exec "$@"
  ' "$scratch/empty" "$root" "$scratch" "$@"
}

# Starts a server with "$@" and waits for its first line; sets `jdbc` to its URL.
start_server() {
  local ready started=${EPOCHREALTIME/./}
  exec 7< <("$@" --jdbc-port 0 --grpc-port 0 --http-port 0 2>"$scratch/server.log")
  server=$!
  servers+=("$server")
  read -r ready <&7 || fails "the server did not start: $(cat "$scratch/server.log")"
  printf '  the server was ready after %s ms\n' $(((${EPOCHREALTIME/./} - started) / 1000))
  jdbc=${ready#*jdbc=}
  jdbc=jdbc:nokv://${jdbc%% *}/default
  grpc=${ready#*grpc=}
  grpc=${grpc%% *}
}

end_server() {
  local code
  kill "$server"
  wait "$server"
  code=$?
  servers=()
  [ $code = 143 ] || fails "the server ended with $code: $(cat "$scratch/server.log")"
}

expect() { # what is expected, what came
  [ "$1" = "$2" ] || fails "expected '$1', got '$2'"
}

# A machine with bash, env, and the libraries that these and Java are linked with.
make_empty_machine() {
  local file
  mkdir -p "$1/bin" "$1/usr/bin" "$1/opt"
  cp "$(command -v bash)" "$1/bin/bash"
  cp "$(command -v env)" "$1/usr/bin/env"
  for file in $(ldd "$1/bin/bash" "$1/usr/bin/env" "$stage/nokv-$version/runtime/bin/java" \
    "$stage/nokv-$version/runtime/lib/server/libjvm.so" "$stage/nokv-$version/runtime/lib/"lib{java,zip,net,nio}.so |
    grep -o '/[^ ]*' | grep -v -e ':$' -e "^$stage" | sort -u); do
    mkdir -p "$1${file%/*}"
    cp -L "$file" "$1$file"
  done
}

check_archive() {
  printf 'The archive, on a machine with nothing but a shell:\n'
  local machine=$scratch/shell-only nokv=/opt/nokv-$version/bin/nokv
  make_empty_machine "$machine"
  tar -C "$machine/opt" -xzf "$packages/nokv-$version-linux-x64.tar.gz"
  diff -r "$root/build-tools/licenses" "$machine/opt/nokv-$version/licenses" || fails "the archive lacks licences"
  diff -r "$root/scripts" "$machine/opt/nokv-$version/scripts" || fails "the archive lacks the cluster scripts"
  diff -r "$root/docs/guides/datasets" "$machine/opt/nokv-$version/datasets" || fails "the archive lacks the sample inventory"
  diff -r "$root/docs" "$machine/opt/nokv-$version/manual/docs" || fails "the archive lacks the manual"
  [ -s "$machine/opt/nokv-$version/proto/nokv/fsmeta/v1/fsmeta.proto" ] || fails "the archive lacks fsmeta.proto"
  local archive
  for archive in "nokv-$version-linux-x64.tar.gz" "nokv-$version.tar.gz" "nokv-$version.tgz"; do
    expect 2 "$(tar -tzf "$packages/$archive" | grep -cE '^[^/]+/monitoring/(alerts.yaml|grafana-dashboard.json)$')"
  done
  (inside "$machine" $nokv quickstart /opt --data /tmp/quickstart) >"$scratch/out" 2>&1 || fails "quickstart: $(cat "$scratch/out")"
  grep -q 'Which files are the largest' "$scratch/out" || fails "quickstart: $(cat "$scratch/out")"
  start_server inside "$machine" $nokv server --data /tmp/data
  expect '"1"' "$(inside "$machine" $nokv sql "$jdbc" -q --format tsv -e 'SELECT 1 AS one' | tail -n 1)"
  check_driver
  check_modules
  check_wheel
  end_server
}

check_driver() {
  printf 'The driver, alone on the class path of a program:\n'
  expect by-driver "$(without_sources "$java_home/bin/java" -cp "$packages_copy/nokv-jdbc-$version-all.jar" "$scratch/Elsewhere.java" "$jdbc" by-driver)"
  printf '  it reads and writes\n'
}

check_wheel() {
  printf 'The wheel, in a Python program elsewhere:\n'
  if ! "$python" -c 'import fsspec, google.protobuf, grpc, pip' 2>/dev/null; then
    printf '  not checked: that needs pip, grpcio, protobuf and fsspec\n'
    return
  fi
  "$python" -m pip install --quiet --isolated --no-index --no-deps --disable-pip-version-check --target "$scratch/python" \
    "$packages/nokv-$version-py3-none-any.whl" >"$scratch/out" 2>&1 || fails "$(cat "$scratch/out")"
  expect by-wheel "$(PYTHONPATH=$scratch/python without_sources "$python" -c 'import fsspec, sys
fs = fsspec.filesystem("nokv", servers=sys.argv[1])
fs.pipe_file("/default/wheel", b"by-wheel")
print(fs.cat_file("/default/wheel").decode())' "$grpc")"
  printf '  it reads and writes\n'
}

# Writes the class path of a project that depends on the module $1 alone to $scratch/class-path.
resolve() {
  place 644 check/pom.xml "$scratch/project/pom.xml"
  (without_sources "$maven" -B -ntp -s "$scratch/settings.xml" -f "$scratch/project/pom.xml" -Dnokv.module="$1" \
    org.apache.maven.plugins:maven-dependency-plugin:3.11.0:build-classpath -Dmdep.outputFile="$scratch/class-path") \
    >"$scratch/out" 2>&1 || fails "$(cat "$scratch/out")"
}

check_modules() {
  local module
  printf 'The modules, from a Maven project elsewhere:\n'
  mkdir -p "$scratch/m2"
  tar -C "$scratch/m2" -xzf "$packages/nokv-$version-maven.tar.gz"
  sed -e "s|@DIRECTORY@|$scratch|" -e "s|@LIBRARIES@|${HOME}/.m2/repository|" "$files/check/settings.xml" >"$scratch/settings.xml"
  resolve nokv-cli
  expect "$(tr : '\n' <"$stage/nokv-$version/lib/class-path" | sed 's|.*/||' | sort)" \
    "$(tr : '\n' <"$scratch/class-path" | sed 's|.*/||' | sort)"
  [ -e "$scratch/m2/io/nokv/nokv-sql/$version/nokv-sql-$version-sources.jar" ] || fails "the sources are missing"
  resolve nokv-server
  expect "by-driver by-module" "$(without_sources "$java_home/bin/java" -cp "$(cat "$scratch/class-path")" "$scratch/Elsewhere.java" "$jdbc" by-module | xargs)"
  expect alone "$(without_sources "$java_home/bin/java" --enable-native-access=ALL-UNNAMED -cp "$(cat "$scratch/class-path")" "$scratch/Elsewhere.java" "jdbc:nokv:file:$scratch/embedded" alone)"
  printf '  remote and embedded\n'
  for module in nokv-client nokv-fsmeta; do
    resolve "$module"
    [ "$module" != nokv-client ] || ! grep -qE 'nokv-(base|lsm|raft)' "$scratch/class-path" || fails "nokv-client brings the server's modules"
    "$java_home/bin/javac" -proc:none -d "$scratch/$module" -cp "$(cat "$scratch/class-path")" "$files/check/ClientProgram.java" ||
      fails "a client does not compile with $module"
  done
  resolve nokv-client
  expect by-client "$(without_sources "$java_home/bin/java" -cp "$scratch/nokv-client:$(cat "$scratch/class-path")" ClientProgram "${grpc##*:}" 2>"$scratch/out")"
  printf '  the gRPC client alone\n'
}

check_archive_without_java() {
  printf 'The archive without Java, with the JDK of this machine:\n'
  tar -C "$scratch" -xzf "$packages/nokv-$version.tar.gz"
  expect '"1"' "$(JAVA_HOME=$java_home NOKV_AOT=off without_sources "$scratch/nokv-$version/bin/nokv" sql jdbc:nokv:mem:x -q --format tsv -e 'SELECT 1 AS one' | tail -n 1)"
  printf '  it answers\n'
}

# In a copy of this system: what is written there goes to memory and is gone with the mount namespace.
check_debian_package() {
  printf 'The Debian package, in a copy of this system:\n'
  if [ "$(id -u)" != 0 ] || ! command -v systemd-analyze >/dev/null ||
    ! command -v setpriv >/dev/null || ! command -v adduser >/dev/null; then
    printf '  not checked: that needs root, and a Debian with systemd\n'
    return
  fi
  mkdir -p "$scratch/copy"
  # shellcheck disable=SC2016  # for the inner shell
  unshare --mount bash -c '
    set -e
    mount -t tmpfs -o mode=755 tmpfs "$0"
    mkdir "$0/upper" "$0/work" "$0/root"
    mount -t overlay -o lowerdir=/,upperdir="$0/upper",workdir="$0/work" overlay "$0/root"
    mount --rbind /dev "$0/root/dev"
    mount --rbind /proc "$0/root/proc"
    mount -t tmpfs -o mode=1777 tmpfs "$0/root/tmp"
    cp "$1" "$2" "$0/root/tmp/"
    [ ! -e "$0/root$3" ] || mount -t tmpfs tmpfs "$0/root$3"
    exec chroot "$0/root" bash /tmp/debian.bash "/tmp/${1##*/}"
  ' "$scratch/copy" "$packages/nokv_${version}_amd64.deb" "$files/check/debian.bash" "$root" ||
    fails "the Debian package"
  printf '  it installs, serves, starts again, keeps its configuration in an upgrade and its data when removed\n'
}

packages_copy=$scratch/packages
mkdir "$packages_copy"
cp "$packages"/*.jar "$packages_copy"
cp "$files/check/Elsewhere.java" "$scratch"
check_archive
check_archive_without_java
check_debian_package
printf 'Every package works.\n'
