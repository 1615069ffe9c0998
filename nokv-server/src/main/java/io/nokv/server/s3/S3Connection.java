package io.nokv.server.s3;

import io.nokv.base.vfs.Vfs;
import io.nokv.content.s3.S3Clients;
import io.nokv.content.s3.S3Settings;
import io.nokv.content.s3.S3SettingsException;
import io.nokv.load.bucket.BucketListing;
import io.nokv.load.bucket.S3Address;
import io.nokv.load.input.InputException;
import java.io.InputStream;
import java.time.Duration;
import java.util.function.Consumer;
import software.amazon.awssdk.services.s3.S3Client;

/** A client of an S3 service, which retries after temporary failures. Not thread-safe. */
public final class S3Connection implements AutoCloseable {
    private static final Duration LEASE = Duration.ofSeconds(60);

    private final S3Clients clients;
    private final S3Retries retries;
    private final S3Client client;
    private final S3Listing listing;

    /** @param notices receives a message for each retry */
    public S3Connection(S3Settings settings, Consumer<String> notices) {
        try {
            clients = S3Clients.open(settings, notices);
        } catch (S3SettingsException e) {
            throw new InputException(String.valueOf(e.getMessage()), e);
        }
        client = clients.client();
        retries = new S3Retries(clients.retries());
        listing = new S3Listing(client, retries, notices);
    }

    /** Opens an object. The stream throws unchecked exceptions. */
    public InputStream open(String address) {
        S3Address object = S3Address.parse(address);
        if (object.key().isEmpty()) {
            throw new InputException(address + " names no object; to list a bucket, use nokv import");
        }
        return new S3Download(client, retries, object);
    }

    public BucketListing listing() {
        return listing;
    }

    /** Starts to write an object. */
    public S3Upload upload(String address) {
        S3Address object = S3Address.parse(address);
        if (object.key().isEmpty() || object.key().endsWith("/")) {
            throw new InputException(address + " names no object; add a file name");
        }
        return new S3Upload(client, retries, object, () -> {});
    }

    /** Returns the objects below a prefix, which is empty or ends with a slash, as a file system for backups. */
    public Vfs folder(S3Address prefix) {
        return new S3Vfs(client, retries, prefix, LEASE);
    }

    @Override
    public void close() {
        clients.close();
    }
}
