# Redis Cluster with atomic slot migration, and its default timeouts. Three primaries without replicas sync each write, so no fault should lose one.
# Run it with: splitbrain chaos --mode ./redis8.yaml --for 20m --minimise
# It needs Redis 8.4 or later, for CLUSTER MIGRATION.
name: redis8
ports: { client: 16479, bus: 26479 }
members: "{front}"
survives: [powercut]
files:
  cluster.conf: |
    dir "{dir}"
    port {port.client}
    bind {real}
    requirepass {password}
    masterauth {password}
    appendonly yes
    appendfsync always
    cluster-enabled yes
    cluster-port {port.bus}
    cluster-announce-ip {front}
    bind-source-addr {front}
start: [redis-server, "{dir}/cluster.conf"]
install: micromamba install -c conda-forge redis-server
version: [redis-server, --version]
setup: { run: [node, ./form-cluster.mjs, "{members}", "{port.client}", "{port.bus}"], within: 90s }

health: { tcp: client, send: "AUTH {password}\r\nCLUSTER INFO\r\n", contains: "cluster_state:ok" }
settled: { tcp: client, send: "AUTH {password}\r\nCLUSTER INFO\r\n", contains: "cluster_state:ok", within: 30s }
leader: { tcp: client, send: "AUTH {password}\r\nINFO replication\r\n", contains: "role:master" }
leaders: 3
# This is cluster-node-timeout.
failover-time: 15s
fatal: ["== CRITICAL =="]

actions:
  import: [node, ./import-slot.mjs, "{key}", "{real}:{port.client}", "{other.real}:{port.client}", "{other.front}:{port.client}"]

client: [node, ./client.mjs]
# The old owner of a slot pauses only its writes, so its reads may be stale. A set checks just that no acknowledged write is lost.
operations: [get, append]
check: set
