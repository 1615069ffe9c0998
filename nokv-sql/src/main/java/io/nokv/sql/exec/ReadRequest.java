package io.nokv.sql.exec;

import java.util.List;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The freedom that a consumer gives to the operator that it opens. An operator may ignore it, and return all rows in order on one thread.
 *
 * @param parts receives the rest of a long scan, in order, as operators that several threads can read. The cursor then returns only the rows before
 *     theirs. Null if the cursor must return all rows
 * @param pushdown null unless the consumer and all operators down to a scan can run in the regions
 */
public record ReadRequest(Form form, @Nullable Consumer<List<Operator>> parts, @Nullable Pushdown pushdown) {
    public static final ReadRequest ORDERED = new ReadRequest(Form.ORDERED_ROWS, null, null);

    /** The form in which the consumer can take its input. */
    public enum Form {
        ORDERED_ROWS, UNORDERED_ROWS,
        /** Any order, preferably from a {@link BatchCursor}. The consumer builds few of the rows. */
        BATCHES
    }

    /** Returns the request for the input of an operator that handles each row by itself. {@code step} applies that operator to a part of its input. */
    public ReadRequest through(UnaryOperator<Operator> step) {
        return parts == null
                ? this
                : new ReadRequest(form, input -> parts.accept(input.stream().map(step).toList()), pushdown);
    }

    /** Returns this request with the rows in order. */
    public ReadRequest ordered() {
        return form == Form.ORDERED_ROWS ? this : new ReadRequest(Form.ORDERED_ROWS, parts, pushdown);
    }

    public ReadRequest with(@Nullable Pushdown offer) {
        return new ReadRequest(form, parts, offer);
    }

    /** Returns the offer to a scan, or null if there is none or it is meant for another scan. */
    @SuppressWarnings("ReferenceEquality") // Scans are identified by their place in the plan.
    public @Nullable Pushdown pushdownTo(Fragment.Scan scan) {
        return pushdown != null && pushdown.fragment().scan() == scan ? pushdown : null;
    }
}
