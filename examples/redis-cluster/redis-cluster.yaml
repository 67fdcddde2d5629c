# Redis Cluster. n1, n2 and n3 start as primaries, and the other nodes become their replicas in turn.
# Run it with: splitbrain --mode ./redis-cluster.yaml
# It needs redis-server 7.0 or later.
name: redis-cluster
nodes: 6
ports: { client: 16479, bus: 26479 }
members: "{front}"
settings: { wait-replicas: [0, 1, 2] }

files:
  cluster.conf: |
    dir "{dir}"
    port {port.client}
    bind {real}
    requirepass {password}
    masterauth {password}
    appendonly yes
    repl-diskless-sync-delay 0
    cluster-enabled yes
    cluster-port {port.bus}
    # The default of 15 s would make each lab wait that long for a failover.
    cluster-node-timeout 4000
    # Replicas stay with their primary, so that a lab can name them.
    cluster-allow-replica-migration no
    cluster-announce-ip {front}
    bind-source-addr {front}
start: [redis-server, "{dir}/cluster.conf"]
version: [redis-server, --version]
install: sudo apt install redis-server
setup: { run: [node, ./form-cluster.mjs, "{members}", "{port.client}", "{port.bus}"], within: 90s }

health: { tcp: client, send: "AUTH {password}\r\nCLUSTER INFO\r\n", contains: "cluster_state:ok" }
leader: { tcp: client, send: "AUTH {password}\r\nINFO replication\r\n", contains: "role:master" }
leaders: 3
settled: { tcp: client, send: "AUTH {password}\r\nCLUSTER INFO\r\n", contains: "cluster_state:ok", within: 30s }

client: [node, ./client.mjs, "{setting.wait-replicas}"]
operations: [get, put]
