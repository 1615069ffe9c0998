package io.nokv.sql.mount;

import io.nokv.sql.error.SqlState;
import io.nokv.sql.parse.FunctionOperator;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.apache.calcite.rex.RexBuilder;
import org.apache.calcite.rex.RexNode;
import org.jspecify.annotations.Nullable;

/**
 * The rule that inode numbers which are used together belong to one mount. It is proved statically where possible. Mounts
 * that depend on parameters or on the session are compared each time the statement starts.
 */
final class MountChecks {
    private final RexBuilder rex;
    private final Set<RexNode> guards = new LinkedHashSet<>();

    MountChecks(RexBuilder rex) {
        this.rex = rex;
    }

    /** Returns expressions that read no row and that fail if the statement would mix mounts. */
    List<RexNode> guards() {
        return List.copyOf(guards);
    }

    /**
     * Ensures that every number of {@code left} is in the mount of every number of {@code right}.
     *
     * @return false if that needs a comparison of the mounts in each row
     */
    boolean sameMount(List<Origin> left, List<Origin> right) {
        List<Runnable> checks = new ArrayList<>();
        for (Origin a : left) {
            for (Origin b : right) {
                if (!a.sharesMountWith(b) && !check(a, b, checks) && !check(b, a, checks)) {
                    return false;
                }
            }
        }
        checks.forEach(Runnable::run);
        return true;
    }

    private boolean check(Origin a, Origin b, List<Runnable> checks) {
        RexNode one = Origin.constant(a.mounts());
        RexNode other = Origin.constant(b.mounts());
        if (one != null && other != null) {
            checks.add(() -> guards.add(rex.makeCall(FunctionOperator.SAME_MOUNT, one, other, one)));
            return true;
        }
        FunctionCall source = a.source();
        if (source != null && other != null && b.inferred()) {
            checks.add(() -> source.requireMount(other));
            return true;
        }
        return false;
    }

    /** Like {@link #sameMount}, where mounts cannot be compared row by row. Root directories pass unchecked. */
    boolean sameMountOrRoot(List<Origin> left, List<Origin> right) {
        return sameMount(strict(left), strict(right));
    }

    private static List<Origin> strict(List<Origin> origins) {
        return origins.stream().filter(origin -> origin.kind() != Origin.Kind.ROOT)
                .map(origin -> new Origin(origin.kind(), origin.mounts(), origin.version(), true, origin.source()))
                .toList();
    }

    /** Resolves the calls of INODE_OF in {@code value} in the mount and version of {@code targets}. */
    void place(Value value, List<Origin> targets, PathLookup.Use use) {
        if (value.lookups().isEmpty() || targets.isEmpty()) {
            return;
        }
        Origin target = new Origin(Origin.Kind.NUMBER, Origin.commonMounts(targets), Origin.commonVersion(targets),
                targets.stream().anyMatch(Origin::inferred), null);
        for (PathLookup lookup : value.lookups()) {
            Origin placed = lookup.placed();
            if (placed != null) {
                if (!sameMountOrRoot(List.of(placed), targets)) {
                    requireOnlyMount(lookup.unknownMount());
                }
                if (!placed.version().equals(lookup.versionFor(target.version(), use))) {
                    throw unknownVersion(lookup.shown());
                }
            } else if (lookup.canPlace(target)) {
                lookup.place(target, use);
            } else if (Origin.constant(lookup.defaultOrigin().mounts()) != null
                    && sameMountOrRoot(List.of(lookup.defaultOrigin()), targets)) {
                lookup.place(target.in(lookup.defaultOrigin().mounts(), target.version()), use);
            } else {
                requireOnlyMount(lookup.unknownMount());
                lookup.place(target.in(Set.of(new Term.Constant(Paths.session(rex))), target.version()), use);
            }
        }
    }

    /**
     * Ensures that rows which agree in {@code key} also agree in the mount of its inode numbers.
     *
     * @param keys the terms of all grouping keys
     * @param firstId the lowest id of a column that is not an outer one
     */
    void requireGroupable(Value key, Set<Term> keys, int firstId, String operation) {
        List<Origin> numbers = key.numbers().stream().filter(origin -> origin.kind() != Origin.Kind.ROOT)
                .map(origin -> origin.within(keys, firstId)).toList();
        if (numbers.isEmpty() || !Origin.commonMounts(numbers).isEmpty()) {
            return;
        }
        RexNode mount = numbers.stream().map(origin -> Origin.constant(origin.mounts())).filter(each -> each != null)
                .findFirst().orElse(Paths.session(rex));
        if (!sameMountOrRoot(numbers, List.of(Origin.named(new Term.Constant(mount), Version.LATEST)))) {
            requireOnlyMount(operation + " would mix inode numbers of different mounts; "
                    + "include the column \"mount\" in that operation, or restrict each table to one mount with"
                    + " mount = '...'");
        }
    }

    /** Returns the version argument for a lookup in {@code scope}, or null for the latest version. */
    static @Nullable RexNode versionArgument(Version version, Scope scope, String function) {
        RexNode argument = scope.express(version);
        if (argument == null && !version.equals(Version.LATEST)) {
            throw unknownVersion(function);
        }
        return argument;
    }

    static RuntimeException unknownVersion(String function) {
        return SqlState.NOT_SUPPORTED.failure(
                "cannot determine which version " + function + " must read, because its arguments cannot be"
                        + " traced to a single snapshot; move the call into a subquery that reads only one"
                        + " snapshot, or, for a table function, add the argument snapshot => <version>");
    }

    /** Rejects the statement with this message unless the database has only one mount when it runs. */
    void requireOnlyMount(String message) {
        guards.add(rex.makeCall(FunctionOperator.ONLY_MOUNT, rex.makeLiteral(message)));
    }

    /** Records a use of inode numbers whose mounts are not known to be the same. */
    void unproved(String use) {
        requireOnlyMount("cannot determine the mount of an inode number in " + use
                + "; select and compare the column \"mount\" together with the inode number, as in (mount, inode),"
                + " or restrict each table to one"
                + " mount with mount = '...'");
    }
}
