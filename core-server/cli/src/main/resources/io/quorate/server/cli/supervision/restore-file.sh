# shellcheck shell=sh
# Waits until its input ends or falls silent. Then it moves a backup over a file, and runs the
# command in the remaining arguments. The marker tells the next watcher that a reload may be due.
trap '' HUP INT PIPE QUIT TERM TSTP
silence=$1 limit=$2 backup=$3 file=$4 marker=$5
shift 5
command -v timeout || exit
exec >&2
while timeout -s KILL "$silence" sh -c 'read -r _'; do :; done 2>/dev/null
[ -e "$backup" ] || exit
(set -C; : >"$marker") 2>/dev/null
mv -fT "$backup" "$file" || exit
trap - HUP INT PIPE QUIT TERM TSTP
[ $# = 0 ] || exec timeout -s KILL "$limit" "$@" </dev/null
