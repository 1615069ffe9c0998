package io.nokv.fsmeta.exec.mount;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.Sources;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.SourceRecord;
import io.nokv.fsmeta.record.inode.InodeRecord;
import io.nokv.fsmeta.txn.View;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** One search of the identity map below a directory. It checks each row against its entry, because a transaction may overwrite a refresh. */
final class IdentitySearch {
    private static final int MAX_BYTES = 1 << 20;
    private static final int MATCH_BYTES = 200;
    private static final int NAMES_PER_FILE = 4;

    /** The path of a directory, which ends with a slash unless it is the top. */
    private record Place(String prefix, boolean isTrashed) {}

    private final NamespaceReads reads;
    private final long top;
    private final Map<Long, Optional<Place>> places = new HashMap<>();
    private long bytes;

    IdentitySearch(NamespaceReads reads, long top) {
        this.reads = reads;
        this.top = top;
    }

    List<List<Sources.Match>> find(List<Sources.Identity> identities) {
        List<List<Sources.Match>> results = new ArrayList<>();
        while (results.size() < identities.size() && bytes < MAX_BYTES) {
            results.add(find(identities.get(results.size())));
        }
        return results;
    }

    private List<Sources.Match> find(Sources.Identity identity) {
        List<Sources.Match> matches = new ArrayList<>();
        byte[] prefix = SourceRecord.identityPrefix(reads.mount, identity.inode());
        try (View.Rows rows = reads.view.scan(prefix, Bytes.prefixEnd(prefix), false)) {
            while (bytes < 3 * MAX_BYTES && rows.next()) {
                long inode = SourceRecord.mappedInode(rows.key(), prefix.length, identity.birthNs());
                for (Sources.Match match : inode == 0 ? List.<Sources.Match>of() : namesOf(inode)) {
                    Attributes of = match.entry().attributes();
                    if (identity.matches(of.facts())) {
                        matches.add(match);
                        bytes += MATCH_BYTES + 2L * match.path().length()
                                + (of.target() == null ? 0 : of.target().length)
                                + of.facts().ownerName().length() + of.facts().groupName().length();
                    }
                }
            }
        }
        return matches;
    }

    private List<Sources.Match> namesOf(long inode) {
        NamespaceReads.FoundInode found = reads.inode(inode);
        if (found == null) {
            return List.of();
        }
        if (!(found.record() instanceof InodeRecord.Whole whole)) {
            return located(reads.entryOf(inode, found)).stream().toList();
        }
        Attributes file = NamespaceReads.fileAttributes(inode, whole.body(), whole.links(), found.version());
        // The first names may all be in the trash.
        for (int limit = NAMES_PER_FILE;; limit *= NAMES_PER_FILE) {
            List<Sources.Match> names = reads.linkNames(inode, limit).stream()
                    .flatMap(link -> located(new Entry(link.parent(), link.name(), file)).stream())
                    .limit(NAMES_PER_FILE).toList();
            if (names.size() == NAMES_PER_FILE || limit >= whole.links()) {
                return names;
            }
        }
    }

    private Optional<Sources.Match> located(Entry entry) {
        if (entry.name() == null) {
            return Optional.empty();
        }
        return places.computeIfAbsent(entry.parent(), this::placeOf)
                .filter(place -> !place.isTrashed || entry.attributes().isDirectory())
                .map(place -> new Sources.Match(place.prefix + new String(entry.name().bytes(), ISO_8859_1), entry,
                        place.isTrashed));
    }

    /** Returns nothing for a directory outside the top. In the trash, it continues at the directory from which the tree was removed. */
    private Optional<Place> placeOf(long directory) {
        StringBuilder prefix = new StringBuilder();
        boolean isTrashed = false;
        Set<Long> visited = new HashSet<>();
        for (long at = directory; at != top;) {
            NamespaceReads.FoundInode found = at > 0 && visited.add(at) ? reads.inode(at) : null;
            if (found == null || !(found.record() instanceof InodeRecord.Located name)) {
                return Optional.empty();
            }
            if (name.parent() == Inodes.TRASH) {
                isTrashed = true;
                at = reads.storedXattrs(at).stream().filter(xattr -> xattr.name().equals(Namespace.REMOVED_FROM_INODE))
                        .mapToLong(xattr -> Namespace.removedFrom(xattr.value())).findFirst().orElse(0);
            } else {
                prefix.insert(0, new String(name.name().bytes(), ISO_8859_1) + "/");
                at = name.parent();
            }
        }
        return Optional.of(new Place(prefix.toString(), isTrashed));
    }
}
