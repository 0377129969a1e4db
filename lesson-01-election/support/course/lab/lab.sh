#!/bin/sh
# Runs the commands that students use. The script 'lab' in each lesson calls this script with the directory
# of the lesson and its own arguments.
#
# The first call compiles the lessons with Maven. Later calls start Java directly, and Maven runs
# again only if a file outside of src/exercise has changed. The student's files are compiled in
# memory: see io.raftlessons.course.lab.Lab.
set -u
unset CDPATH

here=$0
lesson=$(cd "$1" && pwd) || exit 1
shift
root=$(dirname "$lesson")
# Lists the scenarios whose names differ from those of their scripts.
scenarios=$root/lesson-01-election/support/course/resources/io/raftlessons/course/trace/scenarios.txt

fail() {
  printf 'lab: %s\n' "$1" >&2
  exit 2
}

usage() {
  cat <<END
Usage: ./lab [COMMAND]

  ./lab                  grades all exercises of this lesson
  ./lab $n.3              says which method to write in exercise $n.3, and then grades it
  ./lab start $n.3        puts this method into your file. start --all adds those of all exercises
  ./lab solution $n.3     prints the reference's method when yours passes, or with --now
  ./lab watch [$n.3]      grades again whenever you save a file, until you press Ctrl-C
  ./lab debug [$n.3]      waits for a debugger before it grades
  ./lab duplicateVotesCountOnce
                         runs only this graded test, and shows all that your code printed
  ./lab hint $n.3         prints the next of three hints
  ./lab bug E10          puts a known bug into the reference and runs the tests that detect it
  ./lab hunt             runs your own tests (My...Test.java) against all bugs of this lesson
  ./lab trace figure8    makes a page that shows a scenario step by step, and opens it
  ./lab play             opens a page on which you steer the servers by hand, and explains it
  ./lab play figure8     plays a scenario, and you continue it. A number plays random steps
  ./lab play --mine      plays with your servers, and --bug E10 with servers that have this bug
  ./lab reference VotingTest
                         runs a test on the reference
  ./lab help             prints this text

You write the files in src/exercise/java. The exit code is 0 if nothing failed, 1 if a test failed
or your files do not compile, and 2 if the command is wrong.
END
}

# Bugs, scenarios and tests are files. If this lesson has no such file, the command runs in the lesson
# that has it.
use_lesson_with() { # pattern for the path below src
  for directory in "$lesson" "$root"/lesson-0[1-5]-*; do
    if [ -n "$(cd "$directory/src" && find . -path "./$1")" ]; then
      use_lesson "$directory"
      return
    fi
  done
}

# Answers at once if there is no such exercise, instead of compiling first.
use_lesson_of_exercise() { # id
  ids=$(sed -n 's/^id: //p' "$root"/lesson-0[1-5]-*/src/exercise/exercises.txt)
  printf '%s\n' "$ids" | grep -qxF -e "$1" ||
    fail "there is no exercise '$1'. The exercises are $(printf '%s' "$ids" | tr '\n' ' ')"
  use_lesson "$(echo "$root/lesson-0${1%%.*}"-*)"
}

use_lesson_of_scenario() { # name
  script=$(sed -n "s/^$1 [^ ]* //p" "$scenarios")
  use_lesson_with "test/scripts/${script:-$1}.script"
}

use_lesson() { # directory
  if [ -d "$1" ] && [ "$1" != "$lesson" ]; then
    lesson=$1
    printf 'lab: running this in %s\n' "$(basename "$lesson")" >&2
  fi
}

find_java() {
  if [ -n "${JAVA_HOME:-}" ] && [ -x "$JAVA_HOME/bin/java" ]; then
    java=$JAVA_HOME/bin/java
  else
    java=$(command -v java) || fail "there is no java: install a JDK, 17 or later, or set JAVA_HOME"
  fi
}

