# Three Nomad servers, with Nomad's variables as the store. They gossip over UDP, and ask for no password.
# Run it with: splitbrain chaos --mode ./nomad.yaml
# With --set reads-from=stale any server answers a read from its own copy, which is not linearizable.
name: nomad
ports: { client: 14646, rpc: 14647, serf: 14648 }
peers: '"{front}:{port.serf}"'
settings: { reads-from: [leader, stale] }
survives: [powercut]

# The consul block keeps Nomad from calling a Consul agent on this computer.
files:
  nomad.hcl: |
    name = "{name}"
    data_dir = "{dir}/data"
    bind_addr = "{real}"
    disable_update_check = true
    ports { http = {port.client}  rpc = {port.rpc}  serf = {port.serf} }
    advertise { http = "{front}"  rpc = "{front}"  serf = "{front}" }
    client { enabled = false }
    consul { address = "unix://{dir}/none.sock"  auto_advertise = false  server_auto_join = false  client_auto_join = false }
    server {
      enabled = true
      bootstrap_expect = {nodes}
      num_schedulers = 1
      server_join { retry_join = [{peers}]  retry_interval = "1s" }
    }
env: { CHECKPOINT_DISABLE: "1" }
start: [nomad, agent, -config, "{dir}/nomad.hcl"]
install: micromamba install -c conda-forge nomad
version: [nomad, version]

ready: { http: "http://{real}:{port.client}/v1/agent/health?type=server", within: 60s }
leader: { http: "http://{real}:{port.client}/v1/agent/self", contains: '"leader":"true"' }

actions:
  rotate-key: [curl, -fsS, -X, PUT, "http://{real}:{port.client}/v1/operator/keyring/rotate?full=true"]
  transfer: [curl, -fsS, -X, PUT, "http://{real}:{port.client}/v1/operator/raft/transfer-leadership?address={other.front}:{port.rpc}"]

client: [node, ./client.mjs, "{setting.reads-from}"]
operations: [get, put]
