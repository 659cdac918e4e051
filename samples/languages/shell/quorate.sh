# shellcheck shell=bash disable=SC2034
# A client for Quorate's HTTP API. It needs Linux, bash, curl and jq. All times are in milliseconds.
# A function that fails sets CODE and DETAIL.

IFS=, read -ra servers <<<"${QUORATE_CONNECT:-127.0.0.1:2181}"
current=0
LEASE='' renewer='' state=''

# now: prints the time of a monotonic clock. The time of "date" can jump.
now() {
  local uptime _
  read -r uptime _ </proc/uptime
  echo $((10#${uptime/./}0))
}

seconds() { printf '%d.%03d' $(($1 / 1000)) $(($1 % 1000)); }

# field NAME: prints a field of the last answer.
field() { jq -r ".$1" <<<"$ANSWER"; }

# These report the last problem. After a temporary one, you can start over.
warn() { echo "$CODE: $DETAIL" >&2; }
die() { warn; exit 1; }
die_unless_temporary() { if [[ $CODE =~ ^(unavailable|grant-lost|lease-ended)$ ]]; then warn; else die; fi; }

# call ENDPOINT [BODY [TIMEOUT [WAIT]]]: sends a POST, or a GET without a body, and sets ANSWER and SENT.
# Tries the servers in turn for the time WAIT + TIMEOUT.
call() {
  local timeout=${3:-30000} wait=${4:-0} failure='no time was left' end limit status headers
  local options=(--silent --show-error --stderr - --globoff --noproxy '*' --write-out '%{http_code}')
  [[ -z ${2:-} ]] || options+=(--data-binary @-)
  [[ -z ${QUORATE_TLS:-} ]] || options+=(--cacert "$QUORATE_TLS")
  headers='Content-Type: application/json'
  # All copies of the request have the same key, so a write takes effect once.
  [[ -z ${2:-} || ! $1 =~ ^/v1/(config|znodes)/ ]] || headers+=$'\n'"Idempotency-Key: $(</proc/sys/kernel/random/uuid)"
  [[ -z ${QUORATE_TOKEN_FILE:-} ]] || headers+=$'\n'"Authorization: Bearer $(<"$QUORATE_TOKEN_FILE")"
  end=$(($(now) + wait + timeout))
  while SENT=$(now) && ((SENT < end)); do
    limit=$((wait + (timeout < 6000 ? timeout / 3 + 1 : 2000)))
    ((limit < end - SENT)) || limit=$((end - SENT))
    # The token and the lease are secret, and arguments would appear in the process list.
    ANSWER=$(curl "${options[@]}" --max-time "$(seconds $limit)" --header @<(echo "$headers") \
      "http${QUORATE_TLS:+s}://${servers[current]}$1" <<<"${2:-}") || ANSWER=${ANSWER%???}503
    status=${ANSWER: -3} ANSWER=${ANSWER%???}
    case $status in
      200) return 0 ;;
      502 | 503 | 504) failure="${servers[current]}: $ANSWER" current=$(((current + 1) % ${#servers[@]})) ;;
      *) CODE=$(field code) DETAIL=$(field detail); return 1 ;;
    esac
    sleep 0.05
  done
  CODE=unavailable DETAIL="No server has completed $1. The last failure was $failure"
  return 1
}

# get ENDPOINT?QUERY [WAIT]: reads a state. A missing znode is a state with the revision "0".
get() {
  call "$1" '' 30000 "${2:-0}" || { [[ $CODE == not-found ]] && ANSWER='{"revision":"0","exists":false}'; }
}

# follow ENDPOINT?QUERY COMMAND...: runs the command for the present state and then for each new one.
follow() {
  local revision=''
  while true; do
    if ! get "$1${revision:+&after=$revision&waitMillis=10000}" "${revision:+10000}"; then
      die_unless_temporary
    elif [[ $(field revision) != "$revision" ]]; then
      revision=$(field revision)
      "${@:2}"
    fi
  done
}

# lease NAME: creates a lease, and sets LEASE and TTL.
lease() {
  call /v1/leases/create "$(jq -n --arg name "$1" '{$name, ttlMillis: 10000}')" || return
  LEASE=$(field lease) TTL=$(field ttlMillis)
}

# release: revokes the lease, with its lock or instance. The lease also ends by itself.
release() {
  [[ -z $renewer ]] || { kill "$renewer" && wait "$renewer"; } 2>/dev/null || true
  [[ -z $state ]] || rm -rf "$state"
  [[ -z $LEASE ]] || call /v1/leases/revoke "{\"lease\":\"$LEASE\"}" $((TTL / 3)) || true
  LEASE='' renewer='' state=''
}

# acquire locks|elections PATH OWNER: waits for a grant, and renews it until "release".
# Sets FENCING_TOKEN and GUARD.
acquire() {
  local request body
  while true; do
    release
    lease "$3" || return
    request=$(jq --arg path "$2" '{lease, $path}' <<<"$ANSWER")
    body=$(jq --arg owner "$3" '. + {$owner, waitMillis: 604800000}' <<<"$request")
    # Each repetition renews the lease, and keeps the place in the queue.
    until call "/v1/$1/acquire" "$body" 30000 $((TTL / 2)); do
      [[ $CODE != not-granted && $CODE != lease-ended ]] || continue 2
      [[ $CODE == still-waiting ]] || return 1
    done
    break
  done
  FENCING_TOKEN=$(field fencingToken) GUARD=$(jq -c '{znode, fencingToken}' <<<"$ANSWER")
  state=$(mktemp -d)
  publish $((SENT + $(field safeForMillis))) false
  keep "/v1/$1/renew" "$(jq --arg fencingToken "$FENCING_TOKEN" '. + {$fencingToken}' <<<"$request")" >/dev/null &
  renewer=$!
}

# publish SAFE_UNTIL RECALLED [REASON]: passes the state of the grant from the renewer to the script.
publish() { echo "$*" >"$state/next" && mv "$state/next" "$state/grant"; }

# keep ENDPOINT BODY: renews the grant. A script that is frozen or killed must lose it.
keep() {
  while remaining && sleep "$(seconds $((REMAINING / 5)))" && [[ -e /proc/$$ ]]; do
    grep -qs '^State:.[RSD]' /proc/$$/status || continue
    if ! remaining || ! call "$1" "$2" "$REMAINING"; then
      publish 0 false "The renewal has failed with $CODE: $DETAIL"
      return
    fi
    publish $((SENT + $(field safeForMillis))) "$(field recalled)"
  done
}

# remaining: sets RECALLED, and REMAINING to the time for which the grant is still safe. Fails if there is none.
remaining() {
  local safe_until reason
  read -r safe_until RECALLED reason <"$state/grant"
  REMAINING=$((safe_until - $(now) - 10)) # the clock has steps of 10 ms
  ((REMAINING > 0)) || { CODE=grant-lost DETAIL=${reason:-The safe time is over.}; return 1; }
}
