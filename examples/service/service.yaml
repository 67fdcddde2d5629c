# Describes a TCP service to Splitbrain. Run it with: splitbrain --mode ./service.yaml
# It starts a toy key-value store. Replace `ports` and `start` with those of your server; all other keys are optional.
# Commands are lists, and run without a shell in the folder of this file. Put a text that has a {placeholder} in quotes.
#
#   {real}       the IP address on which this node must listen
#   {front}      the IP address that it must advertise; the lab's relay listens there, and faults apply
#   {port.NAME}  a port from `ports`      {name}  n1, n2, ...      {index}  1, 2, ...      {nodes}  their number
#   {dir}        the node's data folder   {password}  made for this run; also in $SPLITBRAIN_PASSWORD

nodes: 3

# The TCP ports of one node. Clients use the port named client.
ports: { client: 17001 }

# {peers} is this text for each other node, joined by commas. `members` does the same for all nodes.
peers: "{front}:{port.client}"

# The command of one node. It must stay in the foreground.
start: [node, ./service-server.mjs, "{name}", "{real}:{port.client}", "{dir}", "{peers}"]

# A probe is { tcp: PORT-NAME }, { http: URL } with an optional `contains`, or { run: COMMAND }.
ready: { tcp: client, within: 20s }                       # has the node started?
health: { http: "http://{real}:{port.client}/health" }    # can it serve now?
leader: { http: "http://{real}:{port.client}/leader" }    # does it lead? This makes `isolate leader` work.

# The program that performs operations: it reads one JSON line, and answers with one.
# Without it, faults work and the verdict is unknown.
client: [node, ./service-client.mjs]
operations: [get, put, del, cas, append]
check: [nothing-lost, linearizable]                       # others: set, set-full, counter

# version: [my-server, --version]                         # its first line goes into the results
# survives: [powercut, damage]                            # the further faults that `splitbrain chaos` may use
# failover-time: 15s                                      # its time to react to a silent node; else `chaos` measures it
# recovery-time: 2m                                       # how long a node or key may refuse after a fault; default: 60s
# chaos: { rate: 500/s, length: 1m }                      # also: faults, clients, keys
# env: { LOG_LEVEL: debug }
# files:                                                  # written into an empty {dir}
#   server.conf: |
#     listen {real}:{port.client}
# init: [my-server, --format, "{dir}"]                    # runs once for each empty {dir}
# after-start: [./unseal.sh, "{real}"]                    # runs after each start of a node
# stop: { signal: SIGINT, within: 1m }                    # for a graceful stop; default: SIGTERM, 30s
# setup: [./create-tables.sh, "{real}"]                   # runs once, for n1, when all nodes are ready
# settled: { run: [./caught-up.sh, "{real}"] }            # awaited on every node before the last reads
# final-reads: leader                                     # if followers may answer with old values; default: all
# promote: [./promote.sh, "{real}"]                       # what the command `promote n2` runs
