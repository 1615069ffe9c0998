package io.nokv.sql.dataset;

import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Source;
import io.nokv.fsmeta.api.SourceChange;
import io.nokv.fsmeta.api.SourceHealth;
import io.nokv.sql.api.Column;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.exec.EffectScope;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.NamespacePath;
import io.nokv.sql.typing.Computed;
import io.nokv.sql.typing.FunctionTable;
import io.nokv.sql.typing.Signature;
import java.util.List;

/** The functions on directories that follow a source. */
final class SourceFunctions {
    private static final String WAIT = "WAIT_FOR_SOURCE";
    private static final String COMPARE = "COMPARE_SOURCE";
    private static final String DROP = "DROP_SOURCE";
    private static final String RESUME = "RESUME_GRANTS";
    private static final long POLL_NANOS = 25_000_000L;

    private record Followed(String mount, long directory) {}

    private SourceFunctions() {}

    static void register(FunctionTable table) {
        table.add(WAIT, Signature.of(Column.Type.BIGINT, List.of(Column.Type.VARCHAR),
                Computed.ofSession(WAIT, (v, frame) -> await((Execution) frame, (String) v[0], true))));
        table.add(WAIT, Signature.of(Column.Type.BIGINT, List.of(Column.Type.VARCHAR, Column.Type.BOOLEAN),
                Computed.ofSession(WAIT, (v, frame) -> await((Execution) frame, (String) v[0], (Boolean) v[1]))));
        table.add(COMPARE, Signature.of(Column.Type.VARCHAR, List.of(Column.Type.VARCHAR),
                Computed.ofSession(COMPARE, (v, frame) -> compare((Execution) frame, (String) v[0]))));
        table.add(DROP, Signature.of(Column.Type.VARCHAR, List.of(Column.Type.VARCHAR),
                Computed.ofSession(DROP, (v, frame) -> drop((Execution) frame, (String) v[0]).stopOrForget())));
        table.add(DROP, Signature.of(Column.Type.VARCHAR, List.of(Column.Type.VARCHAR, Column.Type.BOOLEAN),
                Computed.ofSession(DROP,
                        (v, frame) -> drop((Execution) frame, (String) v[0]).drop(null, (Boolean) v[1]))));
        table.add(DROP, Signature.of(Column.Type.VARCHAR,
                List.of(Column.Type.VARCHAR, Column.Type.BOOLEAN, Column.Type.VARCHAR),
                Computed.ofSession(DROP,
                        (v, frame) -> drop((Execution) frame, (String) v[0]).drop((String) v[2], (Boolean) v[1]))));
        table.add(RESUME, Signature.of(Column.Type.BIGINT, List.of(Column.Type.VARCHAR),
                Computed.ofSession(RESUME, (v, frame) -> resumeGrants((Execution) frame, (String) v[0]))));
    }

    /** Returns a version that has the changes of the source up to the call, or fails if the follower has set some of them aside. */
    private static long await(Execution x, String path, boolean isComplete) {
        requireSerial(x);
        long version = x.views().current().version();
        if (x.paths().inodeOf(x.paths().mountOf(path), path, version) == null) {
            awaitAncestor(x, path, version);
            version = CallContext.current().withMaxStalenessMillis(0).call(() -> x.namespace().readVersion());
        }
        Followed at = resolve(x, path, version);
        Source asked = x.namespace().sources().change(at.mount, at.directory, new SourceChange.Request(isComplete));
        NamespaceView view = x.views().at(version);
        String below = asked.directory() == at.directory
                ? ""
                : SourceHealth.relativePath(view.pathOf(at.mount, asked.directory()),
                        view.pathOf(at.mount, at.directory));
        String obstacle = awaitResponse(x, path, asked, isComplete).obstacle(asked.requests().last(), isComplete,
                below);
        if (obstacle != null) {
            throw SqlState.WRONG_OBJECT_STATE.failure(path + " lacks changes of its source: "
                    + obstacle + "; the column problems of the table sources lists all open problems");
        }
        return CallContext.current().withMaxStalenessMillis(0).call(() -> x.namespace().readVersion());
    }

