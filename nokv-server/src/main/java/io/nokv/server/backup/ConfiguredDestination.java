package io.nokv.server.backup;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.kv.backup.SharedDestination;
import io.nokv.kv.backup.SliceTasks;
import io.nokv.load.input.InputException;
import io.nokv.server.config.BackupSection;
import io.nokv.server.s3.S3Connection;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Objects;
import java.util.UUID;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The location in {@code backup.destination}, as a node of a cluster writes its part of a backup there. The backup's job holds the lock. */
public record ConfiguredDestination(BackupSection config) implements SharedDestination {
    private static final System.Logger LOG = System.getLogger(ConfiguredDestination.class.getName());
    /** Shorter than the time for which the caller waits. */
    private static final long RETRY_MILLIS = 20_000;
    private static final Pattern LAYER = Pattern.compile("[0-9a-f]{32}-[0-9]{1,9}-[0-9a-f]{8}\\.rows");

    private record Access(@Nullable S3Connection s3, BackupDirectory directory, RowBackups layers) implements Session {
        @Override
        public String put(byte[] layer) {
            return layers.put(layer);
        }

        @Override
        public byte[] get(String name) {
            return layers.get(checked(name));
        }

        @Override
        public long size(String name) {
            return layers.size(checked(name));
        }

        private static String checked(String name) {
            if (!LAYER.matcher(name).matches()) {
                throw NokvException.invalid("invalid backup request: " + name + " is not the name of a file with rows");
            }
            return name;
        }

        @Override
        public SliceTasks.Written finish() {
            directory.syncParts();
            return layers.written();
        }

        @Override
        public void close() {
            if (s3 != null) {
                s3.close();
            }
        }
    }

    /** Connects for each call, so that each reads the credentials again. */
    @Override
    public @Nullable Session open(String token) {
        BackupLocation location = new BackupLocation(config.destination());
        S3Connection s3 = location.isBucket() ? connect() : null;
        Session session = null;
        try {
            session = open(location.open(() -> Objects.requireNonNull(s3)), s3, token);
        } catch (NokvException e) {
            // The location has no backups yet, or the job has just removed its token.
            if (e.code() != FailureCode.INVALID_ARGUMENT && e.code() != FailureCode.FILE_NOT_FOUND) {
                throw e;
            }
        } finally {
            if (session == null && s3 != null) {
                s3.close();
            }
        }
        return session;
    }

    /** Returns null unless {@code directory} has {@code token}. The session closes {@code s3}. */
    static @Nullable Session open(BackupDirectory directory, @Nullable S3Connection s3, String token) {
        byte[] stored = directory.readNote(RowBackups.TOKEN);
        return stored != null && MessageDigest.isEqual(stored, token.getBytes(StandardCharsets.UTF_8))
                ? new Access(s3, directory,
                        new RowBackups(directory.trustingParts().asWriter(UUID.randomUUID().toString())))
                : null;
    }

    private S3Connection connect() {
        try {
            return new S3Connection(config.s3().withRetryMillis(RETRY_MILLIS),
                    notice -> LOG.log(System.Logger.Level.DEBUG, notice));
        } catch (InputException e) {
            throw new NokvException(FailureCode.IO_ERROR, String.valueOf(e.getMessage()), e);
        }
    }
}
