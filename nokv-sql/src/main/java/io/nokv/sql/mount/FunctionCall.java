package io.nokv.sql.mount;

import io.nokv.sql.catalog.TableFunction;
import io.nokv.sql.parse.FunctionOperator;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.type.RelDataTypeField;
import org.apache.calcite.rex.RexBuilder;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexShuttle;
import org.apache.calcite.rex.RexUtil;
import org.apache.calcite.sql.type.SqlTypeName;
import org.jspecify.annotations.Nullable;

/**
 * One call of a table function. A path or an inode number that was read from a table passes its mount and version on to
 * the function, unless the call names them.
 */
final class FunctionCall {
    private final Analysis analysis;
    private final RexBuilder rex;
    private final RexCall call;
    private final TableFunction function;
    private final Scope scope;
    private final Equalities equalities;
    private final List<Value> arguments = new ArrayList<>();
    /** Mounts that the mount of each call must equal at run time. */
    private final Set<RexNode> required = new LinkedHashSet<>();
    private Set<Term> mounts = Set.of();
    private Version version = Version.LATEST;
    private @Nullable RexNode pathMount;
    private @Nullable RexNode targetMount;
    private @Nullable RexNode inheritedVersion;

    FunctionCall(Analysis analysis, RexCall call, TableFunction function, Scope scope, Equalities equalities) {
        this.analysis = analysis;
        this.rex = analysis.rex();
        this.call = call;
        this.function = function;
        this.scope = scope;
        this.equalities = equalities;
    }

    /** Analyzes the arguments and returns the function's rows. */
    Rows rows(RelNode scan) {
        int at = versionParameter();
        if (isGiven(at)) {
            version = new Version.Historical(argument(at, null).term(), false);
        }
        for (int i = 0; i < call.getOperands().size(); i++) {
            arguments.add(argument(i, i == parameter("path") && isGiven(at) ? version : null));
        }
        if (isGiven(parameter("to_path"))) {
            targetMount = prefixFor(arguments.get(parameter("to_path")).paths());
        }
        if (isGiven(parameter("path"))) {
            fromPath(arguments.get(parameter("path")));
        } else if (isGiven(parameter("mount")) && (parameter("parent") >= 0 || parameter("root_inode") >= 0)) {
            fromMount(arguments.get(parameter("mount")),
                    arguments.get(Math.max(parameter("parent"), parameter("root_inode"))));
        } else if (function.readsJournal()) {
            mounts = Set.of(new Term.Constant(Paths.session(rex)));
        } else {
            return unrelatedRows(scan);
        }
        if (pathMount != null || targetMount != null || inheritedVersion != null || !required.isEmpty()) {
            analysis.rewrites().put(call, this::replacement);
        }
        return namespaceRows(scan);
    }

    /** Makes each call fail unless it reads this mount. */
    void requireMount(RexNode mount) {
        required.add(mount);
        analysis.rewrites().put(call, this::replacement);
    }

    /** Analyzes an argument. PATH_OF in it resolves at {@code pathVersion} unless that is null. */
    private Value argument(int index, @Nullable Version pathVersion) {
        ExpressionOrigins expressions = new ExpressionOrigins(analysis, scope, analysis.nextId());
        expressions.resolvePathsAt(pathVersion);
        Value value = expressions.value(call.getOperands().get(index), equalities);
        if (!expressions.pending().isEmpty()) {
            analysis.checks().unproved("the arguments of " + function.name());
        }
        return value.under(equalities);
    }

    /** Returns the mount to prefix a path with: a NULL if it is unknown, and null if no prefix is needed. */
    private @Nullable RexNode prefixFor(List<Origin> sources) {
        RexNode mount = sources.isEmpty() ? Paths.session(rex) : scope.express(Origin.commonMounts(sources));
        if (mount == null) {
            return rex.makeNullLiteral(rex.getTypeFactory().createSqlType(SqlTypeName.VARCHAR));
        }
        return mount.equals(Paths.session(rex)) ? null : mount;
    }

    private int parameter(String name) {
        return function.parameters().stream().map(TableFunction.Parameter::name).toList().indexOf(name);
    }

    /** Returns the index of the version at which the function resolves its directory, or -1. */
    private int versionParameter() {
        return parameter(switch (function) {
            case CLONE_SUBTREE, CREATE_DRAFT -> "version";
            case TREE_DIFF -> "from_version";
            case SNAPSHOT_DIFF -> "to_version";
            default -> "snapshot";
        });
    }

    private boolean isGiven(int parameter) {
        return parameter >= 0 && !RexUtil.isNullLiteral(call.getOperands().get(parameter), true);
    }

