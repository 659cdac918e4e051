# shellcheck shell=sh
# Becomes the command once the watchdog knows this process. The first argument is the output of the
# watchdog. If the watchdog ends before, the read fails and the command never begins.
(read -r _ <"$1") || exit
# The second argument is the mark of ProcessFamily. Its limit is -x in bash, and -w in dash.
# shellcheck disable=SC3045
[ -z "$2" ] || ulimit -S -x "$2" 2>/dev/null || ulimit -S -w "$2" 2>/dev/null
shift 2
exec "$@"
