# NATS JetStream with one stream on three replicas. Run it with: splitbrain --mode ./nats.yaml
# It needs nats-server (Debian: apt install nats-server).
name: nats
nodes: 3
ports: { client: 14222, peer: 16222, http: 18222 }
peers: '"nats://lab:{password}@{front}:{port.peer}"'

# The password is in a file, because every user of this computer can read a command line.
files:
  nats.conf: |
    server_name: {name}
    listen: "{real}:{port.client}"
    http: "{real}:{port.http}"
    authorization { user: lab, password: "{password}" }
    jetstream { store_dir: "{dir}" }
    cluster {
      name: lab
      listen: "{real}:{port.peer}"
      advertise: "{front}:{port.peer}"
      no_advertise: true
      authorization { user: lab, password: "{password}" }
      routes: [{peers}]
    }
start: [nats-server, -c, "{dir}/nats.conf"]
# After SIGTERM, NATS 2.9 exits with 1.
stop: { signal: SIGINT }
version: [nats-server, --version]

ready: { http: "http://{real}:{port.http}/healthz", within: 30s }
settled: { http: "http://{real}:{port.http}/healthz", within: 30s }
setup: [node, ./create-stream.mjs, "{real}:{port.client}", "{nodes}"]

# Only the leader of the stream subscribes to the stream's subjects.
leader: { http: "http://{real}:{port.http}/subsz?subs=1&test=lab.key", contains: '"subject": "lab.*"' }

client: [node, ./client.mjs]
check: set
