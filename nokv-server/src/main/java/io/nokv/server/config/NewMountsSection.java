package io.nokv.server.config;

import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.MountStorage;
import io.nokv.fsmeta.api.NamespaceException;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The storage settings that a new database records for all its mounts.
 *
 * @param inlineBytes The size up to which files are stored inline.
 * @param blobStores The place in which each mount gets its own blob store: {@code s3://BUCKET/PREFIX}, an existing absolute directory, or
 *     {@code local}. That means beside the data directory, and gives no store in a cluster or on a PostgreSQL store.
 * @param endpoint The address of an S3 service other than AWS.
 * @param region The S3 region.
 */
public record NewMountsSection(Integer inlineBytes, String blobStores, String endpoint, String region) {
    /** The place beside the data directory. It moves with that directory. */
    public static final String LOCAL = "local";
    static final Bounds INLINE_BYTES = new Bounds("newMounts.inlineBytes", 0, 0, Content.MAX_INLINE_BYTES);

    public NewMountsSection(@Nullable Integer inlineBytes, @Nullable String blobStores, @Nullable String endpoint,
            @Nullable String region) {
        this.inlineBytes = INLINE_BYTES.of(inlineBytes);
        this.blobStores = Objects.requireNonNullElse(blobStores, "");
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

    public MountStorage storage() {
        return new MountStorage(blobStores, List.of(), endpoint, region, inlineBytes);
    }
}
