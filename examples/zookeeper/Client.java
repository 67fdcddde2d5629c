import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.URLEncoder;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;

/** The lab's client for ZooKeeper, with ZooKeeper's own library. A key is a znode. Usage: java Client after-write|after-sync|plain */
public class Client {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final int SESSION_TIMEOUT_MS = 30_000;
  private static final int ANY_VERSION = -1;
  private static final ExecutorService WORKER = Executors.newSingleThreadExecutor();
  /** By the address of their node. */
  private static final Map<String, ZooKeeper> SESSIONS = new HashMap<>();

  private static String reads;
  private static ZooKeeper session;
  private static String address;
  /** A session reads nothing older than its own last write, so a write precedes the first read after a change of session. */
  private static boolean hasCaughtUp;
  private static volatile boolean isWriteSent;

  public static void main(String[] args) throws Exception {
    reads = args[0];
    BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    for (String line; (line = input.readLine()) != null; ) {
      System.out.writeBytes(JSON.writeValueAsBytes(answerTo(JSON.readTree(line))));
      System.out.println();
    }
    System.exit(0);
  }

  private static ObjectNode answerTo(JsonNode request) throws Exception {
    isWriteSent = false;
    Future<ObjectNode> work = WORKER.submit(() -> perform(request));
    try {
      return work.get(request.get("timeout_ms").asLong(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException | ExecutionException error) {
      // Once the worker has ended the session, it sends nothing more for this request.
      work.cancel(true);
      WORKER.submit(Client::abandonSession).get();
      String why = error.getCause() instanceof KeeperException cause ? cause.code().name() : error.toString();
      return answer(isWriteSent ? "info" : "fail").put("error", why);
    }
  }

  /** Closing waits for the server, which may be cut off, so it has a thread of its own. */
  private static void abandonSession() {
    ZooKeeper old = SESSIONS.remove(address);
    if (old != null) new Thread(new FutureTask<>(() -> old.close(0))).start();
  }

  private static ObjectNode perform(JsonNode request) throws Exception {
    connect(request.get("address").asText());
    String f = request.get("f").asText();
    String path = "/key-" + URLEncoder.encode(request.get("key").asText(), UTF_8);
    JsonNode value = request.get("value");
    if (f.equals("put")) return put(path, value.asText());
    Stat stat = new Stat();
    String found = read(path, stat);
    if (f.equals("get")) return answer("ok").put("value", found);
    if (!Objects.equals(found, value.get(0).textValue())) return answer("fail").put("error", "conflict").put("value", found);
    String text = value.get(1).textValue();
    if (text == null) return answer("fail").put("error", "this client deletes no key");
    boolean isDone = found == null ? create(path, text) : set(path, text, stat.getVersion());
    return isDone ? answer("ok") : answer("fail").put("error", "conflict");
  }

  private static void connect(String wanted) throws Exception {
    address = wanted;
    if (!SESSIONS.containsKey(address)) SESSIONS.put(address, new ZooKeeper(address, SESSION_TIMEOUT_MS, event -> {}));
    if (session != SESSIONS.get(address)) hasCaughtUp = false;
    session = SESSIONS.get(address);
  }

  private static String read(String path, Stat stat) throws Exception {
    if (reads.equals("after-write") || !hasCaughtUp) session.setData("/", new byte[0], ANY_VERSION);
    hasCaughtUp = true;
    // The server answers the requests of a session in order, so the read waits for this.
    if (reads.equals("after-sync")) session.sync(path, (code, synced, context) -> {}, null);
    try {
      return new String(session.getData(path, false, stat), UTF_8);
    } catch (KeeperException.NoNodeException missing) {
      return null;
    }
  }

  /** No znode is ever deleted, so the last step finds the one that another client has just created. */
  private static ObjectNode put(String path, String text) throws Exception {
    return answer(set(path, text, ANY_VERSION) || create(path, text) || set(path, text, ANY_VERSION) ? "ok" : "fail");
  }

  private static boolean set(String path, String text, int version) throws Exception {
    isWriteSent = true;
    try {
      session.setData(path, text.getBytes(UTF_8), version);
      return true;
    } catch (KeeperException.NoNodeException | KeeperException.BadVersionException refused) {
      return false;
    }
  }

  private static boolean create(String path, String text) throws Exception {
    isWriteSent = true;
    try {
      session.create(path, text.getBytes(UTF_8), ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
      return true;
    } catch (KeeperException.NodeExistsException refused) {
      return false;
    }
  }

  private static ObjectNode answer(String type) {
    return JSON.createObjectNode().put("type", type);
  }
}
