import software.amazon.awssdk.core.async.AsyncRequestBody;
import software.amazon.awssdk.core.async.AsyncResponseTransformer;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.BucketVersioningStatus;
import software.amazon.awssdk.services.s3.model.CopyObjectRequest;
import software.amazon.awssdk.services.s3.model.Delete;
import software.amazon.awssdk.services.s3.model.GetObjectRequest;
import software.amazon.awssdk.services.s3.model.ObjectIdentifier;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;
import software.amazon.awssdk.services.s3.model.S3Object;
import software.amazon.awssdk.services.s3.model.VersioningConfiguration;
import software.amazon.awssdk.services.s3.presigner.S3Presigner;
import software.amazon.awssdk.transfer.s3.S3TransferManager;
import software.amazon.awssdk.transfer.s3.model.DownloadRequest;
import software.amazon.awssdk.transfer.s3.model.UploadRequest;

import java.io.ByteArrayInputStream;
import java.net.URL;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Random;

/**
 * An application's whole job with the AWS SDK for Java 2.x at its defaults.
 *
 * <p>Usage: Client BUCKET KMS_KEY, with AWS_ENDPOINT_URL and the SDK's other variables set.
 */
public final class Client {
    private static final int LARGE = 50 << 20;
    private static final Random RANDOM = new Random();

    private final S3Client s3;
    private final String bucket;

    private Client(S3Client s3, String bucket) {
        this.s3 = s3;
        this.bucket = bucket;
    }

    public static void main(String[] args) throws Exception {
        if (args.length != 2) {
            throw new IllegalArgumentException("usage: Client BUCKET KMS_KEY");
        }
        try (S3Client s3 = S3Client.create()) {
            Client client = new Client(s3, args[0]);
            s3.createBucket(request -> request.bucket(client.bucket));
            client.putAndGet("small", random(1000));
            client.putAndGet("large", random(LARGE));
            client.stream();
            client.parts();
            client.copy();
            client.presigned();
            client.list();
            client.deleteAll();
            client.versions();
            Encryption.tryEachKind(s3, client.bucket, args[1]);
            Lifecycle.tryAll(s3, client.bucket);
            Locks.tryToDelete(s3, client.bucket);
        }
        System.out.println("ok");
    }

    private void putAndGet(String key, byte[] data) {
        s3.putObject(request -> request.bucket(bucket).key(key), RequestBody.fromBytes(data));
        compare(key, data);
    }

    private void compare(String key, byte[] want) {
        var got = s3.getObjectAsBytes(request -> request.bucket(bucket).key(key));
        equal(key, got.asByteArray(), want);
    }

    private void stream() {
        byte[] data = random(3_000_000);
        s3.putObject(
                request -> request.bucket(bucket).key("stream"),
                RequestBody.fromInputStream(new ByteArrayInputStream(data), data.length));
        compare("stream", data);
    }

    /** The transfer manager sends and fetches several parts at a time. */
    private void parts() {
        byte[] data = random(LARGE);
        var upload =
                UploadRequest.builder()
                        .putObjectRequest(request -> request.bucket(bucket).key("parts"))
                        .requestBody(AsyncRequestBody.fromBytes(data))
                        .build();
        var download =
                DownloadRequest.builder()
                        .getObjectRequest(request -> request.bucket(bucket).key("parts"))
                        .responseTransformer(AsyncResponseTransformer.toBytes())
                        .build();
        try (S3TransferManager manager = S3TransferManager.create()) {
            manager.upload(upload).completionFuture().join();
            var back = manager.download(download).completionFuture().join().result();
            equal("parts", back.asByteArray(), data);
        }
    }

    private void copy() {
        byte[] data = random(300_000);
        putAndGet("from here", data);
        var copy =
                CopyObjectRequest.builder()
                        .sourceBucket(bucket)
                        .sourceKey("from here")
                        .destinationBucket(bucket)
                        .destinationKey("copy")
                        .build();
        s3.copyObject(copy);
        compare("copy", data);
    }

