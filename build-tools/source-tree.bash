# What the launcher does in the source tree only: builds what is missing or stale, tests, packages. `nokv` reads this file.
# shellcheck shell=bash disable=SC2154  # the launcher sets root, state, java_home and class_path

help_of_own_commands() {
  print_lines <<'HELP'
This script runs NoKV from the source tree. It finds JDK 25 or newer, rebuilds anything that is out of date, and runs
the command. The first build takes a minute or two. `./nokv --help` lists the database commands.

Development commands:
  test [--quick | --system | --all] [--coverage] [--seed N] [TEST...] [ARGS]
                       Builds the project, runs a test tier, and lists the skipped tests with their reasons.
                         (default) the deterministic tests: units, models, simulations and SQL scripts
                         --quick   the same without the tests that take several seconds
                         --system  the tests in real time: servers, clusters, processes and external tools
                         --all     both tiers and the static analysis, with the slow tests and new seeds
                       To run only some tests, name them: ./nokv test WalTest EngineModelTest#method. --seed replays
                       a randomized test. --coverage writes a JaCoCo report for each module. -pl selects modules,
                       and -DNAME=VALUE sets a property for the tests. --new-seed draws a seed for the run, --failed
                       selects the classes that failed in the tier's last run, --repeat N runs each class N times,
                       and --shard I/N runs one of N parts. --compile builds what all tiers need, and runs no test.
                       --system --with-lint also runs the lint, in the CPU's idle time. Other options are passed to
                       Maven.
  lint                 Checks the format and the layer rules, and runs Error Prone and NullAway.
  build                Builds anything that is missing or out of date.
  driver               Builds the JDBC driver as a single jar for tools such as DBeaver and Spark, and prints its path.
  package [--check] [--record]
                       Builds the packages in target/packages: archives with and without Java, the Debian package, the
                       container build file, the driver and the Maven modules. --check installs and runs each package
                       in a separate directory. --record first regenerates the list of classes to preload at startup.
  format               Formats all Java sources.
  docs-reference       Regenerates the lists in docs/reference, and the recorded help, from the code.
  outdated             Lists the pinned libraries and Maven plugins that have a newer release.
  benchmark [ARGS]     Builds the benchmarks and runs one; --help lists them. For example, `namespace` compares NoKV
                       with PostgreSQL, HDFS and JuiceFS, `engine` compares the storage engine with RocksDB, and `raft`
                       compares replication with etcd, Ratis and SOFAJRaft.
  help launcher        Shows this help.

HELP
}

help_of_own_environment() {
  print_lines <<'HELP'
  MAVEN                The Maven executable (3.10 or newer). Default: mvn on the PATH, or ./mvnw if that is older or missing.
  MVNW_REPOURL         The Maven repository from which ./mvnw installs Maven. Without it, ./mvnw needs mvn or micromamba.
  CI                   If set, a test fails when a tool that it needs is missing. Otherwise the test is skipped.
  NOKV_BUILD=off       Disables automatic builds. A command fails if it would need one.
HELP
}

is_ready() { is_built; }
waits_for_startup_cache() { false; }

make_ready() {
  build
  read_class_path "$class_path_file" || die 5 "a library listed in $class_path_file is missing; run ./nokv build"
}

benchmark_class_path_file=$state/benchmark-class-path
file_systems_class_path_file=$state/file-systems-class-path

# ---- Maven -----------------------------------------------------------------------------------------------------

maven=
is_older_maven() { [[ $(JAVA_HOME=$java_home "$maven" --batch-mode --version 2>/dev/null) == *'Apache Maven 3.'[0-9].* ]]; }

find_maven() {
  maven=${MAVEN:-$(command -v mvn 2>/dev/null)}
  if [ -z "${MAVEN:-}" ] && [ -x "$root/mvnw" ] && { [ -z "$maven" ] || is_older_maven; } && "$root/mvnw" --can-install; then
    maven=$root/mvnw
    export MAVEN=$maven # for the scripts that install the tools of tests
  fi
  [ -n "$maven" ] || die 4 "Apache Maven 3.10 or newer is required to build, but mvn is not on the PATH." \
    "Install it, point MAVEN at it, or set MVNW_REPOURL to a Maven repository to download it."
  command -v "$maven" >/dev/null 2>&1 || die 4 "cannot run $maven, which MAVEN points to."
  # The toolchain plugin looks at this variable among others, so the build uses the JDK found here.
  export JAVA25_HOME=$java_home
  # Maven runs on the same JDK: the compiler then works inside of it instead of starting anew for each module.
  export JAVA_HOME=$java_home
  # A build ends before the optimizing compiler pays off, which would take more CPU time than all the rest.
  MAVEN_OPTS="-XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=240m ${MAVEN_OPTS:-}"
  [[ $MAVEN_OPTS == *-XX:+Use*GC* ]] || MAVEN_OPTS="-XX:+UseParallelGC $MAVEN_OPTS"
  [ ! -e /sys/kernel/mm/transparent_hugepage ] || MAVEN_OPTS="-XX:+UseTransparentHugePages -Xlog:pagesize=off $MAVEN_OPTS"
  export MAVEN_OPTS="-Xms512m $MAVEN_OPTS --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow"
}

