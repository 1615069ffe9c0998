package io.nokv.base.format;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import org.jspecify.annotations.Nullable;

/**
 * The storage format of one database, which decides the features that it may store. The default methods describe a
 * database with the newest format. Thread-safe.
 */
public interface FormatGate {
    /** The reason for a format that waits for the operator. */
    String NOT_FINALIZED = "the upgrade of this database is not finalized";

    /**
     * Returns why rows of a storage format may not be written yet, or null if they may. Until the format is active, this
     * method may wait for another node or for PostgreSQL.
     */
    default @Nullable String pendingUpgrade(int format) {
        return null;
    }

    /**
     * Activates {@link StorageFormat#NEWEST} durably, so that earlier releases reject the database. Idempotent.
     *
     * @throws NokvException UNSUPPORTED_VERSION if a server of the database may run an earlier release
     */
    default void finalizeUpgrade() {}

    /** Returns the newest format whose rows may be written. */
    default int activeFormat() {
        return pendingUpgrade(StorageFormat.NEWEST) == null ? StorageFormat.NEWEST : StorageFormat.OLDEST;
    }

    /** Returns whether the active format has a feature. May wait, like {@link #pendingUpgrade}. */
    default boolean isActive(FormatFeature feature) {
        return pendingUpgrade(feature.format()) == null;
    }

    /** Throws UNSUPPORTED_VERSION unless a feature is active. */
    default void require(FormatFeature feature) {
        require(feature, feature.description());
    }

    /** Throws UNSUPPORTED_VERSION unless a feature is active. The message starts with {@code subject}. */
    default void require(FormatFeature feature, String subject) {
        requireFormat(feature.format(), subject);
    }

    /** Implements {@link #require} for the released interfaces that take a number. */
    default void requireFormat(int format, String subject) {
        String reason = pendingUpgrade(format);
        if (reason != null) {
            throw new NokvException(FailureCode.UNSUPPORTED_VERSION, subject + " requires storage format " + format
                    + ", but " + reason + "; an administrator can finalize the upgrade with nokv upgrade");
        }
    }
}
