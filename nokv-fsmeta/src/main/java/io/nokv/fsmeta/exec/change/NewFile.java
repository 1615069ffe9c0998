package io.nokv.fsmeta.exec.change;

import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.fsmeta.record.inode.ContentRecord;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An entry that is created together with its content and its extended attributes, so that no row is written twice.
 *
 * @param content has the size of the file and no rows of extents; null for none
 * @param xattrs those of an existing inode, which are therefore within the limits; no ACL
 */
public record NewFile(Mutation.Create create, @Nullable ContentRecord content, List<Xattr> xattrs) {
    static NewFile of(Mutation.Create create) {
        return new NewFile(create, null, List.of());
    }
}
