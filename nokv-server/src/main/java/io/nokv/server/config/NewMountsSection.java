package io.nokv.server.config;

import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.MountOption;
import io.nokv.fsmeta.api.MountStorage;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.record.settings.MountDefaultsRecord;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The settings that a new database records for all its mounts.
 *
 * @param inlineBytes The size up to which files are stored inline.
 * @param blobStores The place in which each mount gets its own blob store: {@code s3://BUCKET/PREFIX}, an existing absolute directory, or
 *     {@code local}. That means beside the data directory, and gives no store in a cluster, on a PostgreSQL store or in memory. An empty text gives no store.
 * @param endpoint The address of an S3 service other than AWS.
 * @param region The S3 region.
 * @param serveBlobs Whether clients can read and write blobs through the server.
 * @param rootOwner The owner of the root directory, as {@code UID:GID}.
 */
public record NewMountsSection(Integer inlineBytes, String blobStores, String endpoint, String region,
        Boolean serveBlobs, String rootOwner) {
    /** The place beside the data directory. It moves with that directory. */
    public static final String LOCAL = "local";
    static final Bounds INLINE_BYTES = new Bounds("newMounts.inlineBytes", Content.MAX_INLINE_BYTES, 0,
            Content.MAX_INLINE_BYTES);
    private static final long MAX_ID = 0xFFFF_FFFEL;

    public NewMountsSection(@Nullable Integer inlineBytes, @Nullable String blobStores, @Nullable String endpoint,
            @Nullable String region) {
        this(inlineBytes, blobStores, endpoint, region, null, null);
    }

    public NewMountsSection(@Nullable Integer inlineBytes, @Nullable String blobStores, @Nullable String endpoint,
            @Nullable String region, @Nullable Boolean serveBlobs, @Nullable String rootOwner) {
        this.serveBlobs = Objects.requireNonNullElse(serveBlobs, true);
        this.rootOwner = Objects.requireNonNullElse(rootOwner, "0:0");
        if (!this.rootOwner.matches("[0-9]{1,10}:[0-9]{1,10}")
                || Stream.of(this.rootOwner.split(":", 2)).anyMatch(id -> Long.parseLong(id) > MAX_ID)) {
            throw ConfigException.ofField("newMounts.rootOwner",
                    "must be UID:GID with numbers up to " + MAX_ID + ", not \"" + this.rootOwner + "\"");
        }
        this.inlineBytes = INLINE_BYTES.of(inlineBytes);
        this.blobStores = Objects.requireNonNullElse(blobStores, LOCAL);
        this.endpoint = Objects.requireNonNullElse(endpoint, "");
        this.region = Objects.requireNonNullElse(region, "");
        if (!this.blobStores.matches("|" + LOCAL + "|/.*|s3://.*")) {
            throw ConfigException.ofField("newMounts.blobStores",
                    "must be \"local\", an absolute directory or s3://BUCKET/PREFIX");
        }
        try {
            new MountStorage(this.blobStores.equals(LOCAL) ? "" : this.blobStores, List.of(), this.endpoint,
                    this.region).validate();
        } catch (NamespaceException e) {
            throw ConfigException.ofField("newMounts", "is invalid: " + e.getMessage());
        }
    }

    public MountDefaultsRecord defaults() {
        Set<MountOption> options = EnumSet.of(MountOption.POSIX_DEFAULTS, MountOption.PRIVATE_FILES);
        if (serveBlobs) {
            options.add(MountOption.SERVE_BLOBS);
        }
        String[] ids = rootOwner.split(":", 2);
        return new MountDefaultsRecord(storage(), options, Integer.parseUnsignedInt(ids[0]),
                Integer.parseUnsignedInt(ids[1]));
    }

    public MountStorage storage() {
        return new MountStorage(blobStores, List.of(), endpoint, region, inlineBytes);
    }
}