# Prints the sources of this lesson and of the earlier ones.
sources() { # conditions for find
  for other in "$root"/lesson-0*; do
    find "$other" \( -path "$other/src/exercise" -o -path "$other/target" -o -path "$other/raft-data" \) -prune -o \
      -type f \( -path "$other/pom.xml" -o -path "$other/src/*" -o -path "$other/support/*" -o -path "$other/tools/*" \) \
      ! -name '.*' ! -name '*~' "$@" -print
    [ "$other" != "$lesson" ] || break
  done
  find "$root/pom.xml" "$@" -print
}

is_built() {
  [ -f "$state/classpath" ] && [ -d "$lesson/target/test-classes" ] &&
    [ -z "$(sources -newer "$state/sources")" ] &&
    sources | cmp -s - "$state/sources"
}

build() {
  if [ -f "$state/classpath" ]; then
    printf 'Files outside of src/exercise have changed: compiling with Maven ...\n'
  else
    printf 'First call: compiling with Maven. This takes a minute, and longer if Maven has to download.\n'
  fi
  mkdir -p "$state"
  rm -f "$state/classpath"
  sources > "$state/sources" # files that change after this one are compiled again
  choose_maven
  (
    cd "$root" && "$maven" -B -Dspotless.check.skip=true -Dlint.failOnWarning=false \
      -pl "$(basename "$lesson")" -am test-compile \
      dependency:build-classpath -Dmdep.outputFile=target/lab/dependencies 2>&1
    echo "status $?"
  ) | tee "$state/maven.log" | progress
  if [ "$(tail -n 1 "$state/maven.log")" != "status 0" ]; then
    grep -e '^\[ERROR\]' "$state/maven.log" | head -n 15
    fail "Maven failed. Its complete output is in $state/maven.log"
  fi
  printf '%s' "$lesson/target/test-classes:$lesson/target/classes:" |
    cat - "$state/dependencies" | pack > "$state/classpath"
  # Java archives the classes that a grading loads, so that later calls need not load and verify them.
  (start_java "-XX:ArchiveClassesAtExit=$state/classes.jsa" "" rehearse) > "$state/rehearsal.log" 2>&1
}

# Replaces the directories of a class path by jars, because Java's archives contain only classes from jars.
pack() {
  rm -f "$state/classes.jsa"
  tr : '\n' | while IFS= read -r entry || [ -n "$entry" ]; do
    if [ -d "$entry" ]; then
      jar=$state/$(printf '%s' "${entry#"$root/"}" | tr / -).jar
      "${java%java}jar" --create --no-compress --file "$jar" -C "$entry" . && entry=$jar
    fi
    printf '%s\n' "$entry"
  done | paste -s -d : -
}

choose_maven() {
  if (cd "$root" && ./mvnw -v) > "$state/maven.log" 2>&1; then
    maven=./mvnw
  elif command -v mvn > /dev/null; then
    maven=mvn
  else
    cat "$state/maven.log"
    fail "the Maven wrapper could not fetch Maven, and there is no mvn on the path"
  fi
}

# Shortens the output of Maven to a line for each lesson and a dot for every 20 downloads.
progress() {
  downloads=0
  while IFS= read -r line; do
    case $line in
      '[INFO] Building lesson-'*)
        line=${line#'[INFO] Building '}
        printf '  %s\n' "${line%% *}"
        ;;
      *'Downloaded from'*)
        downloads=$((downloads + 1))
        [ $((downloads % 20)) -ne 0 ] || printf '.'
        ;;
    esac
  done
}

# Replaces this shell by Java, so that signals for the shell reach Java.
start_java() { # option for the archive of classes, other options, arguments
  archive=$1 others=$2
  shift 2
  cd "$lesson" || exit 1
  # shellcheck disable=SC2086 # options are words without spaces
  exec "$java" "$archive" -Xlog:disable -ea -Xmx768m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Dfile.encoding=UTF-8 \
    -XX:+IgnoreUnrecognizedVMOptions -XX:+UseTransparentHugePages -Dtest.seconds=12 -Dsim.log=WARN $others \
    -cp "$(cat "$state/classpath")" io.raftlessons.course.lab.Lab "$@"
}

