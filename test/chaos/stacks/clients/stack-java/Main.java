import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.util.concurrent.ListenableFuture;
import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.*;
import io.grpc.*;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.*;
import java.io.FileInputStream;
import java.io.InputStream;
import java.net.URI;
import java.net.http.*;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.util.*;
import java.util.concurrent.*;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.*;

/** Plays the steps of ../../README.md with grpc-java over Netty at the store, and with the JDK's HTTP client at the API. */
public class Main {
  static final long CALL_MICROSECONDS = 60_000_000;

  interface Client {
    int get(String key, String padding) throws Exception;

    Future<?> put(String key);

    void watch() throws Exception;
  }

  static <T> T await(Future<T> future) throws Exception {
    return future.get(CALL_MICROSECONDS, TimeUnit.MICROSECONDS);
  }

  record Store(Channel channel) implements Client {
    public int get(String key, String padding) throws Exception {
      Metadata headers = new Metadata();
      headers.put(Metadata.Key.of("padding", Metadata.ASCII_STRING_MARSHALLER), padding);
      var stub = KVGrpc.newFutureStub(channel).withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers));
      return await(stub.range(RangeRequest.newBuilder().setKey(ByteString.copyFrom(key, UTF_8)).build())).getKvs(0).getValue().size();
    }

    public ListenableFuture<PutResponse> put(String key) {
      return KVGrpc.newFutureStub(channel).put(PutRequest.newBuilder().setKey(ByteString.copyFrom(key, UTF_8)).build());
    }

    public void watch() throws Exception {
      var created = new CompletableFuture<WatchResponse>();
      var call = channel.newCall(WatchGrpc.getWatchMethod(), CallOptions.DEFAULT);
      call.start(new ClientCall.Listener<>() {
        public void onMessage(WatchResponse response) {
          created.complete(response);
        }

        public void onClose(Status status, Metadata trailers) {
          created.completeExceptionally(status.asException());
        }
      }, new Metadata());
      call.request(1);
      var create = WatchCreateRequest.newBuilder().setKey(ByteString.copyFrom("size-1", UTF_8));
      call.sendMessage(WatchRequest.newBuilder().setCreateRequest(create).build());
      await(created);
      call.cancel("the watch is over", null);
    }
  }

  record Api(HttpClient http, String url) implements Client {
    HttpRequest.Builder request(String path) {
      return HttpRequest.newBuilder(URI.create(url + path)).header("authorization", "Bearer " + System.getenv("TOKEN"));
    }

    static <T> T bodyOf(HttpResponse<T> response) {
      if (response.version() != HttpClient.Version.HTTP_2 || response.statusCode() >= 300) throw new IllegalStateException(response.toString());
      return response.body();
    }

    public int get(String key, String padding) throws Exception {
      return bodyOf(await(http.sendAsync(request("/" + key).header("padding", padding).build(), HttpResponse.BodyHandlers.ofByteArray()))).length;
    }

    public Future<?> put(String key) {
      var body = HttpRequest.BodyPublishers.ofString("{\"metadata\":{\"generateName\":\"" + key + "\"}}");
      var post = request("").header("content-type", "application/json").POST(body).build();
      return http.sendAsync(post, HttpResponse.BodyHandlers.ofString()).thenApply(Api::bodyOf);
    }

    public void watch() throws Exception {
      var get = request("?watch=1&fieldSelector=metadata.name%3Dsize-1").build();
      try (InputStream events = bodyOf(await(http.sendAsync(get, HttpResponse.BodyHandlers.ofInputStream())))) {
        events.read();
      }
    }
  }

  static Client connect(String side, String url) throws Exception {
    if (side.equals("store")) return new Store(NettyChannelBuilder.forAddress("127.0.0.1", URI.create(url).getPort()).usePlaintext().build());
    KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
    trusted.load(null);
    trusted.setCertificateEntry("ca", CertificateFactory.getInstance("X.509").generateCertificate(new FileInputStream(System.getenv("SSL_CERT_FILE"))));
    TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(trusted);
    SSLContext tls = SSLContext.getInstance("TLS");
    tls.init(null, trust.getTrustManagers(), null);
    return new Api(HttpClient.newBuilder().sslContext(tls).build(), url);
  }

  static void write(Client client, String key, long cancelMicroseconds) throws Exception {
    Future<?> put = client.put(key);
    try {
      put.get(cancelMicroseconds, TimeUnit.MICROSECONDS);
      System.out.println("acknowledged " + key);
    } catch (TimeoutException timeout) {
      if (cancelMicroseconds == CALL_MICROSECONDS) throw timeout;
      put.cancel(true);
      System.out.println("cancelled " + key);
    }
  }

  static void call(Client client, String action, String key, int number) throws Exception {
    switch (action) {
      case "get" -> {
        if (client.get("size-" + number, "x") < number) throw new IllegalStateException("a response is too short");
      }
      case "headers" -> client.get("size-1", "x".repeat(number));
      case "watch" -> client.watch();
      default -> write(client, key, action.equals("cancel") ? number : CALL_MICROSECONDS);
    }
  }

  static void play(Client client, String prefix, String[] step) throws Exception {
    int callers = Integer.parseInt(step[1]), callsMax = Integer.parseInt(step[3]);
    int[] numbers = Arrays.stream(step[4].split(",")).mapToInt(Integer::parseInt).toArray();
    long endNanos = System.nanoTime() + Long.parseLong(step[2]) * 1_000_000;
    AtomicInteger next = new AtomicInteger(), done = new AtomicInteger();
    Callable<Void> repeat = () -> {
      for (int n; (n = next.getAndIncrement()) < callsMax && (n < numbers.length || System.nanoTime() < endNanos); done.incrementAndGet())
        call(client, step[0], prefix + step[0] + "-" + n + "-", numbers[n % numbers.length]);
      return null;
    };
    ExecutorService pool = Executors.newFixedThreadPool(callers);
    try {
      for (Future<Void> caller : pool.invokeAll(Collections.nCopies(callers, repeat))) caller.get();
    } finally {
      pool.shutdown();
    }
    System.out.println("calls " + done);
  }

  public static void main(String[] arguments) throws Exception {
    Client client = connect(arguments[0], arguments[1]);
    for (int i = 3; i < arguments.length; i++) play(client, arguments[2], arguments[i].split("/"));
    System.exit(0);
  }
}
