package io.nokv.sql.mount;

import io.nokv.sql.parse.FunctionOperator;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.apache.calcite.rex.RexBuilder;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexShuttle;
import org.apache.calcite.sql.SqlOperator;
import org.apache.calcite.sql.type.SqlTypeName;
import org.jspecify.annotations.Nullable;

/**
 * One call of INODE_OF. It is resolved in the mount and version of the rows that its result is compared with or written
 * to. Without such a use it is resolved where its argument comes from, or else in the session's mount at the version of
 * the tables beside it.
 */
final class PathLookup {
    /** The purpose of the result. It decides what happens if the path names another mount. */
    enum Use {
        /** An equality in a position where NULL and FALSE both drop the row. */
        MATCH,
        /** Like {@link #MATCH}, in an OR whose terms all have paths. No term may be ignored. */
        ALTERNATIVE,
        /** Any other test for equality or inequality. */
        EQUALITY,
        /** An ordering comparison, arithmetic or an argument. */
        OTHER,
        /** A column of a written row. */
        WRITE
    }

    /** @param qualify whether the path is first prefixed with the mount that it was read from */
    private record Placement(Origin origin, RexNode mount, SqlOperator operator, boolean qualify) {}

    private final RexBuilder rex;
    private final RexCall call;
    private final Value path;
    private final Scope scope;
    /** Equalities between the columns of enclosing set operations and those of the branch that contains the call. */
    private Equalities aliases = Equalities.NONE;
    private @Nullable Placement placement;

    PathLookup(RexBuilder rex, RexCall call, Value path, Scope scope) {
        this.rex = rex;
        this.call = call;
        this.path = path;
        this.scope = scope;
    }

    void alias(List<Equalities.Edge> edges) {
        aliases = aliases.with(edges);
    }

    /** Returns the origin that an earlier use has chosen, or null. */
    @Nullable
    Origin placed() {
        return placement == null ? null : placement.origin;
    }

    /** Returns the origin of the result if no use decides it. */
    Origin defaultOrigin() {
        List<Origin> sources = path.paths();
        RexNode named = path.term() instanceof Term.Constant(RexNode value) ? new Paths(rex).mountOf(value) : null;
        Set<Term> mounts;
        if (!sources.isEmpty()) {
            boolean exact = sources.stream().allMatch(source -> source.kind() == Origin.Kind.PATH);
            mounts = exact ? Origin.commonMounts(sources) : Set.of();
        } else if (path.term() instanceof Term.Constant) {
            mounts = Set.of(new Term.Constant(named == null ? Paths.session(rex) : named));
        } else {
            RexNode mount = rex.makeCall(FunctionOperator.MOUNT_OF, argument());
            mounts = Set.of(new Term.Call(FunctionOperator.MOUNT_OF, mount.getType(), List.of(path.term())));
        }
        return new Origin(Origin.Kind.NUMBER, mounts, defaultVersion(), false, null);
    }

    Version defaultVersion() {
        return path.paths().isEmpty() ? scope.version() : Origin.commonVersion(path.paths());
    }

    /** Returns the version to resolve at when the result is used together with numbers of version {@code other}. */
    Version versionFor(Version other, Use use) {
        return use == Use.WRITE || path.paths().isEmpty() ? other : defaultVersion();
    }

    /** Returns whether the mount of {@code target} can be read where the call is. */
    boolean canPlace(Origin target) {
        return scope.express(aliases.closure(target.mounts())) != null;
    }

