# samples/bin/dev application patroni fills in the values between the at signs.
scope: sample
name: node-@N@

zookeeper:
  hosts: @SERVERS@

restapi:
  listen: 127.0.0.1:2114@N@
  connect_address: 127.0.0.1:2114@N@

bootstrap:
  dcs:
    ttl: 20
    loop_wait: 2
    retry_timeout: 8
    postgresql:
      use_pg_rewind: true
  initdb: [no-sync, auth: trust]

postgresql:
  listen: 127.0.0.1:2113@N@
  connect_address: 127.0.0.1:2113@N@
  data_dir: @WORK@/postgres/node-@N@
  pgpass: @WORK@/postgres/pgpass-@N@
  authentication:
    superuser: {username: postgres}
    replication: {username: replicator}
  basebackup:
    checkpoint: fast
  parameters:
    shared_buffers: 16MB
    unix_socket_directories: ""
