package io.nokv.kv.store;

import io.nokv.control.time.Timestamp;
import io.nokv.control.time.Topics;
import io.nokv.kv.percolator.Mutation;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Everything that a transaction commits.
 *
 * @param readTs the version that the transaction read
 * @param mutations at least one, and at most one for each key
 * @param annotation for the change log
 */
public record WriteSet(Timestamp readTs, List<Mutation> mutations, @Nullable Annotation annotation, Topics topics) {
    public List<byte[]> keys() {
        return Mutation.keysOf(mutations);
    }
}
