import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.Watch;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.watch.WatchEvent;
import io.etcd.jetcd.watch.WatchResponse;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** This client calls watch once for each watcher, with a listener. The library reconnects and resumes by itself. */
public class Main {
  static final long RETRY_MS = 500;
  static final long TIMEOUT_SECONDS = 3;

  static void record(int watcher, WatchResponse response) {
    for (WatchEvent event : response.getEvents()) {
      String kind = event.getEventType().name().toLowerCase(Locale.ROOT);
      String key = event.getKeyValue().getKey().toString(UTF_8);
      System.out.println(watcher + " " + System.currentTimeMillis() + " " + kind + " " + event.getKeyValue().getModRevision() + " " + key);
    }
  }

  static void watch(int watcher, String prefix, String[] endpoints) {
    Watch.Listener listener = Watch.listener(
        response -> record(watcher, response),
        error -> System.err.println(watcher + " " + error),
        () -> System.err.println(watcher + " completed"));
    WatchOption option = WatchOption.builder().isPrefix(true).build();
    Client.builder().endpoints(endpoints).build().getWatchClient().watch(ByteSequence.from(prefix, UTF_8), option, listener);
  }

  /** After any error, such as a compaction or a master without a leader, it reads and watches again. */
  static Void watchHardened(int watcher, String prefix, String[] endpoints) throws InterruptedException {
    Client client = Client.builder().endpoints(endpoints).loadBalancerPolicy("round_robin")
        .keepaliveTime(Duration.ofSeconds(10)).keepaliveTimeout(Duration.ofSeconds(TIMEOUT_SECONDS)).build();
    ByteSequence key = ByteSequence.from(prefix, UTF_8);
    for (; ; Thread.sleep(RETRY_MS)) {
      try {
        var reading = client.getKVClient().get(key, GetOption.builder().isPrefix(true).build());
        long revision = reading.get(TIMEOUT_SECONDS, TimeUnit.SECONDS).getHeader().getRevision();
        System.out.println(watcher + " " + System.currentTimeMillis() + " list " + revision);
        CountDownLatch ended = new CountDownLatch(1);
        Watch.Listener listener = Watch.listener(response -> record(watcher, response), error -> ended.countDown(), ended::countDown);
        WatchOption option = WatchOption.builder().isPrefix(true).withRevision(revision + 1).withRequireLeader(true).build();
        try (Watch.Watcher watching = client.getWatchClient().watch(key, option, listener)) {
          ended.await();
        }
      } catch (ExecutionException | TimeoutException error) {
        System.err.println(watcher + " " + error);
      }
    }
  }

  public static void main(String[] arguments) throws Exception {
    for (int watcher = 0; watcher < arguments.length; watcher++) {
      String[] parts = arguments[watcher].split("=");
      int index = watcher;
      if (System.getenv("HARDENED") == null) watch(index, parts[0], parts[1].split(","));
      else Executors.newSingleThreadExecutor().submit(() -> watchHardened(index, parts[0], parts[1].split(",")));
    }
    System.in.readAllBytes();
    System.exit(0);
  }
}
