# shellcheck shell=sh
# Becomes the command once the watchdog knows this process. The first argument is the output of the
# watchdog. If the watchdog ends before, the read fails and the command never begins.
(read -r _ <"$1") || exit
shift
exec "$@"
