package io.nokv.sql.exec;

/** An operator that uses the {@link ReadRequest} of its consumer, or forwards it to its input. */
@FunctionalInterface
public interface StreamingOperator extends Operator {
    @Override
    Cursor open(Execution execution, ReadRequest request);

    @Override
    default Cursor open(Execution execution) {
        return open(execution, ReadRequest.ORDERED);
    }
}
