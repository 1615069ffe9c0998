# ./nokv test and ./nokv lint. Maven compiles all modules in parallel, and io.nokv.testing.runner.TestRunner runs the tests.
# shellcheck shell=bash disable=SC2154  # the launcher sets root, state and java_home

# Adds the modules that have the test class $1 to `modules`; false when none has it.
find_test() {
  local file found=1
  shopt -s globstar nullglob
  for file in "$root"/{*,testing/*}/src/test/java/**/"$1.java"; do
    file=${file#"$root"/}
    modules=${modules:+$modules,}${file%%/src/*}
    found=0
  done
  return $found
}

# True if the file $1 records a build of all tests that is newer than every source, and no module has been cleaned since.
tests_are_built() {
  [ -e "$1" ] && [ -e "$root/testing/runner/target/test.classpath" ] && [ -e "$root/testing/source-checks/target/test.classpath" ] &&
    [ -z "$(find "$root"/{.,*,*/*}/pom.xml "$root"/{*,*/*}/src -newer "$1" -print 2>/dev/null | head -n 1)" ]
}

# Compiles `modules` and those that they need, or all. With $1 = shaded, it also builds the driver and the Hadoop file system as single jars.
build_tests() {
  local stamp=$state/tests-built-$1 jars=(-Ddriver.jar.skip=true)
  [ "$1" != shaded ] || jars=(-Dhadoop.jar.skip=false)
  if [ ${#maven_options[@]} = 0 ] && { tests_are_built "$stamp" || tests_are_built "$state/tests-built-shaded"; }; then
    return 0
  fi
  mkdir -p "$state" && touch "$stamp.new" || die 5 "cannot write to $state"
  # Maven keeps the copy of a deleted resource, and JUnit fails on a service whose class is gone.
  rm -rf "$root"/{*,*/*}/target/test-classes/META-INF/services
  if ! with_progress "compiling the tests" "$state/build.log" run_maven -B ${threads[@]+"${threads[@]}"} package -DskipTests -Dformatter.skip=true \
    "${jars[@]}" ${modules:+-pl "$modules,testing/runner" -am} ${maven_options[@]+"${maven_options[@]}"}; then
    grep -E '^\[(ERROR|WARNING)\]' "$state/build.log" | head -n 40 >&2
    die 5 "the build failed; the full output is in $state/build.log"
  fi
  [ -n "$modules" ] || mv "$stamp.new" "$stamp"
}

# Runs the suite $1 in `modules`. The other arguments are names of tests, and options for their JVMs.
run_tests() {
  local common=$root/nokv-common/target runner=$root/testing/runner/target libraries= jar
  local driver=missing hadoop=missing
  for jar in "$root"/nokv-jdbc/target/*-all.jar; do [ ! "$jar" -nt "$driver" ] || driver=$jar; done
  for jar in "$root"/nokv-hadoop/target/*-all.jar; do [ ! "$jar" -nt "$hadoop" ] || hadoop=$jar; done
  [ ! -r "$runner/test.classpath" ] || libraries=$(<"$runner/test.classpath")
  (cd "$root" && exec "$java_home/bin/java" -XX:+UseSerialGC -XX:TieredStopAtLevel=1 \
    -cp "$runner/test-classes:$common/test-classes:$common/classes:$libraries" \
    io.nokv.testing.runner.TestRunner "$1" "$modules" "-Ddriver.jar=$driver" "-Dhadoop.jar=$hadoop" "${@:2}")
}

# Writes and lists the coverage reports of `modules` and of those that they need, or of all.
report_coverage() {
  rm -rf "$root"/{*,*/*}/target/site/jacoco
  run_maven -B -q -Pcoverage -Dformatter.skip=true compile jacoco:report ${modules:+-pl "$modules" -am} &&
    find "$root"/{nokv-*,sqlline}/target -path '*/site/jacoco/index.html' 2>/dev/null
  [ -e "$root/nokv-base/target/site/jacoco/index.html" ]
}

check_format() {
  with_progress "checking the format" "$state/format.log" run_maven -B -q process-sources -pl testing/format && return 0
  head -n 5 "$state/format.log" >&2
  printf 'nokv: the format check failed; run ./nokv format\n' >&2
  return 1
}

modules=
threads=(-T 1C)
maven_options=()

run_lint() {
  local code=0 modules=
  check_format || code=1
  run_tests lint || code=1
  return $code
}

lint_command() {
  find_java
  find_maven
  lock_tree
  build_tests plain
  run_lint
}

build_releases() {
  local target=$root/testing/integration/target
  (cd "$root" && exec "$java_home/bin/java" -XX:+UseSerialGC -XX:TieredStopAtLevel=1 \
    -cp "$target/test-classes:$(<"$target/test.classpath")" io.nokv.server.releases.ReleaseBuilds)
}

# Runs the system tier with the arguments $@. Its tests wait much, so the lint and the builds of releases use the CPU's idle time.
# A failed build of a release is reported by the tests that need it.
run_system_tier_with_lint() {
  local code=0
  set -m # The background work gets a process group, by which it can be ended.
  (
    chrt --idle -p 0 "$BASHPID" 2>/dev/null || renice -n 19 -p "$BASHPID" >/dev/null
    run_lint || code=1
    # A shard may need only some of the releases.
    [[ " $* " == *" --shard="* && " $* " != *" --shard=1/1 "* ]] || build_releases
    exit $code
  ) </dev/null >"$state/lint.log" 2>&1 &
  set +m
  # shellcheck disable=SC2064  # the pid is known now
  trap "kill -- -$! 2>/dev/null" EXIT
  run_tests system "$@" || code=$?
  wait $! || code=1
  trap - EXIT
  cat "$state/lint.log"
  return $code
}

test_command() {
  local tier= coverage= only_compiles= with_lint= jars=plain code name names=() arguments=()
  find_java
  find_maven
  while [ $# -gt 0 ]; do
    case $1 in
      --help | -h)
        launcher_help
        return 0
        ;;
      --quick | --system | --all)
        [ "${tier:-$1}" = "$1" ] || die 2 "$tier and $1 cannot be combined."
        tier=$1
        ;;
      --compile) only_compiles=yes jars=shaded ;;
      --with-lint) with_lint=yes ;;
      --coverage)
        coverage=yes
        maven_options+=(-Pcoverage)
        arguments+=("-javaagent:$state/jacoco-agent.jar=destfile=$state/jacoco.exec,includes=io.nokv.*,excludes=io.nokv.proto.*")
        ;;
      --seed)
        [ $# -gt 1 ] || die 2 "--seed requires a value: the seed that the failed test printed."
        shift
        arguments+=("-Dnokv.seed=$1")
        ;;
      --new-seed | --failed | --repeat=* | --shard=*) arguments+=("$1") ;;
      --repeat | --shard)
        [ $# -gt 1 ] || die 2 "$1 requires a value, as in --repeat 20 or --shard 1/4."
        arguments+=("$1=$2")
        shift
        ;;
      -pl | --projects)
        [ $# -gt 1 ] || die 2 "$1 requires a value: the directories of modules, separated by commas."
        shift
        modules=${modules:+$modules,}$1
        ;;
      -am) ;;
      -T* | --threads*)
        threads=()
        maven_options+=("$1")
        ;;
      -Dmaven.surefire.debug) arguments+=("-agentlib:jdwp=transport=dt_socket,server=y,suspend=y,address=127.0.0.1:5005") ;;
      -Dtest=*) IFS=, read -r -a name <<<"${1#*=}" && names+=("${name[@]}") ;;
      -Dspark | -Dfile-systems | -Dmaven.*) maven_options+=("$1") ;;
      -D* | -X[Xm]*) arguments+=("$1") ;;
      [A-Z]*) names+=("$1") ;;
      *) maven_options+=("$1") ;;
    esac
    shift
  done
  for name in ${names[@]+"${names[@]}"}; do
    find_test "${name%%#*}" || die 2 "there is no test class ${name%%#*}."
    tier=${tier:---named}
  done
  [ -z "$with_lint" ] || [ "$tier:$modules$coverage" = --system: ] ||
    die 2 "--with-lint requires --system, and cannot be combined with names of tests, -pl or --coverage."
  case $tier:$modules in
    --system:* | --all:* | --named:*nokv-jdbc* | --named:*nokv-hadoop*) jars=shaded ;;
  esac
  lock_tree
  # A client that cannot be installed is reported by its test.
  if [ "$tier" = --all ] && [[ -z $modules || $modules == *integration* || $modules == *hadoop* ]]; then
    "$root/build-tools/install-test-clients" --all
  fi
  [ -z "$coverage" ] || rm -f "$state/jacoco.exec"
  build_tests $jars
  [ -z "$only_compiles" ] || return 0
  if [ -n "$with_lint" ]; then
    run_system_tier_with_lint ${arguments[@]+"${arguments[@]}"}
    return
  fi
  tier=${tier:---default}
  run_tests "${tier#--}" ${names[@]+"${names[@]}"} ${arguments[@]+"${arguments[@]}"}
  code=$?
  [ "$tier" != --all ] || [ -n "$modules" ] || [ ${#names[@]} != 0 ] || check_format || code=1
  [ -z "$coverage" ] || report_coverage || code=5
  return $code
}
