# The key-value store of NATS JetStream: one bucket on three replicas. Run it with: splitbrain chaos --mode ./nats-kv.yaml
# By default NATS syncs every two minutes, so a power cut loses acknowledged writes. --set sync-interval=always needs NATS 2.10.
name: nats-kv
nodes: 3
ports: { client: 14222, peer: 16222, http: 18222 }
peers: '"nats://lab:{password}@{front}:{port.peer}"'
settings:
  sync-interval: [default, always]
  reads: [confirmed, leader, direct]
survives: [powercut]

# The password is in a file, because every user of this computer can read a command line.
files:
  sync-default.conf: ""
  sync-always.conf: "sync_interval: always"
  nats.conf: |
    server_name: {name}
    listen: "{real}:{port.client}"
    http: "{real}:{port.http}"
    authorization { user: lab, password: "{password}" }
    jetstream {
      store_dir: "{dir}"
      include ./sync-{setting.sync-interval}.conf
    }
    cluster {
      name: lab
      listen: "{real}:{port.peer}"
      advertise: "{front}:{port.peer}"
      no_advertise: true
      authorization { user: lab, password: "{password}" }
      routes: [{peers}]
    }
start: [nats-server, -c, "{dir}/nats.conf"]
install: sudo apt install nats-server
# After SIGTERM, NATS 2.9 exits with 1.
stop: { signal: SIGINT }
version: [nats-server, --version]

ready: { http: "http://{real}:{port.http}/healthz", within: 30s }
settled: { http: "http://{real}:{port.http}/healthz", within: 30s }
setup: [node, ./create-stream.mjs, "{real}:{port.client}", "{nodes}", kv]

# Only the leader of the stream subscribes to the stream's subjects.
leader: { http: "http://{real}:{port.http}/subsz?subs=1&test=$KV.lab.key", contains: '"subject": "$KV.lab.' }

client: [node, ./kv-client.mjs, "{setting.reads}"]
operations: [get, put, cas]
