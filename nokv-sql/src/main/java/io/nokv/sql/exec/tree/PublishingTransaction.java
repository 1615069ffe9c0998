package io.nokv.sql.exec.tree;

import io.nokv.fsmeta.api.NamespaceTxn;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.Operator;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The transaction block that MERGE_DRAFT and LABEL_COMMIT write to. */
public record PublishingTransaction(NamespaceTxn txn) {
    /** Lets an execution write to the transaction. The caller undoes the writes if the statement fails. */
    public void attachTo(Execution execution) {
        execution.memos().stateOf(PublishingTransaction.class, () -> this);
    }

    /** Runs a function once in the execution's transaction block. Without one, it runs as an effect of its own, and receives null. */
    static Object call(Execution x, Operator operator, FunctionScans.Call call,
            Function<@Nullable NamespaceTxn, Object> function) {
        if (!(x.memos()
                .stateIfPresent(PublishingTransaction.class) instanceof PublishingTransaction(NamespaceTxn txn))) {
            return x.memos().runEffect(operator, call.function(), call.constant(), () -> function.apply(null));
        } else if (!call.constant()) {
            throw SqlState.NOT_SUPPORTED.failure("in a transaction, the arguments of " + call.function()
                    + " cannot refer to another table; use constants or parameters");
        }
        return x.memos().stateOf(operator, () -> function.apply(txn));
    }
}
