# Three servers and a small web shop, to try Quorate. First run: docker build -t quorate:local .
# The console is at http://localhost:9181. Sign in as demo, with the password quorate-demo.
# The servers use plain text and a known secret. For production, see docs/install.md.
name: quorate

x-server: &server
  image: quorate:local
  pull_policy: never
  read_only: true
  cap_drop: [ALL]
  mem_limit: 512m
  environment:
    # Each server finds its id by its host name.
    QUORATE_ENSEMBLE_SERVERS: 1@quorate-1:2888, 2@quorate-2:2888, 3@quorate-3:2888
    QUORATE_INSECURE: "yes"
    QUORATE_PEER_SECRET: only for this demo
    QUORATE_AUTH_USERS_FILE: /conf/users
    QUORATE_AUTH_OPERATORS: user:demo

services:
  quorate-1:
    <<: *server
    hostname: quorate-1
    ports: ["127.0.0.1:2181:2181", "127.0.0.1:9181:9181"]
    volumes: ["data-1:/data", "./share/demo/users:/conf/users:ro"]
  quorate-2:
    <<: *server
    hostname: quorate-2
    ports: ["127.0.0.1:2182:2181", "127.0.0.1:9182:9181"]
    volumes: ["data-2:/data", "./share/demo/users:/conf/users:ro"]
  quorate-3:
    <<: *server
    hostname: quorate-3
    ports: ["127.0.0.1:2183:2181", "127.0.0.1:9183:9181"]
    volumes: ["data-3:/data", "./share/demo/users:/conf/users:ro"]
  shop:
    image: quorate:local
    pull_policy: never
    command: quorate demo --ensemble quorate-1,quorate-2,quorate-3
    read_only: true
    cap_drop: [ALL]
    healthcheck: { disable: true }
    depends_on: [quorate-1, quorate-2, quorate-3]

volumes: { data-1: {}, data-2: {}, data-3: {} }
