package io.nokv.sql.plan.physical;

import io.nokv.sql.exec.InodeLookahead;
import io.nokv.sql.exec.InodeRows;
import io.nokv.sql.exec.Operator;
import io.nokv.sql.exec.bounds.KeyBounds;
import io.nokv.sql.exec.bounds.KeyRanges;
import io.nokv.sql.expr.Expr;
import io.nokv.sql.expr.ExprCompiler;
import io.nokv.sql.expr.Frame;
import io.nokv.sql.expr.Values;
import io.nokv.sql.parse.FunctionOperator;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexLiteral;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexUtil;
import org.apache.calcite.rex.RexShuttle;
import org.jspecify.annotations.Nullable;

/** The plans of the reads that expressions and joins make for single inodes. */
final class InodeReads {
    private InodeReads() {}

    /** Returns the calls that read a system column of an inode. */
    private static List<RexCall> calls(List<RexNode> expressions) {
        List<RexCall> calls = new ArrayList<>();
        new RexShuttle() {
            @Override
            public RexNode visitCall(RexCall call) {
                if (call.getOperator().equals(FunctionOperator.CONTENT_OF)) {
                    calls.add(call);
                }
                return super.visitCall(call);
            }
        }.visitEach(expressions);
        return calls;
    }

    /** Returns the rows that some expressions read. */
    static InodeRows of(@Nullable List<RexNode> expressions) {
        List<RexCall> calls = expressions == null ? List.of() : calls(expressions);
        // The name of a source column is joined with the path, so only a content column has a literal.
        return calls.isEmpty()
                ? InodeRows.NONE
                : calls.stream().anyMatch(call -> call.getOperands().get(2) instanceof RexLiteral)
                        ? InodeRows.CONTENTS
                        : InodeRows.ATTRIBUTES;
    }

    /** Returns a node with the rows of {@code input}, which fetches the inodes that some expressions over them read. The input must have no effects. */
    static PlanNode before(PlanNode input, List<RexNode> expressions) {
        List<InodeLookahead.Key> keys = calls(expressions).stream().map(InodeReads::arguments).distinct()
                .filter(arguments -> arguments.stream().allMatch(RexUtil::isDeterministic))
                .map(arguments -> key(ExprCompiler.plain().compileAll(arguments))).toList();
        return keys.isEmpty()
                ? input
                : new PlanNode("InodeLookahead", "", List.of(input), input.type(), input.rows(), input.ordering(),
                        new InodeLookahead(input.operator(), keys, of(expressions)));
    }

    /** Returns the mount, the inode, and the version if the call has one. */
    private static List<RexNode> arguments(RexCall call) {
        List<RexNode> arguments = new ArrayList<>(call.getOperands());
        arguments.remove(2);
        return arguments;
    }

    private static InodeLookahead.Key key(List<Expr> arguments) {
        return (row, x, found) -> {
            Object version = arguments.size() > 2 ? arguments.get(2).eval(row, x) : (Object) Frame.STATEMENT_VERSION;
            if (arguments.get(0).eval(row, x) instanceof String mount
                    && arguments.get(1).eval(row, x) instanceof Number inode && version instanceof Number at) {
                found.accept(new InodeLookahead.Inode(x.views().at(Values.whole(at)), mount, Values.whole(inode)));
            }
        };
    }

    /**
     * Returns a join that first fetches the inodes which its left rows look up.
     *
     * @param bounds the mounts and the inodes, over a left row
     */
    static UnaryOperator<Operator> beforeJoin(UnaryOperator<Operator> join, KeyBounds bounds, @Nullable Expr asOf,
            InodeRows needed) {
        InodeLookahead.Key key = (row, x, found) -> {
            for (String mount : KeyRanges.texts(bounds, 0, row, x)) {
                for (KeyRanges.Longs inode : KeyRanges.longs(bounds, 1, row, x)) {
                    found.accept(new InodeLookahead.Inode(x.views().tables(asOf, x), mount, inode.from()));
                }
            }
        };
        return left -> join.apply(new InodeLookahead(left, List.of(key), needed));
    }
}
