package io.nokv.sim.cluster;

import io.nokv.fsmeta.exec.mount.Mounts;
import io.nokv.fsmeta.exec.snapshot.RestoreJobs;
import io.nokv.fsmeta.exec.snapshot.Snapshots;
import io.nokv.fsmeta.txn.NeededVersions;
import io.nokv.fsmeta.txn.View;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** The bugs that make garbage collection overlook one kind of version hold. Each works the same way on a server and in a cluster. */
enum HoldBug {
    NONE,
    /** A snapshot does not keep its version. */
    SNAPSHOT_IS_IGNORED {
        @Override
        NeededVersions pulled(NeededVersions right, View rows) {
            return without(right, Mounts.registered(rows).stream()
                    .flatMapToLong(mount -> Snapshots.versions(rows, mount.mount())));
        }
    },
    /** A snapshot that keeps history keeps only its own version. */
    HISTORY_OF_SNAPSHOT_IS_IGNORED {
        @Override
        NeededVersions pulled(NeededVersions right, View rows) {
            return new NeededVersions(Long.MAX_VALUE,
                    Stream.concat(right.exact().stream(), Stream.of(right.allFrom())).toList());
        }
    },
    /** A journal keeps the change log, but not the versions at which it resolves the paths. */
    VERSIONS_OF_JOURNAL_ARE_IGNORED {
        @Override
        NeededVersions pulled(NeededVersions right, View rows) {
            return new NeededVersions(Long.MAX_VALUE, right.exact());
        }
    },
    /** A journal does not keep the change log. */
    LOG_OF_JOURNAL_IS_IGNORED {
        @Override
        long changesNeededAfter(long right) {
            return Long.MAX_VALUE;
        }
    },
    /** An interrupted restore does not keep the version that it restores. */
    RESTORE_JOB_IS_IGNORED {
        @Override
        NeededVersions pulled(NeededVersions right, View rows) {
            return without(right,
                    Mounts.registered(rows).stream().flatMapToLong(mount -> RestoreJobs.recordedVersions(rows, mount)));
        }
    },
    /** An open view does not keep its version. */
    VIEW_IS_IGNORED {
        @Override
        boolean releases(String holder) {
            return holder.equals("view");
        }
    },
    /** The comparison behind a diff, a clone or a running restore does not keep its versions. */
    COMPARISON_IS_IGNORED {
        @Override
        boolean releases(String holder) {
            return holder.equals("comparison");
        }
    },
    /** An open transaction does not hold the safe point. */
    TRANSACTION_IS_IGNORED {
        @Override
        boolean releases(String holder) {
            return holder.equals("transaction");
        }
    };

    /** Returns what garbage collection receives in place of {@code right}. */
    NeededVersions pulled(NeededVersions right, View rows) {
        return right;
    }

    long changesNeededAfter(long right) {
        return right;
    }

    /** Returns whether the holds in memory with this name are released too early. */
    boolean releases(String holder) {
        return false;
    }

    private static NeededVersions without(NeededVersions right, LongStream versions) {
        List<Long> ignored = versions.boxed().toList();
        return new NeededVersions(right.allFrom(),
                right.exact().stream().filter(version -> !ignored.contains(version)).toList());
    }
}
