import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.Assert.assertEquals;

import com.google.gson.Gson;
import io.etcd.jetcd.*;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.watch.WatchResponse;
import java.util.*;
import java.util.concurrent.*;
import org.junit.*;
import org.junit.rules.TemporaryFolder;

/** A watch must miss nothing when the master that serves it is killed. See the README of the examples. */
public class FailoverTest {
  @Rule public final TemporaryFolder dataDir = new TemporaryFolder();

  static class Event { List<String> clientUrls; }

  String trimast(String args) throws Exception {
    var command = new ProcessBuilder(("npx --no -- trimast " + args).split(" ")).redirectError(ProcessBuilder.Redirect.INHERIT);
    command.environment().put("TRIMAST_DATA_DIR", dataDir.getRoot().getPath());
    Process process = command.start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertEquals(output, 0, process.waitFor());
    return output;
  }

  @After public void deleteCluster() throws Exception { trimast("reset --yes"); }

  BlockingQueue<WatchResponse> watch(Client client) {
    var responses = new LinkedBlockingQueue<WatchResponse>();
    var option = WatchOption.builder().isPrefix(true).withCreateNotify(true).build();
    client.getWatchClient().watch(ByteSequence.from("jobs/", UTF_8), option, responses::add);
    return responses;
  }

  @Test(timeout = 120_000) public void watchSurvivesItsMaster() throws Exception {
    List<String> urls = trimast("up --detach --json --roles store --ports auto --no-context").lines()
        .map(line -> new Gson().fromJson(line, Event.class).clientUrls).filter(Objects::nonNull).findFirst().orElseThrow();
    try (Client watcher = Client.builder().endpoints(urls.toArray(String[]::new)).build()) {
      var responses = watch(watcher);
      long serverId = responses.take().getHeader().getMemberId();
      var server = watcher.getClusterClient().listMember().get().getMembers().stream().filter(m -> m.getId() == serverId).findFirst().orElseThrow();
      var others = urls.stream().filter(url -> !url.equals(server.getClientURIs().get(0).toString()));
      try (Client writer = Client.builder().endpoints(others.toArray(String[]::new)).build()) {
        // The pause makes sure that the master dies before it has sent the first event.
        trimast("pause " + server.getName());
        writer.getKVClient().put(ByteSequence.from("jobs/0", UTF_8), ByteSequence.EMPTY).get(30, SECONDS);
        trimast("kill " + server.getName());
        if (System.getenv("FAULTY") != null) {
          // This is the bug: a new watch begins at the present, whereas the old one resumes at its revision.
          responses = watch(watcher);
          responses.take();
        }
        writer.getKVClient().put(ByteSequence.from("jobs/1", UTF_8), ByteSequence.EMPTY).get(30, SECONDS);
      }
      var seen = new ArrayList<String>();
      while (!seen.contains("jobs/1")) responses.take().getEvents().forEach(event -> seen.add(event.getKeyValue().getKey().toString(UTF_8)));
      assertEquals("the watch missed events", List.of("jobs/0", "jobs/1"), seen);
    }
  }
}
