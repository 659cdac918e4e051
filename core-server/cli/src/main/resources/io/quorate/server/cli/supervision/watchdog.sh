# shellcheck shell=sh
# Reads the process id of a command, lets the command begin, and then reads deadlines in seconds.
# The line "exited" says that this id no longer belongs to the command.
# It kills the command at the last deadline, or when its input ends. It stops each process before
# it searches for the children, so that no new ones escape.
#
# SIGUSR1 cancels a timer. The timer still waits for its sleep, because nobody reaps orphans in a
# container whose first process is a JVM.
trap '' HUP INT PIPE QUIT TERM TSTP
mark=$1
end_children() {
  for stat in /proc/[0-9]*/stat; do
    read -r line <"$stat" || continue
    # shellcheck disable=SC2086 # splits the fields
    set -- "$1" ${line##*) }
    [ "$3" != "$1" ] || (end "${line%% *}")
  done
}
end() {
  kill -STOP "$1" || return
  end_children "$1"
  kill -KILL "$1"
}
# A process can fork and exit during a search, so this repeats it until it finds no new one.
end_command() {
  [ -z "$command" ] || end "$command"
  ended=' '
  before=
  while [ -n "$mark" ] && [ "$ended" != "$before" ]; do
    before=$ended
    for file in $(grep -l "$mark" /proc/[0-9]*/limits /proc/[0-9]*/environ); do
      file=${file#/proc/}
      case $ended in *" ${file%/*} "*) continue ;; esac
      ended="$ended${file%/*} "
      end "${file%/*}"
    done
  done
}
read -r command && [ "$command" != ended ] || exit
echo ready
timer=
while read -r seconds || { end_command; seconds=ended; }; do
  [ "$seconds" != exited ] || { command= && continue; }
  [ -z "$timer" ] || kill -USR1 "$timer"
  [ "$seconds" != ended ] || break
  (trap exit USR1; sleep "$seconds"; trap '' USR1; end_command) >/dev/null &
  timer=$!
done
[ -z "$timer" ] || end_children $$
