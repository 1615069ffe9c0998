package io.nokv.fsmeta.api;

/**
 * The state of the latest move of a mount's blobs to another store.
 *
 * @param sequence increases with each change of the state
 * @param ownsSource whether the mount's ownership was confirmed at the switch, so that no other database is known to use the source
 */
public record BlobMove(Phase phase, long sequence, Store source, Store target, boolean ownsSource) {
    public static final BlobMove NONE = new BlobMove(Phase.NONE, 0, Store.NONE, Store.NONE, false);

    /** The steps of a move, in order. Their names are stored. */
    public enum Phase {
        NONE,
        /** The mount uses the source as usual. */
        COPYING,
        /** The mount uses the source, and grants no upload leases. */
        FENCED,
        /** The mount uses the target, and grants no upload leases while clients may have cached the source. */
        SWITCHED,
        /** The mount uses the target as usual. */
        DONE;

        public boolean isFenced() {
            return this == FENCED || this == SWITCHED;
        }

        public boolean usesTarget() {
            return this == SWITCHED || this == DONE;
        }
    }

    /** The fields of {@link MountStorage} that address a blob store. */
    public record Store(String url, String endpoint, String region) {
        public static final Store NONE = new Store("", "", "");

        public static Store of(MountStorage storage) {
            return new Store(storage.blobStore(), storage.s3Endpoint(), storage.s3Region());
        }

        public MountStorage applyTo(MountStorage storage) {
            return storage.withBlobStore(url).withS3(endpoint, region);
        }

        public boolean isBucket() {
            return url.startsWith("s3://");
        }
    }
}