    /** Resolves the call in the mount of {@code target}, for which {@link #canPlace} must hold. */
    void place(Origin target, Use use) {
        Set<Term> mounts = new LinkedHashSet<>(aliases.closure(target.mounts()));
        RexNode mount = Objects.requireNonNull(scope.express(mounts));
        boolean constant = Origin.constant(mounts) != null;
        // A statement that names one mount for the rows may look up the paths of another mount in it.
        boolean qualify = !path.paths().isEmpty() && use != Use.WRITE && (target.inferred() || !constant)
                && !path.paths().stream().allMatch(target::sharesMountWith);
        boolean lenient = switch (use) {
            case MATCH -> !target.inferred() || Paths.text(argument()) != null;
            case ALTERNATIVE -> !target.inferred();
            case EQUALITY, OTHER, WRITE -> false;
        };
        SqlOperator operator = lenient
                ? FunctionOperator.INODE_IN
                : use == Use.EQUALITY && !constant ? FunctionOperator.INODE_BESIDE : FunctionOperator.INODE_FOR;
        placement = new Placement(target.in(mounts, versionFor(target.version(), use)), mount, operator, qualify);
    }

    /** Returns the error message for a call whose mount cannot be determined. */
    String unknownMount() {
        return "cannot determine the mount for " + shown()
                + "; compare the column \"mount\" with a single value, or use the inode number";
    }

    String shown() {
        return Paths.text(argument()) == null ? "INODE_OF" : call.toString();
    }

    /** Returns whether both are the same call on the same row, such as the two copies that COALESCE expands to. */
    boolean isCopyOf(PathLookup other) {
        return scope.equals(other.scope) && call.equals(other.call);
    }

    /** Registers the call's replacement. {@code decided} is this lookup, or a copy of it that a use has placed. */
    void rewrite(PathLookup decided, Rewrites rewrites) {
        Placement chosen = decided.placement;
        Version version = chosen == null ? defaultVersion() : chosen.origin.version();
        RexNode at = MountChecks.versionArgument(version, scope, shown());
        RexNode source = path.paths().isEmpty() || (chosen != null && !chosen.qualify) ? null : sourceMount();
        if (at != null || source != null || (chosen != null && !isResolvedIn(chosen.mount))) {
            rewrites.put(call, (visited, nested) -> replacement(visited, nested, chosen, source, at));
        }
    }

    /** Returns the mount that the argument was read from, a NULL if that is unknown, or null if it is the session's. */
    private @Nullable RexNode sourceMount() {
        RexNode mount = scope.express(Origin.commonMounts(path.paths()));
        if (mount == null) {
            return rex.makeNullLiteral(rex.getTypeFactory().createSqlType(SqlTypeName.VARCHAR));
        }
        return placement == null && mount.equals(Paths.session(rex)) ? null : mount;
    }

    /** Returns whether the unchanged call looks in this mount. */
    private boolean isResolvedIn(RexNode mount) {
        String text = Paths.text(argument());
        if (text != null && text.startsWith("/")) {
            return mount.equals(Paths.session(rex));
        }
        return path.term() instanceof Term.Constant(RexNode value) && mount.equals(new Paths(rex).mountOf(value));
    }

    private RexNode replacement(RexCall visited, RexShuttle nested, @Nullable Placement chosen,
            @Nullable RexNode source, @Nullable RexNode version) {
        RexNode argument = visited.getOperands().getFirst();
        if (source != null) {
            argument = rex.makeCall(FunctionOperator.PATH_IN, source.accept(nested), argument);
        }
        SqlOperator operator = FunctionOperator.INODE_OF;
        List<RexNode> operands = new ArrayList<>(List.of(argument));
        if (chosen != null && !isResolvedIn(chosen.mount)) {
            String text = Paths.text(argument);
            String mount = Paths.text(chosen.mount);
            if (chosen.operator.equals(FunctionOperator.INODE_IN) && text != null && mount != null
                    && text.startsWith("/")) {
                operands.set(0, rex.makeLiteral(mount + ":" + text));
            } else {
                operator = chosen.operator;
                operands.addFirst(chosen.mount.accept(nested));
            }
        }
        if (version != null) {
            operands.add(version.accept(nested));
        }
        return rex.makeCall(visited.getType(), operator, operands);
    }

    private RexNode argument() {
        return call.getOperands().getFirst();
    }
}
