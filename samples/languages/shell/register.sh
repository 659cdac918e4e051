#!/usr/bin/env bash
set -euo pipefail
source "$(dirname "$0")/quorate.sh"
host=$1 port=$2 stopping=false

stay_registered() {
  lease pay || return
  instance=$(jq --arg id "$host:$port" '{service: "pay", $id, lease}' <<<"$ANSWER")
  interval=$((TTL / 5))
  body=$(jq --arg host "$host" --argjson port "$port" '. + {$host, $port}' <<<"$instance")
  call /v1/services/register "$body" || return
  until $stopping; do
    call /v1/leases/renew "{\"lease\":\"$LEASE\"}" $((4 * interval)) || return
    sleep "$(seconds $interval)"
  done
  call /v1/services/drain "$instance" $interval || return
  sleep "$(seconds $interval)" # callers finish their requests
}

trap stopping=true TERM INT
until $stopping; do
  if ! stay_registered; then
    # After a crash, the old instance exists until its lease ends.
    if [[ $CODE == already-exists ]]; then warn; else die_unless_temporary; fi
    sleep 1
  fi
  release
done