    /**
     * Waits for the nearest stored ancestor of a missing directory, which may be new in the source. It requests only the events, so that a
     * misspelled path starts no needless comparison.
     */
    private static void awaitAncestor(Execution x, String path, long version) {
        NamespacePath above = NamespacePath.parse(path, x.mount());
        Long directory = null;
        while (directory == null && above.path().length() > 1) {
            above = above.parent();
            directory = x.paths().inodeOf(above.mount(), above.path(), version);
        }
        if (directory == null) {
            throw missing(path);
        }
        Source asked;
        try {
            asked = x.namespace().sources().change(above.mount(), directory, new SourceChange.Request(false));
        } catch (NamespaceException e) {
            throw e.reason() == Reason.NOT_FOUND ? missing(path) : e;
        }
        awaitResponse(x, path, asked, false);
    }

    /** Returns the state of the source once its follower has responded to the last request of {@code asked}. */
    private static Source awaitResponse(Execution x, String path, Source asked, boolean isComplete) {
        String mount = x.paths().mountOf(path);
        long request = asked.requests().last();
        return CallContext.current().withMaxStalenessMillis(0).call(() -> {
            while (true) {
                x.cancellation().sleep(POLL_NANOS);
                Source source = x.namespace().sources().list(mount, 0).stream()
                        .filter(each -> each.directory() == asked.directory() && each.requests().last() >= request)
                        .findFirst().orElseThrow(() -> new NamespaceException(Reason.NOT_FOUND,
                                "the source of " + path + " was dropped during the wait"));
                if (source.isAnswered(request, isComplete)) {
                    return source;
                }
            }
        });
    }

    /** Requests a comparison without waiting for it, and returns the address of the source. */
    private static String compare(Execution x, String path) {
        Followed at = resolve(x, path);
        return x.namespace().sources().change(at.mount, at.directory, new SourceChange.Request(true)).address();
    }

    private static SourceDrop drop(Execution x, String path) {
        if (x.terms().effectScope() != EffectScope.AUTOCOMMIT) {
            throw SqlState.ACTIVE_TRANSACTION
                    .failure("cannot drop a source inside a transaction block or a read-only transaction")
                    .withHint(EffectScope.USE_AUTOCOMMIT + ", in a session that may write");
        }
        Followed at = resolve(x, path);
        x.acquireDeferredLocks();
        return new SourceDrop(x, at.mount, at.directory, path);
    }

    /** Gives the suspended grants at or below a path to the directories that have their paths now, and returns their number. */
    private static long resumeGrants(Execution x, String path) {
        if (x.terms().effectScope() != EffectScope.AUTOCOMMIT) {
            throw SqlState.ACTIVE_TRANSACTION
                    .failure("cannot resume grants inside a transaction block or a read-only transaction")
                    .withHint(EffectScope.USE_AUTOCOMMIT + ", in a session that may write");
        }
        Followed at = resolve(x, path);
        x.acquireDeferredLocks();
        return x.namespace().users().resumeGrants(at.mount, at.directory);
    }

    private static void requireSerial(Execution x) {
        if (x.isPart()) {
            throw SqlState.INVALID_TRANSACTION_STATE.failure(
                    "cannot use a source during a parallel scan; set max_parallel_workers_per_gather to 0");
        }
    }

    private static Followed resolve(Execution x, String path) {
        requireSerial(x);
        return resolve(x, path, x.views().current().version());
    }

    private static Followed resolve(Execution x, String path, long version) {
        String mount = x.paths().mountOf(path);
        Long directory = x.paths().inodeOf(mount, path, version);
        if (directory == null || !x.views().at(version).getAttr(mount, directory).isDirectory()) {
            throw missing(path);
        }
        return new Followed(mount, directory);
    }

    private static NamespaceException missing(String path) {
        return new NamespaceException(Reason.NOT_FOUND, "there is no directory " + path);
    }
}
