# The runs of .ci/prove, in their order. Each checker rejects a planted fault before it judges the commit.
# shellcheck shell=bash disable=SC2016

dev() { samples/bin/dev "$@"; }

# tests MODULE PATTERN: runs tests that plant a fault, and fails if the pattern matches none.
tests() {
  rm -rf "$1/target/surefire-reports"
  mvn -B -ntp -Plong -pl "$1" -am test -Dtest="$2" -Dsurefire.failIfNoSpecifiedTests=false
  grep -q '<testcase' "$1"/target/surefire-reports/TEST-*.xml
}

use_jdk() {
  conda_prefix openjdk="$1"
  export JAVA_HOME=${prefix:?}/lib/jvm
  PATH=$JAVA_HOME/bin:$PATH
  # A Maven mirror can have a certificate that only the machine's list of authorities accepts.
  debian ca-certificates-java
  ln -sf /etc/ssl/certs/java/cacerts "$JAVA_HOME/lib/security/cacerts"
}

run ci 'both tiers and the other usual steps of .ci/run' .ci/run
run planted-breaks 'removed names in Java, Python, Node, HTTP and the command line' .ci/plant-breaks
run planted-formats 'a changed encoding, rule and JSON field' .ci/plant-formats
run shop-long 'faults, and older versions of Spring Boot' '.ci/run shop-long'
run deploy 'applications build against a deployed version' '.ci/run deploy'
run windows 'under Wine' '.ci/run windows'

run mutants 'all mutants of the server' 'dev mutants --findings 1'
for part in 1 2 3 4 5 6 7 8; do
  run "seeds-$part" '2,500 seeds' "dev sim --from \$((seed + 2500 * $part)) --seeds 2500 --threads $(nproc) --keep-going"
done
run explorer '10 minutes' 'tests core-server/simulator "ExplorerTest#mistake*"; dev explore --minutes 10'
run models 'all states within the bounds' 'debian spin gcc libc6-dev; dev models'
run races '1,000 schedules of each; needs JDK25_HOME' 'dev races --mutants --schedules 10000; dev races'

run recipe-mutants 'all mutants for the tests of the recipes' 'dev recipe-mutants'
# This includes the mutants for the simulator of the recipes.
run long 'the tests with the tag long' '
  debian etcd-server redis-server
  mvn -B -ntp -Plong verify -fae -Dquorate.tags=long -Dsurefire.excludes="**/RecipeMutantsTest.java"'
run recipes '300 seeds' 'dev recipe-sim --from $seed --seeds 300 --keep-going'
for job in partition cached-lock semaphore turns schedule queue rollout; do
  run "recipes-$job" '300 seeds' "dev recipe-sim --job $job --from \$seed --seeds 300 --keep-going"
done
run full-size 'the other tests, with more rounds' '
  mvn -B -ntp -Plong verify -fae -Dquorate.tags="!long" -Dsurefire.excludes="**/MutantsTest.java,**/SimulatorTest.java"'

run kill-rounds '20 rounds' 'tests core-server/system-tests "KillRoundsTest#lost*"; dev kill-rounds 20 $seed'
run blackbox '5 minutes' 'tests core-server/system-tests HistoryJudgeTest; dev blackbox --minutes 5 --seed $seed'
run torture '10 minutes' 'tests core-server/simulator CheckersTest; dev torture --seed $seed'
run fuzz '2 minutes for each target' 'dev fuzz --mutants --minutes 10; dev fuzz --minutes 2'
run adversary '30 minutes' '
  rejects "waited too long.*attack=the freeze" dev adversary --freeze
  dev adversary --minutes 30 --seed $seed'
# These two have cases without protection, which must fail.
run traffic 'six faults' 'dev traffic --sides quorate,unprotected'
run rollouts 'ten applications' 'dev rollouts'
run evidence 'all parts' 'dev evidence'
run transfers '100,000 items, with and without the fence' 'debian postgresql; dev transfers
  rejects "FAILED.*doubled effects" dev transfers --unfenced'
run periods '10 minutes' 'debian postgresql; dev periods'
run member-rounds 'all servers replaced' 'dev member-rounds $seed'
run rolling-restart '5 rounds' 'dev rolling-restart 5'
run soak-leak 'a leak of each resource' 'rejects "These grow.*heap.*threads.*descriptors.*disk.*watches.*znodes" dev soak --leak'
run soak '2 hours' 'dev soak'

for group in image kubernetes machines release; do
  run "install-$group" 'all tests' "dev install-test $group"
done
for application in bookkeeper dubbo hbase kafka solr; do
  run "application-$application" 'one run' "dev application $application"
done
run application-clickhouse 'one run' 'debian clickhouse-server; dev application clickhouse'
run application-patroni 'one run' 'debian patroni python3-kazoo postgresql-15; dev application patroni'

# The other runs must not get the classes of another compiler.
for jdk in 17 21 25; do
  run "jdk-$jdk" 'the first tier' "use_jdk $jdk; rm -rf ../jdk; git clone -q . ../jdk; cd ../jdk; mvn -B -V -ntp verify"
done

# These fail on a wrong answer, but not on a slow one. Read their tables.
run benchmark 'measures the workloads with a target' 'debian etcd-server postgresql rabbitmq-server redis-server python3-{aiohttp,jwcrypto,kazoo,yaml}; PYTHON=/usr/bin/python3 dev benchmark --targets --dir ../benchmark'
run benchmark-recipes 'measures counters, barriers, groups, caches and a backlog' 'dev benchmark --dir ../benchmark {counter,value,ids,barrier,double-barrier,group,near-cache,downgrade}-{1,100} queue-backlog'
run benchmark-tls 'measures writes with TLS' 'dev benchmark --dir ../benchmark --millis 5000 tls-16x32 tls-16x1 tls-1x1'
run benchmark-disks 'measures four faults' 'dev benchmark --dir ../benchmark --rounds 1 disk-follower disk-leader disk-slow disks-stall'