    private void presigned() throws Exception {
        byte[] data = random(100_000);
        Duration minute = Duration.ofMinutes(1);
        var put = PutObjectRequest.builder().bucket(bucket).key("presigned").build();
        var get = GetObjectRequest.builder().bucket(bucket).key("presigned").build();
        try (S3Presigner signer = S3Presigner.create()) {
            URL to =
                    signer.presignPutObject(r -> r.signatureDuration(minute).putObjectRequest(put))
                            .url();
            fetch(HttpRequest.newBuilder(to.toURI()).PUT(BodyPublishers.ofByteArray(data)));
            URL from =
                    signer.presignGetObject(r -> r.signatureDuration(minute).getObjectRequest(get))
                            .url();
            equal("presigned", fetch(HttpRequest.newBuilder(from.toURI())), data);
        }
    }

    /** Uses a URL as somebody without keys does. */
    private static byte[] fetch(HttpRequest.Builder builder) throws Exception {
        HttpRequest request = builder.build();
        var response = HttpClient.newHttpClient().send(request, BodyHandlers.ofByteArray());
        String text = new String(response.body(), StandardCharsets.ISO_8859_1);
        check(response.statusCode() == 200, "%s: %d %s", request, response.statusCode(), text);
        return response.body();
    }

    private void list() {
        var want = List.of("copy", "from here", "large", "parts", "presigned", "small", "stream");
        check(keys().equals(want), "listed %s, not %s", keys(), want);
    }

    private List<String> keys() {
        return s3
                .listObjectsV2Paginator(request -> request.bucket(bucket).maxKeys(4))
                .contents()
                .stream()
                .map(S3Object::key)
                .toList();
    }

    private void deleteAll() {
        List<String> keys = keys();
        s3.deleteObject(request -> request.bucket(bucket).key(keys.get(0)));
        var rest = keys.stream().skip(1).map(Client::identifier).toList();
        Delete delete = Delete.builder().objects(rest).build();
        var gone = s3.deleteObjects(request -> request.bucket(bucket).delete(delete));
        check(gone.deleted().size() == rest.size(), "not deleted: %s", gone.errors());
        s3.deleteBucket(request -> request.bucket(bucket));
    }

    /** Puts an old version back, deletes the object, undeletes it, and purges all of it. */
    private void versions() {
        s3.createBucket(request -> request.bucket(bucket));
        var enabled =
                VersioningConfiguration.builder().status(BucketVersioningStatus.ENABLED).build();
        s3.putBucketVersioning(r -> r.bucket(bucket).versioningConfiguration(enabled));
        byte[] first = random(1000);
        putAndGet("key", first);
        putAndGet("key", random(2000));
        var listed = s3.listObjectVersions(request -> request.bucket(bucket)).versions();
        check(listed.size() == 2 && listed.get(0).size() == 2000, "listed %s", listed);
        String old = listed.get(1).versionId();
        s3.copyObject(
                request ->
                        request.sourceBucket(bucket)
                                .sourceKey("key")
                                .sourceVersionId(old)
                                .destinationBucket(bucket)
                                .destinationKey("key"));
        compare("key", first);
        String marker = s3.deleteObject(r -> r.bucket(bucket).key("key")).versionId();
        check(keys().isEmpty(), "still listed: %s", keys());
        s3.deleteObject(request -> request.bucket(bucket).key("key").versionId(marker));
        compare("key", first);
        for (var version : s3.listObjectVersions(request -> request.bucket(bucket)).versions()) {
            s3.deleteObject(r -> r.bucket(bucket).key("key").versionId(version.versionId()));
        }
        s3.deleteBucket(request -> request.bucket(bucket));
    }

    private static ObjectIdentifier identifier(String key) {
        return ObjectIdentifier.builder().key(key).build();
    }

    static byte[] random(int size) {
        byte[] data = new byte[size];
        RANDOM.nextBytes(data);
        for (int i = 0; i < data.length; i++) {
            if (i % 4 != 0) data[i] &= (byte) 0x81; // so that compression shrinks it
        }
        return data;
    }

    static void equal(String key, byte[] got, byte[] want) {
        String message = "%s: %d bytes came back that are not the %d sent";
        check(Arrays.equals(got, want), message, key, got.length, want.length);
    }

    static void check(boolean holds, String message, Object... details) {
        if (!holds) {
            throw new IllegalStateException(message.formatted(details));
        }
    }
}
