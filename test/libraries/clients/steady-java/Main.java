import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;

/** Puts a key steadily with jetcd's defaults until a line or the end of the input arrives, and then prints the calls and their errors as JSON. */
public class Main {
  static final long PAUSE_MS = 20;
  static final long CALL_SECONDS_MAX = 30;
  static volatile boolean isOver;

  public static void main(String[] args) throws Exception {
    KV kv = Client.builder().endpoints(args[0].split(",")).build().getKVClient();
    ByteSequence key = ByteSequence.from("java", UTF_8);
    kv.put(key, key).get();
    new Thread(() -> {
      new java.util.Scanner(System.in).hasNextLine();
      isOver = true;
    }).start();
    System.out.println("ready");
    int calls = 0;
    Map<String, Integer> errors = new TreeMap<>();
    for (; !isOver; calls++, Thread.sleep(PAUSE_MS)) {
      try {
        kv.put(key, key).get(CALL_SECONDS_MAX, TimeUnit.SECONDS);
      } catch (ExecutionException | TimeoutException error) {
        errors.merge(error.toString().replaceAll("[^\\w .:]", " "), 1, Integer::sum);
      }
    }
    String counts = errors.entrySet().stream().map(e -> "\"" + e.getKey() + "\":" + e.getValue()).collect(Collectors.joining(","));
    System.out.println("{\"calls\":" + calls + ",\"errors\":{" + counts + "}}");
    System.exit(0);
  }
}
