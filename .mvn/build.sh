# shellcheck shell=sh disable=SC2154
# Builds a module with Maven, for the scripts 'cluster' and 'benchmark/run'. The script that reads
# this file defines the function 'fail', $java, the clone's $root, and its module's directory $here.

# This file exists from the start of a build until Maven has succeeded.
unfinished="$here/target/build-unfinished"

# This file holds the process id and the command line of the script that may build.
lock="$here/target/build-lock"

# Prints the command line of a process, or nothing if it has ended. A container may have no 'ps'.
command_line() {
  if [ -d /proc/self ]; then
    tr '\0' ' ' <"/proc/$1/cmdline"
  else
    ps -ww -o args= -p "$1"
  fi 2>/dev/null
}

# Waits until no other call builds. Returns 1 if the lock cannot be written.
lock_build() {
  { mkdir -p "$here/target" && [ -w "$here/target" ]; } 2>/dev/null || return 1
  announced=
  until [ ! -e "$lock" ] && (set -C && printf '%s\n' "$$ $(command_line $$)" >"$lock") 2>/dev/null; do
    if [ ! -s "$lock" ]; then
      can_write "$here/target" || return 1
      sleep 1 # The holder may be about to write its line.
    fi
    holder=$(cat "$lock" 2>/dev/null)
    pid=${holder%% *}
    if [ "$pid" = $$ ] || [ "$holder" != "$pid $(command_line "$pid")" ]; then
      rm -f "$lock" || return 1 # The holder was interrupted.
    else
      [ "$announced" = "$pid" ] ||
        echo "waiting: process $pid is preparing the program. If you have suspended it with Ctrl-Z, type 'fg' in its terminal" >&2
      announced=$pid
      sleep 1
    fi
  done
}

unlock_build() {
  rm -f "$lock" 2>/dev/null
}

# Succeeds if this user can create a file with content in a directory.
can_write() {
  (echo probe >"$1/probe-$$") 2>/dev/null
  written=$?
  rm -f "$1/probe-$$" 2>/dev/null
  return $written
}

# Prints a word in quotes, for a command that the user can paste.
quoted() {
  printf "'%s'" "$(printf '%s' "$1" | sed "s/'/'\\\\''/g")"
}

# Ends the script if this machine explains a failed build. Maven's errors would hide such a cause.
fail_if_obstacle() {
  java_home=$(dirname "$(dirname "$(readlink -f "$java" 2>/dev/null || echo "$java")")")
  if [ -f "$java_home/release" ] && [ ! -e "$java_home/bin/javac" ]; then
    fail "cannot build: $java_home is a JRE, which has no compiler: install a JDK, 25 or later, or set JAVA_HOME to one"
  fi
  [ -w "$here" ] || fail "cannot build: you may not write to $here. Use a clone of your own"
  foreign=$(find "$root"/lesson-*/target "$here/target" ! -user "$(id -u)" 2>/dev/null |
    while IFS= read -r file; do [ -w "$file" ] || printf '%s\n' "$file"; done | head -n 1)
  [ -z "$foreign" ] ||
    fail "cannot build: $foreign belongs to another user, perhaps after a call with sudo. If this clone is yours, run:
  sudo chown -R $(id -u) $(quoted "$root")"
  can_write "$here/target" ||
    fail "cannot build: cannot write to $here/target. Check its permissions, and that the disk has room"
}

# Deletes the results of earlier builds, because Maven takes a half-written file for up to date.
# The other files in 'target' stay: they include scores and the data of the lessons' servers.
discard_output() {
  for directory in "$root"/lesson-*/target "$here/target"; do
    for name in classes test-classes generated-sources maven-status protobuf-maven-plugin; do
      rm -rf "${directory:?}/$name"
    done
    rm -f "$directory"/*.jar
  done 2>/dev/null # The build reports a file that cannot be replaced.
}

# Shortens the output of Maven to a line for each lesson and for every 50 downloads.
show_progress() {
  downloads=0
  while IFS= read -r line; do
    case $line in
      *'Building lesson-'*)
        lesson=${line#*Building }
        echo "  ${lesson%% *}"
        ;;
      *'Compiling '*' source file'*)
        files=${line#*Compiling }
        echo "    compiling ${files%% *} files"
        ;;
      *'Downloaded from '*)
        downloads=$((downloads + 1))
        [ $((downloads % 50)) -ne 0 ] || echo "    $downloads files downloaded"
        ;;
    esac
  done
}

# Runs Maven with the given arguments. The caller holds the lock.
build() {
  # Java names the other variables from which it takes options.
  maven_advice=${MAVEN_OPTS:+. If Java refuses an option above, check MAVEN_OPTS}
  if [ -n "${MVN:-}" ]; then
    maven=$MVN
  elif wrapper_output=$(cd "$root" && sh ./mvnw -v 2>&1); then
    maven="sh ./mvnw" # the wrapper has no run bit if it comes from a ZIP file
  elif command -v mvn >/dev/null 2>&1; then
    maven=mvn
  else
    fail_if_obstacle
    printf '%s\n' "$wrapper_output" >&2
    fail "cannot build: neither the Maven wrapper nor mvn works: set MVN to the path of a working one$maven_advice"
  fi
  log="$here/target/build.log"
  [ ! -f "$unfinished" ] || discard_output
  if ! touch "$unfinished" 2>/dev/null; then
    fail_if_obstacle
    fail "cannot write to $here/target"
  fi
  # $maven is not quoted, because MVN may also contain options.
  # shellcheck disable=SC2086
  (cd "$root" && $maven -B "$@" && rm -f "$unfinished") 2>&1 | tee "$log" | show_progress >&2
  if [ -f "$unfinished" ]; then
    fail_if_obstacle
    grep -v '^\[INFO\]' "$log" >&2
    fail "the build failed; its complete output is in $log$maven_advice"
  fi
}