    private void fromPath(Value path) {
        List<Origin> sources = path.paths();
        RexNode written = call.getOperands().get(parameter("path"));
        RexNode named = new Paths(rex).mountOf(path.term() instanceof Term.Constant(RexNode value) ? value : written);
        if (sources.isEmpty()) {
            if (named != null || Paths.isUnqualified(written) || path.term() instanceof Term.Constant) {
                mounts = Set.of(new Term.Constant(named == null ? Paths.session(rex) : named));
            }
            return;
        }
        inheritVersion(sources);
        if (Paths.text(named) != null) {
            mounts = Set.of(new Term.Constant(named));
            return;
        }
        pathMount = prefixFor(sources);
        if (Paths.isUnqualified(written) || sources.stream().allMatch(source -> source.kind() == Origin.Kind.PATH)) {
            mounts = Origin.commonMounts(sources);
        }
    }

    private void fromMount(Value mount, Value inode) {
        inheritVersion(inode.numbers());
        Origin target = Origin.named(mount.term(), version).under(equalities);
        mounts = target.mounts();
        analysis.checks().place(inode, List.of(target), PathLookup.Use.OTHER);
        if (!analysis.checks().sameMountOrRoot(inode.numbers(), List.of(target))) {
            RexNode source = scope.express(Origin.commonMounts(inode.numbers()));
            if (source == null) {
                analysis.checks().unproved("the arguments of " + function.name());
            } else {
                required.add(source);
            }
        }
    }

    private void inheritVersion(List<Origin> sources) {
        // SNAPSHOT_DIFF compares with the latest version by definition.
        if (versionParameter() >= 0 && !isGiven(versionParameter()) && function != TableFunction.SNAPSHOT_DIFF) {
            version = Origin.commonVersion(sources);
            inheritedVersion = MountChecks.versionArgument(version, scope, function.name());
        }
    }

    private Rows namespaceRows(RelNode scan) {
        Term mount = analysis.column(true);
        List<Equalities.Edge> edges = new ArrayList<>();
        mounts.forEach(term -> Equalities.Edge.addBoth(mount, term, edges));
        Version read = function.hasEffect() ? Version.LATEST : version;
        Origin origin = new Origin(Origin.Kind.NUMBER, Set.of(mount), read, false,
                function.readsJournal() ? null : this);
        List<Value> columns = new ArrayList<>();
        for (RelDataTypeField field : scan.getRowType().getFieldList()) {
            columns.add(field.getName().equals("path_before")
                    ? Value.of(analysis.column(false), origin.as(Origin.Kind.PATH).in(origin.mounts(),
                            new Version.Historical(arguments.get(parameter("from_version")).term(), false)))
                    : analysis.tableColumn(field.getName(), mount, origin));
        }
        return new Rows(columns, equalities.with(edges), Set.of(read));
    }

    /** Returns the rows of a function that reads no directory, such as GENERATE_SERIES or USERS. */
    private Rows unrelatedRows(RelNode scan) {
        Term mount = analysis.column(true);
        List<Value> columns = new ArrayList<>();
        for (String name : scan.getRowType().getFieldNames()) {
            Value column = analysis.tableColumn(name, mount, Origin.named(mount, Version.LATEST));
            columns.add(arguments.isEmpty() ? column : Value.anyOf(column.term(), arguments));
        }
        return new Rows(columns, equalities, Set.of());
    }

    private RexNode replacement(RexCall visited, RexShuttle nested) {
        List<RexNode> operands = new ArrayList<>(visited.getOperands());
        boolean byPath = isGiven(parameter("path"));
        int index = parameter(byPath ? "path" : "mount");
        RexNode argument = operands.get(index);
        if (pathMount != null) {
            argument = rex.makeCall(FunctionOperator.PATH_IN, pathMount.accept(nested), argument);
        }
        RexNode mount = byPath ? rex.makeCall(FunctionOperator.MOUNT_OF, argument) : argument;
        for (RexNode other : required) {
            argument = rex.makeCall(FunctionOperator.SAME_MOUNT, mount, other.accept(nested), argument);
        }
        operands.set(index, argument);
        if (targetMount != null) {
            int to = parameter("to_path");
            operands.set(to, rex.makeCall(FunctionOperator.PATH_IN, targetMount.accept(nested), operands.get(to)));
        }
        if (inheritedVersion != null) {
            operands.set(versionParameter(), rex.makeCall(FunctionOperator.REQUIRED, inheritedVersion.accept(nested),
                    rex.makeLiteral("snapshot of " + function.name())));
        }
        return visited.clone(visited.getType(), operands);
    }
}
