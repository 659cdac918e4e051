# shellcheck shell=sh
# Functions for the samples in docs/applications.md. A sample sources this file after `set -eu`.
#
# The sample then runs in a temporary directory. A process NAME has the files NAME.pid and NAME.log there.
# When the sample ends, its processes are stopped. The directory is kept only after a failure.

case " $* " in *" --help "* | *" -h "*) exec sed -n '/^# /s/^# //p; /^set /q' "$0" ;; esac

files=$(cd "$(dirname -- "$0")" && pwd)
root=$(cd "$files/../../.." && pwd)
quorate=$root/core-server/distribution/target/quorate/bin/quorate
servers=127.0.0.1:21101,127.0.0.1:21102,127.0.0.1:21103
export QUORATE_CONNECT="$servers"
began=$(date +%s)

work=$(mktemp -d -t quorate-sample.XXXXXX)
cd "$work" || exit
trap finish EXIT
trap 'fail "The sample was interrupted."' HUP INT TERM

# ---- Steps and checks

say() {
  printf '%4ds %s\n' $(($(date +%s) - began)) "$*"
}

fail() {
  say "$*" >&2
  exit 1
}

# require PROGRAM...: fails unless each program is installed.
require() {
  for program; do
    command -v "$program" >/dev/null || fail "$program is not installed. '$0 --help' lists what this sample needs."
  done
}

# run COMMAND...: runs a command to its end, with its output in commands.log.
run() {
  "$@" >>commands.log 2>&1 || fail "'$*' ended with exit code $?. See commands.log."
}

# check WHAT EXPECTED COMMAND...: fails unless the command prints EXPECTED.
check() {
  expect 0 "$@"
}

# await WHAT EXPECTED COMMAND...: repeats the command until it prints EXPECTED, for at most three minutes.
await() {
  expect 180 "$@"
}

expect() {
  deadline=$(($(date +%s) + $1)) what=$2 expected=$3
  shift 3
  until found=$("$@" 2>>commands.log) && [ "$found" = "$expected" ]; do
    require_processes
    [ "$(date +%s)" -lt "$deadline" ] || fail "$what: expected '$expected', found '$found'. See commands.log."
    sleep 1
  done
  say "$what: $found"
}

# outcome COMMAND...: prints "ok" if the command succeeds. With await, it retries a command.
outcome() {
  "$@" >&2 && echo ok
}

# http CURL_ARGUMENT...: prints the body of the response, and fails for an error status.
http() {
  curl --silent --show-error --fail-with-body --max-time 120 --noproxy '*' "$@"
}

# ---- Processes

# start NAME PROGRAM ARGUMENT...: starts a process in the background.
start() {
  name=$1
  shift
  "$@" >>"$name.log" 2>&1 &
  echo $! >"$name.pid"
}

# crash NAME: kills a process with kill -9.
crash() {
  pid=$(cat "$1.pid")
  kill -9 "$pid"
  wait "$pid" 2>/dev/null || true
  rm "$1.pid"
  say "kill -9 $1"
}

is_running() {
  kill -0 "$(cat "$1" 2>/dev/null)" 2>/dev/null
}

require_processes() {
  for file in *.pid; do
    is_running "$file" || fail "${file%.pid} has ended unexpectedly. See ${file%.pid}.log."
  done
}

# stop PID_FILE...: sends SIGTERM, so that a process can stop its children, and SIGKILL after 15 seconds.
stop() {
  for file; do
    is_running "$file" && kill "$(cat "$file")"
  done
  deadline=$(($(date +%s) + 15))
  for file; do
    while is_running "$file" && [ "$(date +%s)" -lt "$deadline" ]; do sleep 1; done
    is_running "$file" && kill -9 "$(cat "$file")"
  done
}

finish() {
  status=$?
  set +e
  trap '' HUP INT TERM
  stop [!q]*.pid # The application needs Quorate to shut down.
  stop quorate-*.pid
  wait
  if [ "$status" = 0 ]; then
    rm -rf "$work"
    say PASS
  else
    say "FAIL. The logs are in $work."
  fi
  exit "$status"
}

# ---- Java applications

# fetch_jars JVM_OPTION...: fetches the jars that the sample's POM lists, and compiles the sample's Java files.
# Afterwards, `java @jvm CLASS` runs a class with these jars and options.
fetch_jars() {
  require java javac mvn
  say "fetching the jars from Maven Central, unless Maven has them already"
  run mvn -B -f "$files" dependency:build-classpath -Dmdep.outputFile="$work/jars"
  classpath=classes:$files:$(cat jars)
  printf '"%s"\n' -Xmx384m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 "$@" -cp "$classpath" >jvm
  set -- "$files"/*.java
  [ ! -f "$1" ] || run javac -proc:none -cp "$classpath" -d classes "$@"
}

# ---- Quorate

# start_quorate SETTING...: starts three servers with these additional settings. Their client addresses are $servers.
start_quorate() {
  require curl
  "$root/samples/bin/dev" build >/dev/null
  for id in 1 2 3; do
    ! http "127.0.0.1:2112$id/live" >/dev/null 2>&1 || fail "Port 2112$id is in use. Run one sample at a time."
    printf '%s\n' \
      "server.id = $id" \
      "data.dir = quorate-$id" \
      "client.port = 2110$id" \
      "peer.port = 2111$id" \
      "admin.port = 2112$id" \
      "ensemble.servers = 1@127.0.0.1:21111, 2@127.0.0.1:21112, 3@127.0.0.1:21113" \
      "$@" >"quorate-$id.conf"
    start_server "$id"
  done
  await "Quorate servers that serve" 3 serving
}

start_server() {
  start "quorate-$1" "$quorate" server --config "quorate-$1.conf"
}

# statuses: prints one line of JSON for each server that answers.
statuses() {
  [ -z "${QUORATE_TLS:-}" ] ||
    set -- --cacert "$QUORATE_TLS/ca.crt" --cert "$QUORATE_TLS/tls.crt" --key "$QUORATE_TLS/tls.key"
  for admin_port in 21121 21122 21123; do
    http "$@" "${QUORATE_TLS:+https://}127.0.0.1:$admin_port/status" 2>/dev/null && echo
  done
}

serving() {
  statuses | grep -c '"serving":true'
}

# kill_leader: kills the Quorate leader with kill -9, and does not wait for the election.
kill_leader() {
  leader=$(statuses | sed -n 's/.*"serverId":\([0-9]\),"role":"leader".*/\1/p')
  [ -n "$leader" ] || fail "Expected a Quorate leader, found none."
  say "the Quorate leader is server $leader"
  crash "quorate-$leader"
}

# children PATH: prints the number of children of a znode.
children() {
  "$quorate" ls "$1" | grep -c .
}

# session_of PATH: prints the id of the session that owns an ephemeral znode.
session_of() {
  "$quorate" stat "$1" | sed -n 's/^ephemeralOwner[ :=]*//p' | grep '^0x[1-9a-f]'
}

# check_quorate: restarts the killed server, and checks that the three servers agree and that all processes still run.
check_quorate() {
  start_server "$leader"
  await "Quorate servers that serve after the restart of server $leader" 3 serving
  await "quorate status, which compares their states" ok outcome "$quorate" status
  require_processes
}
