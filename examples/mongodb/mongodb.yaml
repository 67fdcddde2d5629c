# A MongoDB replica set of three members. Run it with: splitbrain --mode ./mongodb.yaml
# It needs mongod 8. The servers ask for no password, so other users of this computer can reach them while the lab runs.
name: mongodb
nodes: 3
ports: { client: 27217 }
members: "{front}:{port.client}"
settings: { write-concern: [majority, 1] }

start: [mongod, --replSet, lab, --dbpath, "{dir}", --bind_ip, "{real}", --port, "{port.client}", --nounixsocket, --quiet,
        --oplogSize, 16, --wiredTigerCacheSizeGB, 0.25]
install: micromamba install -c conda-forge mongodb
version: [mongod, --version]
ready: { tcp: client, within: 60s }
setup: { run: [node, ./form-replica-set.mjs, "{real}:{port.client}", "{members}"], within: 90s }

leader:
  tcp: client
  # The header of an OP_MSG, its flags, the kind of its section, and the document { hello: 1, $db: "admin" }.
  send-hex: 34000000 00000000 00000000 dd070000  00000000  00  1f000000 10 68656c6c6f00 01000000 02 2464620006000000 61646d696e00 00
  # The field isWritablePrimary, with the value true.
  contains-hex: 69735772697461626c655072696d617279 00 01

actions:
  compact: [node, ./admin.mjs, compact, "{real}:{port.client}"]
leave: [node, ./admin.mjs, remove, "{other.real}:{port.client}", "{front}:{port.client}"]
join: { run: [node, ./admin.mjs, add, "{other.real}:{port.client}", "{front}:{port.client}"], while: running }

client: [node, ./client.mjs, "{setting.write-concern}"]
operations: [get, put]
final-reads: leader
