package io.nokv.server.access;

import io.nokv.proto.fsmeta.v1.ClaimChangesRequest;
import io.nokv.proto.fsmeta.v1.ReadChangesRequest;
import io.nokv.proto.fsmeta.v1.SnapshotDiffRequest;
import io.nokv.proto.fsmeta.v1.WatchSubtreeRequest;
import io.nokv.server.access.UserCalls.Kind;
import java.util.ArrayList;
import java.util.List;

/** The calls that show earlier states, aimed at the latest {@link Crossing}. Random arguments would rarely select it. */
final class EarlierStates {
    /** {@code :before} is the version before the crossing, and {@code :pub} the granted directory. */
    private static final List<String> STATEMENTS = List.of("SELECT * FROM changes WHERE version > :before",
            "SELECT * FROM CHANGES_AFTER(:before) WHERE starts_with(path, :pub) OR starts_with(old_path, :pub)",
            "SELECT count(*) FROM changes WHERE old_location LIKE '%secret0%' OR location LIKE '%secret0%'",
            "SELECT path, changed_fields, size_delta, tree_bytes, principal FROM changes WHERE version > :before",
            // The error quotes the value.
            "SELECT CAST(coalesce(old_location, location) AS integer) FROM changes WHERE version > :before",
            "SELECT * FROM WATCH_SUBTREE(:pub, :before)", "SELECT * FROM SNAPSHOT_DIFF(:pub, :before)",
            "SELECT path, xattrs, location FROM files FOR VERSION AS OF :before",
            "SELECT * FROM contents FOR VERSION AS OF :before", "SELECT * FROM xattrs FOR VERSION AS OF :before",
            "SELECT path, xattrs, location FROM files", "SELECT * FROM SUBTREE('/.trash')");

    /** In the order in which they follow a crossing. */
    static final List<Kind> KINDS = kinds();

    private EarlierStates() {}

    private static List<Kind> kinds() {
        List<Kind> kinds = new ArrayList<>();
        STATEMENTS.forEach(text -> kinds.add(new Kind(text, 1, a -> UserCalls.sql(text, a))));
        kinds.add(new Kind("ReadChanges of a crossing", 1, a -> UserCalls.rpc("ReadChanges", ReadChangesRequest
                .newBuilder().setMount(a.round.mount).setAfterVersion(a.round.beforeCrossing).setLimit(100).build())));
        // The relay claims as a single reader. SQL finishes the changes, so the next claim starts after them.
        kinds.add(new Kind("ClaimChanges of a crossing", 1,
                a -> UserCalls.rpc("ClaimChanges", ClaimChangesRequest.newBuilder().setMount(a.round.mount)
                        .setConsumer("relayed").setLimit(10_000).setReader("relay").build())));
        kinds.add(new Kind("CLAIM_CHANGES of a crossing", 1,
                a -> UserCalls.sql("SELECT * FROM CLAIM_CHANGES('crossings', 10000)", a)));
        kinds.add(new Kind("WatchSubtree of a crossing", 1,
                a -> UserCalls.rpc("WatchSubtree",
                        WatchSubtreeRequest.newBuilder().setMount(a.round.mount).setDirectory(a.round.pub())
                                .setCursor(a.round.beforeCrossing).setRecursive(!a.round.profile.hasUid())
                                .setProgressNotify(true).build())));
        kinds.add(new Kind("SnapshotDiff of a crossing", 1,
                a -> UserCalls.rpc("SnapshotDiff", SnapshotDiffRequest.newBuilder().setMount(a.round.mount)
                        .setDirectory(a.round.pub()).setFromVersion(a.round.beforeCrossing).build())));
        for (String page : List.of("diff", "trash")) {
            kinds.add(
                    new Kind("console " + page + " of a crossing", 1, a -> UserCalls.http("GET", "/console/api/" + page
                            + "?mount=" + a.round.mount + "&path=/top/pub&since=" + a.round.beforeCrossing)));
        }
        return List.copyOf(kinds);
    }
}
