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
die_unless_temporary() {
  if [[ $CODE =~ ^(unavailable|grant-lost|lease-ended|other-server)$ ]]; then warn; else die; fi
}

# call ENDPOINT [BODY [TIMEOUT [WAIT]]]: sends a POST, or a GET without a body, and sets ANSWER and SENT.
# Tries the servers in turn for the time WAIT + TIMEOUT. If a write starts a rollout, this also waits for its end.
call() {
  [[ ! $1 =~ ^/v1/config/(set|publish|rollback)$ ]] || set -- "$1" "$(jq '.waitMillis = 0' <<<"$2")" "${@:3}"
  send_request "$@" || return
  while [[ $ANSWER == '{"ticket":'* ]]; do
    send_request /v1/config/rollouts/wait "$(jq '{ticket}' <<<"$ANSWER")" 30000 15000 || return
  done
}

send_request() {
  local timeout=${3:-30000} wait=${4:-0} failure='no time was left' detours=0 end limit status headers
  local options=(--silent --show-error --stderr - --globoff --noproxy '*' --write-out '%{http_code}')
  [[ -z ${2:-} ]] || options+=(--data-binary @-)
  [[ -z ${QUORATE_TLS:-} ]] || options+=(--cacert "$QUORATE_TLS")
  headers='Content-Type: application/json'
  # in_doubt says whether a copy of a write may have taken effect.
  local is_write=0 in_doubt=0 longest=2000
  # shellcheck disable=SC2016
  local has_condition='.ifRevision or .ifNewest or ($endpoint == "/v1/znodes/create" and (.sequential | not))'
  [[ -z ${2:-} || ! $1 =~ ^/v1/(config/(set|publish|rollback)|znodes/) ]] || is_write=1 longest=6000
  [[ -z ${QUORATE_TOKEN_FILE:-} ]] || headers+=$'\n'"Authorization: Bearer $(<"$QUORATE_TOKEN_FILE")"
  end=$(($(now) + wait + timeout))
  while SENT=$(now) && ((SENT < end)); do
    limit=$((wait + (timeout < 3 * longest ? timeout / 3 + 1 : longest)))
    ((limit < end - SENT)) || limit=$((end - SENT))
    # The token and the lease are secret, and arguments would appear in the process list.
    ANSWER=$(curl "${options[@]}" --max-time "$(seconds $limit)" --header @<(echo "$headers") \
      "http${QUORATE_TLS:+s}://${servers[current]}$1" <<<"${2:-}") || ANSWER=${ANSWER%???}$(($? == 7 ? 599 : 504))
    status=${ANSWER: -3} ANSWER=${ANSWER%???}
    [[ $status != 50[234] ]] || in_doubt=$is_write # 599 stands for a refused connection
    if ((status == 421 && ++detours < 50)); then # a load balancer can miss the right server many times
      current=$(((current + 1) % ${#servers[@]}))
      continue
    fi
    case $status in
      200 | 202) return 0 ;;
      50[234] | 599) failure="${servers[current]}: $ANSWER" current=$(((current + 1) % ${#servers[@]})) ;;
      *)
        CODE=$(field code) DETAIL=$(field detail)
        if ((in_doubt)) && [[ $CODE =~ ^(revision-mismatch|already-exists|not-found|not-released)$ ]]; then
          CODE=outcome-unknown DETAIL="An earlier copy may have succeeded. $DETAIL"
        fi
        return 1
        ;;
    esac
    ((!in_doubt)) || jq -e --arg endpoint "$1" "$has_condition" <<<"$2" >/dev/null || break
    sleep 0.05
  done
  CODE=unavailable DETAIL="No server has completed $1. The last failure was $failure"
  ((!in_doubt)) || CODE=outcome-unknown
  return 1
}

# get ENDPOINT?QUERY [WAIT [TIMEOUT]]: reads a state. A missing znode is a state with the revision "0".
get() {
  call "$1" '' "${3:-30000}" "${2:-0}" || { [[ $CODE == not-found ]] && ANSWER='{"revision":"0","exists":false}'; }
}

# put PATH VALUE: sets a value while the grant is held. Each attempt has a condition, so a late copy overwrites nothing.
put() {
  local query write
  query=$(jq -rn --arg path "$1" '$path | @uri')
  while remaining && get "/v1/config?path=$query" 0 "$REMAINING" && remaining; do
    write=$(jq --arg path "$1" --arg value "$2" --argjson guard "$GUARD" \
      '{$path, $value, $guard, ifRevision: .revision}' <<<"$ANSWER")
    ! call /v1/config/set "$write" "$REMAINING" || return 0
    [[ $CODE == revision-mismatch || $CODE == outcome-unknown ]] || break
  done
  return 1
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

# configure BODY APPLY [VALIDATE [HEALTH]]: runs APPLY now and after each change, takes part in rollouts, and never
# returns. BODY is JSON with paths, and optionally name, application and labels. A command refuses with a status other
# than 0. The output of VALIDATE and HEALTH is then the reason. These two run in a subshell.
configure() {
  local on_apply=$2 on_check=${3:-true} on_health=${4:-true} opening opened_at
  local values_in_use='' valid_values='' stored_values=null
  opening=$(jq --arg name "$HOSTNAME-$$" --arg check "${3:-}" --arg health "${4:-}" \
    '{$name, validates: ($check != ""), checksHealth: ($health != "")} + .' <<<"$1")
  while opened_at=$(now); do
    if call /v1/config/readers/open "$opening" 30000 5000; then
      if [[ $(field reader) == null ]]; then
        CODE=limit-reached DETAIL=$(field warning)
        use_values "$(field values)" null
      else
        perform_tasks "$(field reader)"
      fi
    fi
    if [[ $CODE == limit-reached ]]; then warn; else die_unless_temporary; fi
    (($(now) > opened_at + 1000)) || sleep 1
  done
}

# value PATH [DEFAULT]: prints a value, in APPLY or VALIDATE. Data that is not UTF-8 is printed in Base64.
value() { jq -j --arg path "$1" --arg other "${2:-}" '.[$path] | .value // .valueBase64 // $other' <<<"$VALUES"; }

# perform_tasks READER: runs until it loses contact. Then it stops using a candidate.
perform_tasks() {
  local safe_until=$((SENT + $(field safeForMillis))) poll_time safe_for last_task=0 task_id task_kind
  while poll_time=$(((safe_until - $(now)) / 3)) && call /v1/config/readers/poll \
    "{\"reader\":\"$1\",\"afterTask\":$last_task,\"waitMillis\":$poll_time}" $((2 * poll_time)) $poll_time; do
    read -r safe_for task_id task_kind < <(jq -r '[.safeForMillis, .task.id, .task.kind] | @tsv' <<<"$ANSWER")
    safe_until=$((SENT + safe_for))
    [[ -n $task_id && $(now) -lt $safe_until ]] || continue
    last_task=$task_id
    [[ $task_kind != apply ]] || use_values "$(field task.values)" "$(field task.stored)"
    (answer_task "$1" "$task_id" "$task_kind" &)
  done
  [[ $stored_values == null ]] || use_values "$stored_values" null
  (call /v1/config/readers/close "{\"reader\":\"$1\"}" 300) || true # the reader also ends by itself
}

# answer_task READER ID KIND: runs a check if the task is one, and sends PROBLEM.
answer_task() {
  case $3 in
    check) VALUES=$(field task.values) run_check "$on_check" ;;
    health) run_check "$on_health" ;;
  esac
  # A shortened text could end with part of a password, which the server would not recognize.
  ((${#PROBLEM} <= 1000)) || PROBLEM='see the log of the process'
  [[ -z $PROBLEM ]] || PROBLEM=",\"problem\":$(printf %s "$PROBLEM" | jq -Rs .)"
  [[ ! -e /proc/$$ ]] || call /v1/config/readers/answer "{\"reader\":\"$1\",\"task\":$2$PROBLEM}"
}

run_check() {
  if PROBLEM=$("$1" 2>&1); then PROBLEM=''; else echo "$1 has failed: ${PROBLEM:=exit status $?}" >&2; fi
}

# use_values VALUES STORED: applies values. If they are refused, restores the last valid stored ones and sets PROBLEM.
use_values() {
  stored_values=$2 PROBLEM=''
  [[ $1 == "$values_in_use" || $1 == "$valid_values" ]] || VALUES=$1 run_check "$on_check"
  [[ -n $PROBLEM ]] || switch_values "$1" || PROBLEM="$on_apply has failed with the exit status $?"
  [[ -n $PROBLEM || $2 != null ]] || valid_values=$1
  [[ -z $PROBLEM || -z $valid_values ]] || switch_values "$valid_values" || true
}

switch_values() {
  [[ $1 == "$values_in_use" ]] || { values_in_use='' VALUES=$1 && "$on_apply" && values_in_use=$1; }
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
  # A sleep can outlive the script, and must not keep its output open.
  while remaining && sleep "$(seconds $((REMAINING / 5)))" &>/dev/null && [[ -e /proc/$$ ]]; do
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
