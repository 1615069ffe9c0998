package io.nokv.fsmeta.exec.change;

import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.MayFail;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Operation;
import io.nokv.fsmeta.exec.content.BlobReferences;
import io.nokv.fsmeta.exec.mount.InodeAllocation;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.read.RowPrefetch;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.inode.DirectoryState;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Prepares a transaction of many steps in a cluster: it passes them to a {@link RowPrefetch}, and claims their file numbers together. */
public final class BatchSetup {
    /** Fewer steps read their rows one by one. */
    private static final int MIN_STEPS = 8;

    private BatchSetup() {}

    /** Prepares for {@code steps}, which have not been validated. It leaves every rejection to the step itself. */
    public static void before(ChangeSet changes, List<? extends Operation> steps) {
        if (steps.size() < MIN_STEPS || changes.txn.remote() == null) {
            return;
        }
        Map<String, List<Mutation>> byMount = new LinkedHashMap<>();
        for (Operation step : steps) {
            Operation plain = switch (step) {
                case MayFail optional -> optional.mutation();
                case Change change when change.path() == null && change.toPath() == null -> change.mutation();
                default -> step;
            };
            if (plain instanceof Mutation mutation && mutation.mount() != null) {
                byMount.computeIfAbsent(mutation.mount(), _ -> new ArrayList<>()).add(mutation);
            }
        }
        byMount.forEach((mount, mutations) -> {
            MountChanges m;
            try {
                m = changes.on(mount);
            } catch (NamespaceException _) {
                return;
            }
            RowPrefetch rows = m.prefetch();
            mutations.forEach(rows::mutation);
            rows.run();
            BlobReferences.prefetch(m.reads, mutations.stream()
                    .flatMap(mutation -> mutation instanceof Mutation.WriteContent write && write.change() != null
                            ? write.change().added().stream()
                            : Stream.empty()));
            claimNumbers(m, mutations);
        });
    }

    private static void claimNumbers(MountChanges m, List<Mutation> mutations) {
        Map<Long, Integer> files = new LinkedHashMap<>();
        for (Mutation mutation : mutations) {
            if (mutation instanceof Mutation.Create create && create.parent() > 0
                    && Inodes.mayBeDirectory(create.parent()) && create.inode() != null
                    && create.inode().type() != FileType.DIRECTORY) {
                files.merge(create.parent(), 1, Integer::sum);
            }
        }
        List<Long> parents = List.copyOf(files.keySet());
        List<byte[]> keys = parents.stream().map(parent -> Keys.directory(m.mount, parent)).toList();
        List<byte[]> rows = keys.isEmpty() ? List.of() : m.txn.multiGet(keys);
        List<InodeAllocation.Expected> expected = new ArrayList<>();
        for (int i = 0; i < keys.size(); i++) {
            if (rows.get(i) != null) {
                expected.add(new InodeAllocation.Expected(parents.get(i),
                        NamespaceReads.decoded(keys.get(i), rows.get(i), DirectoryState::decode),
                        files.getOrDefault(parents.get(i), 0)));
            }
        }
        m.changes.numbers.expect(m.mount, expected);
    }
}
