#!/usr/bin/env bash
set -euo pipefail
source "$(dirname "$0")/quorate.sh"

while true; do
  get '/v1/config?path=/config/limit' || die
  limit=$(jq '(.value // 0 | tonumber) + 10' <<<"$ANSWER")
  write=$(jq --arg value "$limit" '{path: "/config/limit", $value, ifRevision: .revision}' <<<"$ANSWER")
  call /v1/config/set "$write" && break
  [[ $CODE == revision-mismatch ]] || die # another client has written since the read
done
echo "raised the limit to $limit"
