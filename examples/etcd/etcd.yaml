# etcd with its default timeouts. The servers ask for no password.
# Run it with: splitbrain chaos --mode ./etcd.yaml
name: etcd-service
ports: { client: 12379, peer: 12380 }
members: "{name}=http://{front}:{port.peer}"
survives: [powercut]

files:
  etcd.conf: |
    name: {name}
    data-dir: "{dir}/data"
    initial-cluster: {members}
    initial-cluster-state: new
    listen-client-urls: http://{real}:{port.client}
    advertise-client-urls: http://{front}:{port.client}
    listen-peer-urls: http://{real}:{port.peer}
    initial-advertise-peer-urls: http://{front}:{port.peer}
    enable-grpc-gateway: true
start: [etcd, --config-file, "{dir}/etcd.conf"]
install: sudo apt install etcd-server
version: [etcd, --version]

ready: { http: "http://{real}:{port.client}/health", within: 60s }
leader: { http: "http://{real}:{port.client}/metrics", contains: "etcd_server_is_leader 1" }
switchover: [node, ./admin.mjs, take-over, "{real}:{port.client}"]

actions:
  compact: [node, ./admin.mjs, compact, "{real}:{port.client}"]
  defragment: [node, ./admin.mjs, defragment, "{real}:{port.client}"]
leave: [node, ./admin.mjs, remove, "{other.real}:{port.client}", "http://{front}:{port.peer}"]
join: [node, ./admin.mjs, add, "{other.real}:{port.client}", "http://{front}:{port.peer}", "{dir}/etcd.conf"]

client: [node, ./client.mjs]
operations: [get, put, del, cas]
