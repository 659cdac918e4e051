#!/bin/sh
# The two commands of ZooKeeper's script that containers use.
case $1 in
  start-foreground)
    [ -z "$2" ] || exec quorate server --zoo-cfg "$2"
    exec quorate server --container
    ;;
  status)
    # The server rewrites the file every second.
    line=$(find "$QUORATE_ADMIN_READY_FILE" -newermt '5 seconds ago' -exec cat {} + 2>/dev/null)
    case $line in
      Mode:*) echo "$line" ;;
      *)
        echo 'Error contacting service. It is probably not running.'
        echo "${line:-The server has not written $QUORATE_ADMIN_READY_FILE for 5 s.}" >&2
        exit 1
        ;;
    esac
    ;;
  *)
    echo "zkServer.sh: expected start-foreground or status, found '$1'" >&2
    exit 64
    ;;
esac
