package io.nokv.fsmeta.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;

/**
 * The custom attributes of an entry that a scan has removed or given to another file. The row expires with the trash.
 *
 * @param path the escaped absolute path that the entry had
 * @param relativePath its path below the directory of the scan, with one character per byte
 * @param heir the inode that has the attributes now, or 0
 * @param notBeforeMillis the earliest time at which the file's new entry may have been stored
 * @param ancestors the directories that were above the entry, its parent first
 */
public record KeptAttributes(Id id, Fate fate, String path, String relativePath, Attributes entry, long heir,
        long notBeforeMillis, long keptAtMillis, List<Xattr> xattrs, List<Long> ancestors) {
    /** The attribute in which an entry lists those that came from its source, with one escaped name per line. */
    public static final XattrName IMPORTED = XattrName.of("nokv.imported");
    public static final XattrName ETAG = XattrName.of("user.etag");
    public static final XattrName STORAGE_CLASS = XattrName.of("user.storage_class");
    /** The attributes that every object of a bucket imports, although no entry lists them. */
    public static final List<XattrName> OF_OBJECTS = List.of(ETAG, STORAGE_CLASS);

    public KeptAttributes {
        xattrs = List.copyOf(xattrs);
        ancestors = List.copyOf(ancestors);
    }

    /** The reason for a row. The order of the constants is stored. */
    public enum Fate {
        /** The entry was removed. The attributes return when a scan finds its file again. */
        REMOVED,
        /** The attributes never return by themselves, because others have replaced them, or because the scan's user has a uid. */
        DISCARDED,
        /** Another file has the path and the attributes. */
        INHERITED,
        /** Another file has one name of a hard-linked file, and a copy of the attributes. */
        SEPARATED,
        /** Another file has the path, but not the attributes. */
        REPLACED;

        /** Returns whether the row waits for a scan to decide where the attributes belong. */
        public boolean isPending() {
            return this != REMOVED && this != DISCARDED;
        }
    }

    /** The key of a row. The {@code inode} is that of the entry. */
    public record Id(long match, long birthNs, long inode) {
        public static Id of(String relativePath, Attributes entry) {
            return new Id(matchOf(entry.facts().inode(), relativePath), entry.facts().birthNs(), entry.inode());
        }

        /** Returns the number by which a returning file is found: its inode number in the source, or else a hash of its path. */
        public static long matchOf(long sourceInode, String relativePath) {
            return sourceInode != 0 ? sourceInode : Integer.toUnsignedLong(relativePath.hashCode());
        }
    }

    /** The rows that a {@link Query} selects. */
    public enum Selection {
        /** The attributes that no entry has any more. */
        LOST,
        /** The rows whose fate {@linkplain Fate#isPending is pending}. */
        PENDING,
        /** The rows of removed entries, without their attributes. */
        REMOVED_IDS,
        /** The rows of removed entries whose {@link Id#match} is one of {@link Query#matches}. */
        MATCHES
    }

    /**
     * A request for one page.
     *
     * @param directory the directory of the scans; 0 with {@link Selection#LOST}, which covers the mount
     * @param after the {@link Page#next} of the previous page, or an empty string
     * @param version 0 for the latest one
     */
    public record Query(long directory, Selection selection, List<Long> matches, String after, long version) {
        public Query {
            matches = List.copyOf(matches);
        }

        public Query continuing(Page page) {
            return new Query(directory, selection, matches, page.next, version);
        }
    }

    /** Some rows, or none. {@code next} has one character per byte, and is empty after the last page. */
    public record Page(List<KeptAttributes> rows, String next) {
        public Page {
            rows = List.copyOf(rows);
        }
    }

    public KeptAttributes with(Fate otherFate, List<Xattr> otherXattrs) {
        return new KeptAttributes(id, otherFate, path, relativePath, entry, heir, notBeforeMillis, keptAtMillis,
                otherXattrs, ancestors);
    }

    /** Returns the line of {@link #IMPORTED} for an attribute. */
    public static String lineOf(XattrName name) {
        return name.escaped().replace("\n", "\\x0a");
    }

    /** Returns those attributes of an entry that it does not list as {@link #IMPORTED}. */
    public static List<Xattr> custom(List<Xattr> stored) {
        List<String> imported = stored.stream().filter(xattr -> xattr.name().equals(IMPORTED))
                .flatMap(list -> List.of(new String(list.value(), UTF_8).split("\n", -1)).stream()).toList();
        return stored.stream()
                .filter(xattr -> !xattr.name().equals(IMPORTED) && !imported.contains(lineOf(xattr.name()))).toList();
    }
}
