package io.nokv.fsmeta.exec.change;

import io.nokv.fsmeta.api.ConflictSite;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.exec.support.Attempts;
import io.nokv.fsmeta.record.ContentKey;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.txn.CommitOutcome;
import org.jspecify.annotations.Nullable;

/** The failures of transactions that conflict. If the row belongs to a file, the failure's cause is a {@link ConflictSite}. */
final class Conflicts {
    private Conflicts() {}

    static NamespaceException of(ChangeSet changes, CommitOutcome outcome) {
        NamespaceException failure = Attempts.conflict(outcome, 1);
        ConflictSite site = switch (outcome) {
            case CommitOutcome.Conflict(byte[] key) -> site(changes, "a concurrent change of", key);
            case CommitOutcome.AlreadyExists(byte[] key) -> site(changes, "the concurrent creation of", key);
            case CommitOutcome.Missing(byte[] key) -> site(changes, "the concurrent removal of", key);
            default -> null;
        };
        return site == null ? failure : new NamespaceException(failure.reason(), failure.getMessage(), site);
    }

    private static @Nullable ConflictSite site(ChangeSet changes, String event, byte[] key) {
        if (!Keys.isNamespaceKey(key)) {
            return null;
        }
        RowKey row = RowKey.parse(key);
        String mount = changes.mounts().stream().filter(m -> m.mount == row.mount()).map(m -> m.reads.mountName)
                .findFirst().orElse(null);
        long version = changes.txn.version();
        return mount == null ? null : switch (row) {
            case RowKey.Dentry entry -> new ConflictSite(event, mount, version, entry.parent(), entry.name());
            case RowKey.LinkName link -> new ConflictSite(event, mount, version, link.parent(), link.name());
            case RowKey.Inode file -> new ConflictSite(event, mount, version, file.inode(), null);
            case RowKey.Directory directory -> new ConflictSite(event, mount, version, directory.directory(), null);
            case RowKey.Xattr attribute ->
                new ConflictSite(event + " an extended attribute of", mount, version, attribute.inode(), null);
            case ContentKey.Head content ->
                new ConflictSite(event + " the content of", mount, version, content.inode(), null);
            default -> null;
        };
    }
}