run_maven() {
  local commit=
  [ ! -e "$root/.git" ] || commit=$(git -C "$root" describe --always --dirty --abbrev=10 --exclude '*' 2>/dev/null)
  (cd "$root" && exec "$maven" -ntp "$@" ${commit:+"-Dnokv.commit=$commit"})
}

# Until this shell ends or closes descriptor 8 no other one builds here: two builds delete each other's files.
lock_tree() {
  command -v flock >/dev/null 2>&1 || return 0
  mkdir -p "$state" || die 5 "cannot write to $state"
  exec 8>"$state/lock"
  flock -n 8 && return 0
  printf 'nokv: waiting for another build or test run in this source tree ...\n' >&2
  flock 8
}

# ---- Build -----------------------------------------------------------------------------------------------------

# Prints the jar of module $1 in directory $2, which may also hold its sources, its tests and jars of earlier versions.
jar_of() {
  local jar newest=
  for jar in "$root/$2/target/$1"-*.jar; do
    case $jar in
      *-sources.jar | *-tests.jar) ;;
      *) [ -n "$newest" ] && [ ! "$jar" -nt "$newest" ] || newest=$jar ;;
    esac
  done
  printf '%s' "$newest"
}

# Writes the class path of $2... into file $1. Libraries are linked or copied from Maven's repository, which others may not read.
# The modules are copied into a directory of this build: a server that runs goes on with its own whatever is built meanwhile.
write_class_path() {
  local file=$1 entry relative=
  shift
  mkdir -p "$state/lib/$build_time" || die 5 "cannot write to $state"
  local IFS=:
  for entry in $*; do
    case $entry in
      "$root"/*)
        cp -p "$entry" "$state/lib/$build_time/" || die 5 "cannot copy $entry to $state/lib"
        entry=${state#"$root"/}/lib/$build_time/${entry##*/}
        ;;
      *)
        [ -e "$state/lib/${entry##*/}" ] || ln -L "$entry" "$state/lib/" 2>/dev/null || cp -L "$entry" "$state/lib/" ||
          die 5 "cannot copy $entry to $state/lib"
        entry=${state#"$root"/}/lib/${entry##*/}
        ;;
    esac
    relative=${relative:+$relative:}$entry
  done
  printf '%s\n' "$relative" >"$file"
}

# True when the class path is there, complete, and not older than any source it was built from.
is_built() {
  [ -e "$state/built" ] && read_class_path "$class_path_file" || return 1
  [ -z "$(find "$root/pom.xml" "$root"/nokv-*/pom.xml "$root/sqlline/pom.xml" "$root"/nokv-*/src/main \
    "$root/sqlline/src/main" -newer "$state/built" -print 2>/dev/null | head -n 1)" ]
}

build() { # the modules to build, with those they need; is_done: what says that another process has done it
  local modules=${1:-nokv-cli} is_done=${2:-is_built} profile=
  case $modules in *file-systems*) profile=-Dfile-systems ;; esac
  [ "${NOKV_BUILD:-}" != off ] || die 5 "a build is needed, but NOKV_BUILD=off disables building."
  find_maven
  mkdir -p "$state" || die 5 "cannot write to $state"
  lock_tree
  if "$is_done"; then # by somebody else, while this one waited
    exec 8>&-
    return 0
  fi
  touch "$state/building"
  if ! with_progress "building" "$state/build.log" \
    run_maven -B -T 1C package -Dmaven.test.skip=true -Ddriver.jar.skip=true -Dformatter.skip=true $profile -pl "$modules" -am; then
    grep -E '^\[ERROR\]' "$state/build.log" | head -n 25 >&2
    die 5 "the build failed; the full output is in $state/build.log"
  fi
  build_time=$(date +%s)
  write_class_path "$class_path_file" "$(jar_of nokv-cli nokv-cli)" \
    "$(cat "$root/nokv-cli/target/dependencies.classpath")"
  mv "$state/building" "$state/built"
  case $modules in
    *benchmark*)
      write_class_path "$benchmark_class_path_file" "$(jar_of nokv-benchmark benchmark)" \
        "$(cat "$root/benchmark/target/dependencies.classpath")"
      ;;
  esac
  [ -z "$profile" ] || write_class_path "$file_systems_class_path_file" \
    "$(jar_of nokv-benchmark-file-systems benchmark/file-systems)" "$(cat "$root/benchmark/file-systems/target/dependencies.classpath")"
  rm -f "$state"/aot-*
  find "$state/lib" -mindepth 1 -maxdepth 1 -type d -mtime +7 -exec rm -r {} + # builds of last week
  exec 8>&-
  return 0
}

