# A ZooKeeper ensemble, from Debian's libzookeeper-java. Run it in a copy of this folder with:
#   cc -shared -fPIC -o rebind.so rebind.c
#   javac -cp /usr/share/java/zookeeper.jar Client.java
#   splitbrain chaos --mode ./zookeeper.yaml
# With --set force-sync=no, a power cut loses writes.
name: zookeeper
ports: { client: 12181, quorum: 12888, election: 13888 }
members: { each: "server.{index}={front}:{port.quorum}:{port.election}", separator: "\n" }
settings:
  # A plain read may be stale, and so may one after sync(). Only one that follows a write of its session is linearizable.
  reads: [after-write, after-sync, plain]
  force-sync: ["yes", "no"]
survives: [powercut]

# ZooKeeper listens on the address that it advertises. It is told {front}, and rebind.c moves its binds to {real}.
env: { LD_PRELOAD: ./rebind.so, REBIND_FROM: "{front}", REBIND_TO: "{real}" }
init: [sh, -c, "[ -f rebind.so ] && [ -f Client.class ] || ! echo 'compile rebind.c and Client.java first, as zookeeper.yaml says' >&2"]
files:
  myid: "{index}"
  zoo.cfg: |
    dataDir={dir}
    clientPortAddress={real}
    clientPort={port.client}
    # The timeouts of ZooKeeper's sample configuration.
    tickTime=2000
    initLimit=10
    syncLimit=5
    # All clients come from the relay.
    maxClientCnxns=0
    preAllocSize=1024
    forceSync={setting.force-sync}
    admin.enableServer=false
    4lw.commands.whitelist=srvr
    {members}
start: [java, -Xmx96m, -XX:+UseSerialGC, -XX:TieredStopAtLevel=1, -XX:-UsePerfData, -Djava.net.preferIPv4Stack=true,
        -Dzookeeper.jmx.log4j.disable=true, -cp, "/usr/share/java/zookeeper.jar:/usr/share/java/slf4j-simple.jar",
        org.apache.zookeeper.server.quorum.QuorumPeerMain, "{dir}/zoo.cfg"]
install: sudo apt install libzookeeper-java default-jdk-headless gcc
version: [dpkg-query, -W, libzookeeper-java]
ready: { tcp: client, send: srvr, contains: "Mode: ", within: 60s }
leader: { tcp: client, send: srvr, contains: "Mode: leader" }

client: [java, -Xmx32m, -XX:+UseSerialGC, -XX:TieredStopAtLevel=1, -XX:-UsePerfData, -cp, "/usr/share/java/zookeeper.jar:.",
         Client, "{setting.reads}"]
operations: [get, put, cas]
# With reads=plain, ZooKeeper promises only: check: [nothing-lost, sessions]
check: [nothing-lost, linearizable]
