package io.nokv.fsmeta.api;

import org.jspecify.annotations.Nullable;

/**
 * The stored facts from which access control decides who may write a blob, or add it to a file.
 *
 * @param isUpload whether no committed file has referred to the blob
 * @param firstUse a lower bound on the first version that refers to it
 * @param origin null if the upload began before the mount had {@link MountOption#SERVE_BLOBS}
 */
public record BlobUse(boolean isUpload, long firstUse, @Nullable Origin origin) {
    /**
     * The user and the files that a blob has come from.
     *
     * @param creator the id of the user who began the upload, or {@link #ADOPTED}
     * @param firstFile the first inode that referred to the blob, or 0
     * @param lastFile the inode that gained the latest further reference, or 0
     */
    public record Origin(long creator, long firstFile, long lastFile) {
        /** The creator of a blob whose bytes were uploaded to another mount. */
        public static final long ADOPTED = -1;
    }
}
