#!/bin/sh
# Starts Java for the script 'lab' of a lesson, which passes its directory and its own arguments.
# lab.cmd and prepare.cmd do the same on Windows. Launcher.java explains the rest.
fail() { echo "lab: $1 install a JDK, 25 or later, or set JAVA_HOME" >&2; exit 2; }
has_launcher() {
  [ -f target/lab/java.args ] && [ -f target/lab/build-results.txt ] || return 1
  while IFS= read -r file; do [ -e "$file" ] || return 1; done < target/lab/build-results.txt
}
compile_launcher() {
  "$java" ../lesson-01-election/src/course/java/io/raftlessons/course/lab/launcher/Bootstrap.java
  case $? in
    0) return ;;
    3) exit 2 ;; # Bootstrap has named the obstacle.
  esac
  home=$(dirname "$(dirname "$(readlink -f "$java" 2>/dev/null || echo "$java")")")
  [ ! -f "$home/release" ] || [ -e "$home/bin/javac" ] || fail "$home is a JRE, which has no compiler:"
  fail "$java could not compile the launcher. Remove any option that it refuses above. Otherwise"
}
java=$JAVA_HOME/bin/java
[ -n "$JAVA_HOME" ] && [ -x "$java" ] || java=$(command -v java) || fail "there is no java:"
export LAB_USER_DIRECTORY="$PWD"
CDPATH='' cd "$1" || exit 1
shift
has_launcher || compile_launcher
exec "$java" @target/lab/java.args io.raftlessons.course.lab.launcher.Launcher "$@"
