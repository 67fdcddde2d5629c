# Three Vault servers with integrated storage (Raft). Run it with: splitbrain --mode ./vault.yaml
# It needs vault 2. The unseal key and the root token lie beside the nodes' data folders, in vault-init.json.
name: vault
nodes: 3
ports: { client: 18200, cluster: 18201 }
peers: { each: 'retry_join { leader_api_addr = "http://{front}:{port.client}" }', separator: "\n" }

files:
  vault.hcl: |
    disable_mlock = true
    api_addr = "http://{front}:{port.client}"
    cluster_addr = "https://{front}:{port.cluster}"
    listener "tcp" {
      address = "{real}:{port.client}"
      cluster_address = "{real}:{port.cluster}"
      tls_disable = true
    }
    storage "raft" {
      path = "{dir}"
      node_id = "{name}"
      performance_multiplier = 1
      {peers}
    }
env:
  OPTOUT_LICENSE_REPORTING: "true"
  CHECKPOINT_DISABLE: "1"
  # Without an address, Vault may start a D-Bus daemon.
  DBUS_SESSION_BUS_ADDRESS: none
  INIT_FILE: "{dir}/../vault-init.json"

start: [vault, server, -config, "{dir}/vault.hcl"]
install: micromamba install -c conda-forge vault
version: [vault, version]
ready: { tcp: client, within: 60s }
# A started Vault is sealed. The first start of n1 also creates the keys.
after-start: { run: [node, ./admin.mjs, unseal, "{real}:{port.client}", "{name}"], within: 90s }
setup: { run: [node, ./admin.mjs, setup, "{real}:{port.client}", "{nodes}"], within: 2m }

health: { http: "http://{real}:{port.client}/v1/sys/health?standbyok=true" }
leader: { http: "http://{real}:{port.client}/v1/sys/health" }
# A standby is healthy even without a leader. This request succeeds only if the node can forward it to one.
settled: { run: [node, ./admin.mjs, get, "{real}:{port.client}", sys/mounts], within: 60s }

actions:
  step-down: [node, ./admin.mjs, post, "{real}:{port.client}", sys/step-down]
  rotate: [node, ./admin.mjs, post, "{real}:{port.client}", sys/rotate]

client: [node, ./client.mjs, "{password}"]
operations: [get, put]
