# MariaDB Galera Cluster on three nodes. Run it with: splitbrain chaos --mode ./galera.yaml
# With --set flush=0, a commit does not wait for InnoDB's log, so a crash of all nodes loses acknowledged commits.
# With flush=1, ten rounds on MariaDB 10.11.19 showed no loss. That may be a miss, since Jepsen has reported lost writes in 12.1:
# https://jepsen.io/blog/2026-03-16-mariadb-galera-cluster-12.1.2
# Galera's own ports, and rsync during a state transfer, ask for no password. Other users of this computer can reach them while the lab runs.
name: galera
nodes: 3
ports: { client: 13306, group: 14567, ist: 14568, sst: 14444 }
members: "{front}:{port.group}"
settings: { flush: [1, 0] }
env: { REAL: "{real}", FRONT: "{front}" }

# The password is in files, because every user of this computer can read a command line.
files:
  my.cnf: |
    [client]
    host={real}
    port={port.client}
    user=lab
    password={password}

    [mariadbd]
    datadir={dir}/data
    socket=s
    bind-address={real}
    port={port.client}
    skip-name-resolve
    log-warnings=1
    innodb-buffer-pool-size=32M
    innodb-log-file-size=8M
    innodb-autoinc-lock-mode=2
    innodb-flush-log-at-trx-commit={setting.flush}
    loose-innodb-snapshot-isolation=ON
    binlog-format=ROW
    wsrep-on=ON
    wsrep-provider=/usr/lib/galera/libgalera_smm.so
    wsrep-cluster-address=gcomm://{members}
    wsrep-node-name={name}
    wsrep-node-address={front}:{port.group}
    wsrep-sync-wait=7
    wsrep-sst-method=relayed
    wsrep-sst-receive-address={real}:{port.sst}
    wsrep-provider-options="gmcast.listen_addr=tcp://{real}:{port.group};ist.recv_addr={front}:{port.ist};ist.recv_bind={real}:{port.ist};gcache.size=32M;pc.wait_prim_timeout=PT300S"
  schema.sql: |
    FLUSH PRIVILEGES;
    CREATE DATABASE lab;
    CREATE TABLE lab.kv (k VARBINARY(255) PRIMARY KEY, v BLOB);
    CREATE TABLE lab.lists (k INT PRIMARY KEY, v BLOB);
    CREATE USER lab IDENTIFIED BY '{password}';
    GRANT ALL ON lab.* TO lab;
init: [sh, ./node.sh, init, "{dir}", "{index}"]
start: [sh, ./node.sh, start, "{dir}", "{index}"]
version: [mariadbd, --version]

ready: { run: [mariadb, "--defaults-file={dir}/my.cnf", -e, "SET wsrep_sync_wait = 0; SELECT 1 FROM lab.kv LIMIT 1"], within: 90s }
settled: { run: [mariadb, "--defaults-file={dir}/my.cnf", -e, "SELECT 1 FROM lab.kv LIMIT 1"], within: 60s }
# Those probes are too costly to run all the time.
health: { tcp: client }

client: [node, ./client.mjs]
operations: [get, put, txn]
check: [nothing-lost, snapshot-isolation]
