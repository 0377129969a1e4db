# shellcheck shell=sh disable=SC2154
# The part of the script 'cluster' that runs only in the source tree. It builds the program, and sets
# $jar to a copy outside of 'target', so that no build changes the files of a running cluster.

# shellcheck source=/dev/null
. "$root/.mvn/build.sh"

checksums="$here/target/build-checksums"

# Each directory in $copies has the jars of one build, and is named after their checksum. Its file
# 'sources' holds the checksum of their sources, and exists only while the copy is complete.
copies="$here/.programs"

# Runs 'find' on the sources of the program, without the temporary files of editors.
find_sources() {
  (cd "$root" && find pom.xml lesson-*/pom.xml lesson-*/src/main \
    -type f ! -name '.*' ! -name '*~' "$@" 2>/dev/null)
}

sources_checksum() {
  find_sources -exec cksum {} + | LC_ALL=C sort | cksum
}

jars_checksum() {
  cat "$jar" "$here"/target/lib/lesson-*.jar 2>/dev/null | cksum
}

# The file $checksums says from which sources this script has built which jars. File times decide
# only if the user has built other jars, because a ZIP file can have times in the future.
sources_changed() {
  built=$(cat "$checksums" 2>/dev/null)
  if [ "${built%,*}" = "$jars" ]; then
    [ "${built#*,}" != "$sources" ]
  else
    [ -n "$(find_sources -newer "$jar" | head -n 1)" ]
  fi
}

# Sets $jars to the checksum of the built jars, and $copy to the directory for their copy.
identify_jars() {
  jars=$(jars_checksum)
  copy="$copies/${jars%% *}"
}

# Succeeds if a jar is incomplete or missing, as after Ctrl-C in the user's own call of Maven.
# The check also fails if Java refuses the user's options, which a build would not mend.
# shellcheck disable=SC2086
jars_damaged() {
  ! "$java" $small -cp "$1" io.raftlessons.cluster.launcher.JarCheck "$1" >/dev/null 2>&1 &&
    "$java" $small -version >/dev/null 2>&1
}

build_program() {
  echo "building ($1) ..." >&2
  build -pl lesson-05-cluster -am package -Dmaven.test.skip -Dmaven.source.skip
  identify_jars
  echo "$jars,$sources" >"$checksums"
}

# Copies the built jars, and checks the copy, because another call of Maven may be writing them.
# Hard links would be faster, but a build that overwrote a jar in place would change the copy too.
copy_program() {
  rm -rf "$copy" &&
    mkdir -p "$copy" &&
    echo '*' >"$copies/.gitignore" && # This file also works on those branches.
    cp -R "$jar" "$here/target/lib" "$copy" &&
    ! jars_damaged "$copy/lesson-05-cluster.jar" &&
    record_sources
} 2>/dev/null

record_sources() {
  echo "$sources" >"$copy/sources.new" && mv -f "$copy/sources.new" "$copy/sources"
} 2>/dev/null

# Builds and copies the program, as far as that is necessary.
update_program() {
  identify_jars
  if [ -f "$unfinished" ]; then
    build_program "the last build did not finish"
  elif [ ! -f "$jar" ]; then
    build_program "first time only"
  elif sources_changed; then
    build_program "sources have changed"
  fi
  if [ -s "$copy/sources" ]; then
    # Other sources can give the same jars, for example after the change of a comment.
    [ "$(cat "$copy/sources")" = "$sources" ] || record_sources
  elif ! copy_program && jars_damaged "$jar"; then
    discard_output
    build_program "a jar is damaged or missing"
    [ -s "$copy/sources" ] || copy_program
  fi
  delete_unused_copies
}

# Succeeds if the command line of any process contains one of the texts, given as options of grep.
any_process() {
  # The list is complete before grep starts, which would otherwise find itself.
  if [ -d /proc/self ]; then
    processes=$(cat /proc/[0-9]*/cmdline 2>/dev/null | tr '\0' ' ')
  else
    processes=$(ps -A -ww -o args=)
  fi
  printf '%s\n' "$processes" | LC_ALL=C grep -F "$@" >/dev/null
}

delete_unused_copies() {
  for old in "$copies"/*; do
    if [ "$old" = "$copy" ] && [ -s "$old/sources" ]; then
      continue
    fi
    any_process -e "/.programs/${old##*/}/lesson-05-cluster.jar" || rm -rf "$old/sources" "$old"
  done 2>/dev/null # The copies of another user stay.
}

# Sets $jar to the program of a running cluster. Returns 1 if no cluster of this clone is running.
# A cluster runs from 'target' if no copy could be written.
use_running_program() {
  for running in "$copies"/*/lesson-05-cluster.jar "$jar"; do
    if [ -f "$running" ] &&
      any_process -e "$running up" -e "$running node" -e "$running io.raftlessons.cluster."; then
      jar=$running
      return 0
    fi
  done
  return 1
}

running_program_is_outdated() {
  if [ -f "${jar%/*}/sources" ]; then
    [ "$(cat "${jar%/*}/sources")" != "$sources" ]
  else
    identify_jars
    sources_changed
  fi
}

# Succeeds if the command, which may be in an @FILE, is 'up' or 'node'.
starts_nodes() {
  case $1 in
    up | node) return 0 ;;
    @*) grep -Eqs -- '^[[:space:]]*(up|node)([[:space:]]|$)' "${1#@}" ;;
    *) return 1 ;;
  esac
}

# Sets $jar to the program for the given arguments of 'cluster'.
choose_program() {
  sources=$(sources_checksum) # before the build, so that an edit during the build counts as a change

  # These commands build nothing, so 'down' also works while the sources do not compile.
  if ! starts_nodes "$1" && use_running_program; then
    if running_program_is_outdated; then
      echo "note: the sources are newer than the running cluster. To run them, use 'cluster down' and then 'cluster up'" >&2
    fi
    return
  fi

  lock_build # A user who cannot write the lock may still run a finished build.
  update_program
  unlock_build

  if [ -s "$copy/sources" ]; then
    jar="$copy/lesson-05-cluster.jar"
  elif starts_nodes "$1"; then
    echo "warning: cannot copy the program to $copies, so do not build while this cluster runs. Check the permissions, and that the disk has room" >&2
  fi
}