run() {
  find_java
  state=$lesson/target/lab
  is_built || build >&2
  start_java "-XX:SharedArchiveFile=$state/classes.jsa" "$options" "$@"
}

# Java keeps running and grades whenever an exercise is saved. It ends with status 3 if it must be
# started again.
watch() {
  case ${1:-} in
    [1-9].*) use_lesson_of_exercise "$1" ;;
  esac
  while :; do
    (run watch "$@")
    status=$?
    [ "$status" -eq 3 ] || exit "$status"
  done
}

debug() {
  port=${LAB_PORT:-5005}
  cat <<END
Set a breakpoint in your file, then attach a debugger to port $port of this machine:
  IntelliJ IDEA  run the configuration "Attach to lab debug"
  VS Code        the same, under Run and Debug
Java waits until the debugger is attached. LAB_PORT=5006 ./lab debug uses another port.
END
  options="$options -agentlib:jdwp=transport=dt_socket,server=y,suspend=y,address=127.0.0.1:$port"
  run "$@"
}

trace() {
  output=$(run trace "$1") || {
    status=$?
    printf '%s\n' "$output"
    exit "$status"
  }
  page=$(printf '%s\n' "$output" | sed -n 's/^trace: //p')
  open_page "file://$page"
}

# Opens the page as soon as Java has printed its address. Java runs until the user presses Ctrl-C.
play() {
  {
    (run play "$@")
    echo "status $?"
  } | while IFS= read -r line; do
    case $line in
      'play: '*) open_page "${line#play: }" ;;
      'status '*) exit "${line#status }" ;;
      *) printf '%s\n' "$line" ;;
    esac
  done
}

# Selects the lesson of the scenario, or of the bug if no scenario is named.
use_lesson_of_play() { # arguments of play
  scenario="" bug="" option=""
  for argument in "$@"; do
    case $option:$argument in
      --bug:*) bug=$argument ;;
      --port:* | *:-*) ;;
      *) scenario=$argument ;;
    esac
    option=$argument
  done
  if [ -n "$scenario" ]; then
    use_lesson_of_scenario "$scenario"
  elif [ -n "$bug" ]; then
    use_lesson_with "test/bugs/$bug.bug"
  fi
}

open_page() { # address
  if [ "$(uname)" = Darwin ]; then
    browser=open
  elif [ -n "${DISPLAY:-}${WAYLAND_DISPLAY:-}" ] && command -v xdg-open > /dev/null; then
    browser=xdg-open
  else
    printf 'Open this page in a browser: %s\n' "$1"
    return
  fi
  printf '%s\n' "$1"
  "$browser" "$1"
}

n=${lesson##*/lesson-0}
n=${n%%-*}
options=""
for argument in "$@"; do
  shift
  case $argument in
    -D*) options="$options $argument" ;;
    *) set -- "$@" "$argument" ;;
  esac
done

command=${1:-}
case $command in
  help | -h | --help)
    usage
    ;;
  watch | debug)
    shift
    "$command" "$@"
    ;;
  hint | start | solution)
    [ $# -ge 2 ] || fail "name an exercise: ./lab $command $n.3"
    [ "$2" = --all ] || use_lesson_of_exercise "$2"
    run "$@"
    ;;
  bug)
    [ $# -eq 2 ] || fail "name a bug: ./lab bug E10. docs/bug-zoo.md lists them"
    use_lesson_with "test/bugs/$2.bug"
    run "$@"
    ;;
  trace)
    [ $# -eq 2 ] || fail "name a scenario or a seed: ./lab trace figure8"
    use_lesson_of_scenario "$2"
    trace "$2"
    ;;
  play)
    shift
    use_lesson_of_play "$@"
    play "$@"
    ;;
  reference)
    [ $# -ge 2 ] || fail "name a test: ./lab reference VotingTest"
    use_lesson_with "test/java/*/${2%%[\#$]*}.java"
    run "$@"
    ;;
  hunt)
    run hunt
    ;;
  [1-9].*)
    use_lesson_of_exercise "$1"
    run "$@"
    ;;
  *)
    run "$@"
    ;;
esac