# The benchmarks bring peers along that nothing else needs, so they are built only when one is run.
benchmarks_are_built() {
  is_built && [ -r "$benchmark_class_path_file" ] &&
    [ -z "$(find "$root/benchmark/pom.xml" "$root/benchmark/src/main" "$root/benchmark/peers/pom.xml" \
      "$root/benchmark/peers/src/main" "$root/testing/postgres/src/main" "$state/built" \
      -newer "$benchmark_class_path_file" -print 2>/dev/null | head -n 1)" ]
}

file_systems_are_built() {
  benchmarks_are_built && [ -r "$file_systems_class_path_file" ] &&
    [ -z "$(find "$root/benchmark/file-systems/pom.xml" "$root/benchmark/file-systems/src/main" "$state/built" \
      -newer "$file_systems_class_path_file" -print 2>/dev/null | head -n 1)" ]
}

# True if the benchmark with these arguments runs HDFS or JuiceFS, which are among the default targets of `namespace`.
needs_file_systems() {
  [ "${1:-}" != job-commit ] || return 0
  [ "${1:-}" = namespace ] || return 1
  case " $* " in
    *" --help "* | *" -h "* | *" --address"*) return 1 ;;
    *hdfs* | *juicefs*) return 0 ;;
    *" --targets"*) return 1 ;;
  esac
}

# Builds the shaded jar of the module $1, whose property $2 skips that step.
build_shaded_jar() {
  find_maven
  mkdir -p "$state" || die 5 "cannot write to $state"
  lock_tree
  with_progress "building $1" "$state/$1.log" \
    run_maven -B -T 1C package -Dmaven.test.skip=true -Dformatter.skip=true "-D$2=false" -pl "$1" -am ||
    die 5 "the build failed; the full output is in $state/$1.log"
  exec 8>&-
}

# ---- Commands --------------------------------------------------------------------------------------------------

own_command() {
  case ${1:-} in
    test | lint | package | benchmark)
      # These must never reach the developer's own project or server.
      export AWS_EC2_METADATA_DISABLED=true
      unset NOKV_URL NOKV_USER
      export NOKV_CEILING_DIRECTORIES=$root:${TMPDIR:-/tmp}:/tmp
      # A stored login would make the developer's own server the default of the tests.
      export XDG_CONFIG_HOME=$state/test-config
      ;;
  esac
  case ${1:-} in
    test)
      shift
      . "$root/build-tools/test.bash"
      test_command "$@"
      exit $?
      ;;
    lint)
      [ $# -eq 1 ] || die 2 "lint takes no arguments."
      . "$root/build-tools/test.bash"
      lint_command
      exit $?
      ;;
    docs-reference)
      [ $# -eq 1 ] || die 2 "docs-reference takes no arguments."
      own_command test GeneratedListsTest RecordedHelpTest -Dnokv.rewrite=true
      ;;
    docs-images)
      [ $# -eq 1 ] || die 2 "docs-images takes no arguments."
      own_command test BenchmarkChartsTest 'ConsoleScreenshotsTest#screenshots' -Dnokv.rewrite=true
      ;;
    package)
      shift
      . "$root/build-tools/package/package.bash"
      package "$@"
      exit 0
      ;;
    format)
      find_java
      find_maven
      lock_tree
      run_maven -q -B process-sources -pl testing/format -Dformat.goal=format
      exit $?
      ;;
    driver)
      find_java
      build_shaded_jar nokv-jdbc driver.jar.skip
      ls "$root"/nokv-jdbc/target/nokv-jdbc-*-all.jar
      exit 0
      ;;
    outdated)
      find_java
      find_maven
      run_maven -B -N versions:display-property-updates versions:display-plugin-updates | grep -E '^\[(INFO|WARNING|ERROR)\] .*(->|ERROR)' ||
        printf 'Every pinned version is the newest release.\n'
      exit 0
      ;;
    build)
      find_java
      is_ready || make_ready
      prepare_fast_start wait
      exit 0
      ;;
    benchmark)
      shift
      find_java
      local file_systems=
      if [ "${1:-}" = spark ] && [[ " $* " != *" --help "* && " $* " != *" -h "* ]]; then
        "$root/build-tools/install-test-clients" --spark
        build_shaded_jar nokv-hadoop hadoop.jar.skip
        set -- "$@" --tools "$state" --jar "$(ls -t "$root"/nokv-hadoop/target/nokv-hadoop-*-all.jar | head -n 1)"
      fi
      if needs_file_systems "$@"; then
        file_systems_are_built || build nokv-cli,benchmark,benchmark/file-systems file_systems_are_built
        read_class_path "$file_systems_class_path_file"
        file_systems=:$class_path
      fi
      benchmarks_are_built || build nokv-cli,benchmark benchmarks_are_built
      read_class_path "$class_path_file"
      prepare_fast_start wait
      read_class_path "$benchmark_class_path_file"
      exec "$java_home/bin/java" ${collector:+"$collector"} "${jvm_options[@]}" -Xmx3g ${NOKV_JAVA_OPTS:-} \
        -Dnokv.launcher="$launcher" -cp "$class_path$file_systems" io.nokv.benchmark.Main "$@"
      ;;
  esac
}
