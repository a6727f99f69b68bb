# Three nodes, the two services and a broker on one machine, to try a cluster out. ../deploy/README.md has the commands.
# Nodes and operators speak TLS. Browsers, the two services and the broker speak without it, so no port is open to other machines.
name: holdfast

x-program: &program
  image: holdfast
  restart: unless-stopped
  stop_grace_period: 60s
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  depends_on:
    certs: { condition: service_completed_successfully }
    nats: { condition: service_started }

# The image is built once, for node-1.
x-built: &built
  <<: *program
  pull_policy: never

x-node: &node
  HOLDFAST_DATA: /data
  HOLDFAST_HTTP: 0.0.0.0:3000
  HOLDFAST_PEER: 0.0.0.0:4000
  HOLDFAST_OPERATOR_LISTEN: 0.0.0.0:5000
  HOLDFAST_TLS_CERT: /certs/node.pem
  HOLDFAST_TLS_KEY: /certs/node-key.pem
  HOLDFAST_TLS_CA: /certs/ca.pem
  HOLDFAST_NATS: nats://nats:4222
  HOLDFAST_PUBLIC_URL: http://localhost:3001

x-service: &service
  HOLDFAST_API: http://node-1:3000,http://node-2:3000,http://node-3:3000
  HOLDFAST_NATS: nats://nats:4222
  HOLDFAST_LISTEN: 0.0.0.0:6000
  HOLDFAST_PUBLIC_URL: http://localhost:3001

services:
  # It exits once all certificates exist. A cluster that began without TLS keeps its id, which is in the data of node-1.
  certs:
    <<: *built
    restart: "no"
    depends_on: {}
    command: [certs, prepare, --authority=/authority, --out=/certs, --data=/data, --days=3650]
    volumes: ["authority:/authority", "certs:/certs", "node-1:/data"]

  node-1:
    <<: *program
    build: { context: .., dockerfile: deploy/Dockerfile }
    pull_policy: build
    command: [serve, --http-advertise=node-1:3000, --peer-advertise=node-1:4000]
    environment: *node
    ports: ["127.0.0.1:3001:3000", "127.0.0.1:5001:5000"]
    volumes: ["node-1:/data", "certs:/certs"]
  node-2:
    <<: *built
    command: [serve, --http-advertise=node-2:3000, --peer-advertise=node-2:4000]
    environment: *node
    ports: ["127.0.0.1:3002:3000", "127.0.0.1:5002:5000"]
    volumes: ["node-2:/data", "certs:/certs"]
  node-3:
    <<: *built
    command: [serve, --http-advertise=node-3:3000, --peer-advertise=node-3:4000]
    environment: *node
    ports: ["127.0.0.1:3003:3000", "127.0.0.1:5003:5000"]
    volumes: ["node-3:/data", "certs:/certs"]

  # Both services keep restarting until they have their keys.
  payments:
    <<: *built
    command: [payments, --key=/keys/payments-key, --provider=sandbox]
    environment: *service
    volumes: ["keys:/keys"]
  notifications:
    <<: *built
    command: [notifications, --key=/keys/notifications-key, --outbox=/mail]
    environment: *service
    volumes: ["keys:/keys", "mail:/mail"]

  operator:
    <<: *built
    profiles: [operator]
    restart: "no"
    command: [--help]
    environment:
      HOLDFAST_OPERATOR: node-1:5000,node-2:5000,node-3:5000
      HOLDFAST_TLS_CERT: /certs/operator.pem
      HOLDFAST_TLS_KEY: /certs/operator-key.pem
      HOLDFAST_TLS_CA: /certs/ca.pem
    volumes: ["certs:/certs", "keys:/keys", "backups:/backups"]

  nats:
    image: nats:2.15.1-alpine
    restart: unless-stopped
    command: [--jetstream, --store_dir, /data]
    volumes: ["nats:/data"]

volumes:
  node-1:
  node-2:
  node-3:
  authority:
  certs:
  keys:
  mail:
  backups:
  nats:
