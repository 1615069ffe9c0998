package io.nokv.fsmeta.record.settings;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.api.ColumnIndex;
import io.nokv.fsmeta.api.IndexedColumn;
import io.nokv.fsmeta.api.Mount;
import io.nokv.fsmeta.api.MountOption;
import io.nokv.fsmeta.api.MountStorage;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.PrivateEntries;
import io.nokv.fsmeta.api.SubtreeAuthority;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.ValueHeader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The state of a mount. Whoever puts this row makes all changes of the namespace under way run again and see it:
 * retirement, quota changes, moves of directories from one set of quota scopes to another, the first session, indexes, and subtree authorities.
 *
 * @param scopes how many quotas are set on directories other than the root
 * @param sessions whether there ever was a session, so that a file may be open when its last name goes
 * @param owners whether there may be quotas of owners, whose usage every change counts; programs that do not know them refuse the mount
 * @param indexes which every change of an attribute keeps in step; programs that do not know them refuse the mount
 * @param authorities by directory, which every change is checked against; programs that do not know them refuse the mount
 * @param purged whether the entries of this retired mount are to go
 * @param retiredIndexes no new index takes a number up to this one, because a delayed request may still erase its range
 * @param privateEntries is NONE without the option for private files. With the option, it only grows
 * @param sharesHistory whether an upgrade has turned on that option, so that the versions without it keep their readers
 */
public record MountRecord(Mount.State state, int schemaVersion, long registeredAtMillis, long retiredAtMillis,
        int scopes, boolean sessions, boolean owners, List<Index> indexes, List<SubtreeAuthority> authorities,
        boolean purged, MountStorage storage, long retiredIndexes, Set<MountOption> options,
        PrivateEntries privateEntries, boolean sharesHistory) {
    public static final int SCHEMA_VERSION = 1;

    /** The version of the value that also has {@code sessions}. */
    private static final int WITH_SESSIONS = 2;
    /** The version that also has {@code indexes}. */
    private static final int WITH_INDEXES = ValueHeader.FIRST_INCOMPATIBLE;
    /** The version that also has {@code owners}. */
    private static final int WITH_OWNERS = WITH_INDEXES + 1;
    /** The version that also has {@code authorities} and {@code purged}. */
    private static final int WITH_AUTHORITIES = WITH_OWNERS + 1;
    /** The version in which an index can be on columns. */
    private static final int WITH_COLUMN_INDEXES = WITH_AUTHORITIES + 1;
    /** The version that also has {@code storage}. */
    private static final int WITH_STORAGE = WITH_COLUMN_INDEXES + 1;
    /** The version that also has {@code retiredIndexes}, since format 5. */
    private static final int WITH_RETIRED_INDEXES = WITH_STORAGE + 1;
    /** The version that also has the size limit of inline files, since format 6. */
    private static final int WITH_INLINE_BYTES = WITH_RETIRED_INDEXES + 1;
    /**
     * Since format 8, the options are stored in the upper bits of the schema version, which no release interprets. The backup commands of earlier
     * releases decode this record, and would reject another field.
     */
    private static final int OPTIONS_SHIFT = 16;
    /** Since format 9, the two highest bits of the schema version have {@code privateEntries}. */
    private static final int PRIVATE_ENTRIES_SHIFT = 29;
    /** Since format 10, the bit below them has {@code sharesHistory}. */
    private static final int SHARES_HISTORY = 1 << 28;

    /** What becomes of an index; the order is that of the stored numbers. */
    public enum IndexState {
        /** Changes are in it, and not yet all that was there before. */
        BUILDING, READY,
        /** Its entries are being deleted. */
        DROPPED
    }

    /**
     * An index on one extended attribute, or on columns.
     *
     * @param id in the keys of its entries
     * @param name as clients call it
     * @param attribute null for an index on columns
     * @param keys empty for an index on an attribute
     */
    public record Index(long id, String name, XattrName attribute, IndexState state, String table,
            List<ColumnIndex.Key> keys) {
        public Index(long id, String name, XattrName attribute, IndexState state) {
            this(id, name, attribute, state, "", List.of());
        }

        public boolean isOnColumns() {
            return !keys.isEmpty();
        }

        public Index in(IndexState next) {
            return new Index(id, name, attribute, next, table, keys);
        }
    }

    public MountRecord {
        indexes = List.copyOf(indexes);
        authorities = List.copyOf(authorities);
        options = Set.copyOf(options);
    }

    /** Without quotas of owners and indexes. */
    public MountRecord(Mount.State state, int schemaVersion, long registeredAtMillis, long retiredAtMillis, int scopes,
            boolean sessions) {
        this(state, schemaVersion, registeredAtMillis, retiredAtMillis, scopes, sessions, false, List.of(), List.of(),
                false, MountStorage.NONE, 0, Set.of());
    }

    /** Creates the state of a mount without private entries. */
    public MountRecord(Mount.State state, int schemaVersion, long registeredAtMillis, long retiredAtMillis, int scopes,
            boolean sessions, boolean owners, List<Index> indexes, List<SubtreeAuthority> authorities, boolean purged,
            MountStorage storage, long retiredIndexes, Set<MountOption> options) {
        this(state, schemaVersion, registeredAtMillis, retiredAtMillis, scopes, sessions, owners, indexes, authorities,
                purged, storage, retiredIndexes, options, PrivateEntries.NONE, false);
    }

    public MountRecord withPrivateEntries(PrivateEntries kinds) {
        return new MountRecord(state, schemaVersion, registeredAtMillis, retiredAtMillis, scopes, sessions, owners,
                indexes, authorities, purged, storage, retiredIndexes, options, kinds, sharesHistory);
    }

    public MountRecord withSharedHistory(boolean shares) {
        return new MountRecord(state, schemaVersion, registeredAtMillis, retiredAtMillis, scopes, sessions, owners,
                indexes, authorities, purged, storage, retiredIndexes, options, privateEntries, shares);
    }

    /** Turns on private files for the versions from this row on, unless the mount has the option. */
    public MountRecord withPrivateFilesFromNow() {
        Set<MountOption> all = new HashSet<>(options);
        return all.add(MountOption.PRIVATE_FILES) ? withOptions(all).withSharedHistory(true) : this;
    }

    public MountRecord withScopes(int newScopes) {
        return new MountRecord(state, schemaVersion, registeredAtMillis, retiredAtMillis, newScopes, sessions, owners,
                indexes, authorities, purged, storage, retiredIndexes, options, privateEntries, sharesHistory);
    }

    public MountRecord withSessions() {
        return new MountRecord(state, schemaVersion, registeredAtMillis, retiredAtMillis, scopes, true, owners,
                indexes, authorities, purged, storage, retiredIndexes, options, privateEntries, sharesHistory);
    }

    public MountRecord withOwners(boolean has) {
        return new MountRecord(state, schemaVersion, registeredAtMillis, retiredAtMillis, scopes, sessions, has,
                indexes, authorities, purged, storage, retiredIndexes, options, privateEntries, sharesHistory);
    }

    public MountRecord withIndexes(List<Index> newIndexes) {
        return new MountRecord(state, schemaVersion, registeredAtMillis, retiredAtMillis, scopes, sessions, owners,
                newIndexes, authorities, purged, storage, retiredIndexes, options, privateEntries, sharesHistory);
    }

    public MountRecord retired(long atMillis) {
        return new MountRecord(Mount.State.RETIRED, schemaVersion, registeredAtMillis, atMillis, scopes, sessions,
                owners, indexes, authorities, purged, storage, retiredIndexes, options, privateEntries, sharesHistory);
    }

    public MountRecord withAuthorities(List<SubtreeAuthority> all) {
        return new MountRecord(state, schemaVersion, registeredAtMillis, retiredAtMillis, scopes, sessions, owners,
                indexes, all, purged, storage, retiredIndexes, options, privateEntries, sharesHistory);
    }

    public MountRecord withStorage(MountStorage newStorage) {
        return new MountRecord(state, schemaVersion, registeredAtMillis, retiredAtMillis, scopes, sessions, owners,
                indexes, authorities, purged, newStorage, retiredIndexes, options, privateEntries, sharesHistory);
    }

    public MountRecord withRetiredIndexes(long highest) {
        return new MountRecord(state, schemaVersion, registeredAtMillis, retiredAtMillis, scopes, sessions, owners,
                indexes, authorities, purged, storage, highest, options, privateEntries, sharesHistory);
    }

    public MountRecord withOptions(Set<MountOption> newOptions) {
        return new MountRecord(state, schemaVersion, registeredAtMillis, retiredAtMillis, scopes, sessions, owners,
                indexes, authorities, purged, storage, retiredIndexes, newOptions, privateEntries, sharesHistory);
    }

    public boolean has(MountOption option) {
        return options.contains(option);
    }

    /** Nobody has an authority in it any more. */
    public MountRecord asPurged() {
        return new MountRecord(state, schemaVersion, registeredAtMillis, retiredAtMillis, scopes, sessions, owners,
                indexes.stream().map(index -> index.isOnColumns() ? index.in(IndexState.DROPPED) : index).toList(),
                List.of(), true, storage, retiredIndexes, options, privateEntries, sharesHistory);
    }

    /** The oldest one that can say all of this. */
    private int version() {
        if (storage.inlineBytes() != 0) {
            return WITH_INLINE_BYTES;
        }
        if (retiredIndexes != 0) {
            return WITH_RETIRED_INDEXES;
        }
        if (!storage.equals(MountStorage.NONE)) {
            return WITH_STORAGE;
        }
        if (indexes.stream().anyMatch(Index::isOnColumns)) {
            return WITH_COLUMN_INDEXES;
        }
        if (purged || !authorities.isEmpty()) {
            return WITH_AUTHORITIES;
        }
        return owners
                ? WITH_OWNERS
                : !indexes.isEmpty() ? WITH_INDEXES : sessions ? WITH_SESSIONS : ValueHeader.VERSION;
    }

    public byte[] encode() {
        int version = version();
        ByteWriter out = ValueHeader.write(RowKind.MOUNT, version).u8(state == Mount.State.ACTIVE ? 0 : 1)
                .varint(schemaVersion | (MountOptionBits.encode(options) << OPTIONS_SHIFT)
                        | ((long) privateEntries.ordinal() << PRIVATE_ENTRIES_SHIFT)
                        | (sharesHistory ? SHARES_HISTORY : 0))
                .varint(registeredAtMillis).varint(retiredAtMillis).varint(scopes);
        if (version >= WITH_SESSIONS) {
            out.u8(sessions ? 1 : 0);
        }
        if (version >= WITH_INDEXES) {
            out.varint(indexes.size());
            for (Index index : indexes) {
                out.varint(index.id).bytes(index.name.getBytes(StandardCharsets.UTF_8));
                if (version >= WITH_COLUMN_INDEXES) {
                    out.varint(index.keys.size());
                    index.keys.forEach(key -> out.bytes(key.column().name().getBytes(StandardCharsets.UTF_8))
                            .u8(key.descending() ? 1 : 0));
                }
                out.bytes(index.isOnColumns() ? index.table.getBytes(StandardCharsets.UTF_8) : index.attribute.bytes())
                        .u8(index.state.ordinal());
            }
        }
        if (version >= WITH_OWNERS) {
            out.u8(owners ? 1 : 0);
        }
        if (version >= WITH_AUTHORITIES) {
            out.varint(authorities.size());
            authorities.forEach(one -> out.varint(one.directory()).bytes(one.owner().getBytes(StandardCharsets.UTF_8))
                    .varint(one.era()).bytes(one.successor().getBytes(StandardCharsets.UTF_8)));
            out.u8(purged ? 1 : 0);
        }
        if (version >= WITH_STORAGE) {
            out.varint(storage.locationPrefixes().size());
            Stream.concat(storage.locationPrefixes().stream(),
                    Stream.of(storage.blobStore(), storage.s3Endpoint(), storage.s3Region()))
                    .forEach(text -> out.bytes(text.getBytes(StandardCharsets.UTF_8)));
        }
        if (version >= WITH_RETIRED_INDEXES) {
            out.varint(retiredIndexes);
        }
        if (version >= WITH_INLINE_BYTES) {
            out.varint(storage.inlineBytes());
        }
        return out.toBytes();
    }

    public static MountRecord decode(byte[] value) {
        ByteReader in = new ByteReader(value);
        int version = ValueHeader.read(in, RowKind.MOUNT, WITH_INLINE_BYTES);
        Mount.State state = in.u8() == 0 ? Mount.State.ACTIVE : Mount.State.RETIRED;
        int schema = in.varint(Integer.MAX_VALUE);
        MountRecord record = new MountRecord(state, schema & ((1 << OPTIONS_SHIFT) - 1), in.varint(), in.varint(),
                in.varint(Integer.MAX_VALUE), version >= WITH_SESSIONS && in.u8() == 1)
                .withOptions(MountOptionBits.decode(schema >>> OPTIONS_SHIFT))
                .withPrivateEntries(PrivateEntries.values()[Math.min(schema >>> PRIVATE_ENTRIES_SHIFT,
                        PrivateEntries.DIRECTORIES.ordinal())])
                .withSharedHistory((schema & SHARES_HISTORY) != 0)
                .withIndexes(version >= WITH_INDEXES ? indexes(in, version) : List.of())
                .withOwners(version >= WITH_OWNERS && in.u8() == 1);
        if (version >= WITH_AUTHORITIES) {
            record = record.withAuthorities(authorities(in));
            record = in.u8() == 1 ? record.asPurged() : record;
        }
        if (version >= WITH_STORAGE) {
            record = record.withStorage(storage(in));
        }
        if (version >= WITH_RETIRED_INDEXES) {
            record = record.withRetiredIndexes(in.varint());
        }
        if (version >= WITH_INLINE_BYTES) {
            record = record.withStorage(record.storage.withInlineBytes(in.varint(Integer.MAX_VALUE)));
        }
        ValueHeader.end(in, version, version < ValueHeader.FIRST_INCOMPATIBLE ? WITH_SESSIONS : WITH_INLINE_BYTES);
        return record;
    }

    private static MountStorage storage(ByteReader in) {
        List<String> prefixes = new ArrayList<>();
        for (int left = in.varint(in.remaining()); left > 0; left--) {
            prefixes.add(new String(in.bytes(), StandardCharsets.UTF_8));
        }
        return new MountStorage(new String(in.bytes(), StandardCharsets.UTF_8), prefixes,
                new String(in.bytes(), StandardCharsets.UTF_8), new String(in.bytes(), StandardCharsets.UTF_8));
    }

    private static List<SubtreeAuthority> authorities(ByteReader in) {
        List<SubtreeAuthority> all = new ArrayList<>();
        for (int left = in.varint(in.remaining()); left > 0; left--) {
            all.add(new SubtreeAuthority(in.varint(), new String(in.bytes(), StandardCharsets.UTF_8), in.varint(),
                    new String(in.bytes(), StandardCharsets.UTF_8)));
        }
        return all;
    }

    private static List<Index> indexes(ByteReader in, int version) {
        int count = in.varint(in.remaining());
        List<Index> indexes = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            long id = in.varint();
            String name = new String(in.bytes(), StandardCharsets.UTF_8);
            List<ColumnIndex.Key> keys = version >= WITH_COLUMN_INDEXES ? keys(in) : List.of();
            XattrName attribute = keys.isEmpty() ? attribute(in) : null;
            String table = keys.isEmpty() ? "" : new String(in.bytes(), StandardCharsets.UTF_8);
            indexes.add(new Index(id, name, attribute, IndexState.values()[in.varint(IndexState.values().length - 1)],
                    table, keys));
        }
        return indexes;
    }

    private static List<ColumnIndex.Key> keys(ByteReader in) {
        List<ColumnIndex.Key> keys = new ArrayList<>();
        for (int left = in.varint(in.remaining()); left > 0; left--) {
            String column = new String(in.bytes(), StandardCharsets.UTF_8);
            try {
                keys.add(new ColumnIndex.Key(IndexedColumn.valueOf(column), in.u8() == 1));
            } catch (IllegalArgumentException e) {
                throw new NokvException(FailureCode.CORRUPTION,
                        "a stored mount record is damaged: an index has the unknown column '" + column + "'", e);
            }
        }
        return List.copyOf(keys);
    }

    private static XattrName attribute(ByteReader in) {
        try {
            return XattrName.of(in.bytes());
        } catch (NamespaceException e) {
            throw new NokvException(FailureCode.CORRUPTION,
                    "a stored mount record is damaged: invalid attribute name in an index: " + e.getMessage());
        }
    }
}
