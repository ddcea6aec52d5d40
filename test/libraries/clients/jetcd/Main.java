import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.Watch;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.watch.WatchEvent;
import io.etcd.jetcd.watch.WatchResponse;
import java.util.Locale;

/** This client calls watch once for each watcher, with a listener. The library reconnects and resumes by itself. */
public class Main {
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

  public static void main(String[] arguments) throws Exception {
    for (int watcher = 0; watcher < arguments.length; watcher++) {
      String[] parts = arguments[watcher].split("=");
      watch(watcher, parts[0], parts[1].split(","));
    }
    System.in.readAllBytes();
    System.exit(0);
  }
}
