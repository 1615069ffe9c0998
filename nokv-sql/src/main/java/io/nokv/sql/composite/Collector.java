package io.nokv.sql.composite;

import io.nokv.sql.array.ArrayOperations;
import io.nokv.sql.array.ArrayType;
import io.nokv.sql.array.ArrayValue;
import io.nokv.sql.composite.CollectingAggregate.Form;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.exec.MemoryBudget;
import io.nokv.sql.exec.aggregate.Accumulators.Accumulator;
import io.nokv.sql.expr.DataTypes;
import io.nokv.sql.expr.Frame;
import io.nokv.sql.expr.Values;
import io.nokv.sql.json.JsonType;
import io.nokv.sql.json.JsonWriter;
import io.nokv.sql.type.DataType;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The state of a {@link CollectingAggregate} in one group. */
final class Collector implements Accumulator {
    private static final Comparator<@Nullable Object> ORDER = Comparator.nullsLast(Values::compare);

    private final Form form;
    private final List<DataType> types;
    private final boolean sorted;
    /** The arguments of all rows, one row after the other. */
    private final List<@Nullable Object> values = new ArrayList<>();
    /** The result, cached because a window requests it for each row. */
    private @Nullable Object result;

    Collector(Form form, List<DataType> types, boolean sorted) {
        this.form = form;
        this.types = types;
        this.sorted = sorted;
    }

    @Override
    public boolean takesNulls() {
        return true;
    }

    @Override
    public void add(Object[] arguments, MemoryBudget budget) {
        int count = form != Form.NOKV_FILTERED_ARRAY_AGG ? arguments.length : (Boolean) arguments[1] ? 1 : 0;
        for (int i = 0; i < count; i++) {
            budget.charge(ArrayValue.weight(arguments[i]));
            values.add(arguments[i]);
        }
        result = null;
    }

    @Override
    public Object result() {
        throw new AssertionError("cannot compute this aggregate's result without the session's time zone");
    }

    @Override
    public @Nullable Object result(Frame frame) {
        if (result == null && (!values.isEmpty() || form == Form.NOKV_ARRAY)) {
            if (sorted && !form.isObject()) {
                values.sort(ORDER);
            }
            result = frame.rowMemory()
                    .build(() -> form.isArray() ? array() : form.isObject() ? object(frame) : jsonArray(frame));
        }
        return result;
    }

    private ArrayValue array() {
        if (!(types.getFirst() instanceof ArrayType rows)) {
            return ArrayValue.of(DataTypes.of(types.getFirst().id().array().element()), values);
        }
        for (Object row : values) {
            if (!(row instanceof ArrayValue array)) {
                throw SqlState.NULL_NOT_ALLOWED.failure("cannot accumulate null arrays");
            }
            if (array.isEmpty()) {
                throw SqlState.ARRAY_SUBSCRIPT.failure("cannot accumulate empty arrays");
            }
        }
        return ArrayOperations.stack(rows.element(), values);
    }

    private Object jsonArray(Frame frame) {
        boolean lines = form == Form.NOKV_JSON_AGG_ROWS || types.getFirst() instanceof ArrayType;
        JsonWriter out = new JsonWriter(frame.zone());
        for (int i = 0; i < values.size(); i++) {
            frame.tick();
            out.raw(i == 0 ? "[" : lines && values.get(i) != null ? ", \n " : ", ").value(values.get(i),
                    types.getFirst());
        }
        return out.raw("]").build(jsonType());
    }

    private Object object(Frame frame) {
        List<List<@Nullable Object>> members = new ArrayList<>();
        for (int i = 0; i < values.size(); i += 2) {
            members.add(values.subList(i, i + 2));
        }
        if (sorted) {
            members.sort((a, b) -> ORDER.compare(a.get(0), b.get(0)) != 0
                    ? ORDER.compare(a.get(0), b.get(0))
                    : ORDER.compare(a.get(1), b.get(1)));
        }
        JsonWriter out = new JsonWriter(frame.zone());
        for (int i = 0; i < members.size(); i++) {
            frame.tick();
            out.raw(i == 0 ? "{ " : ", ").key(members.get(i).get(0), types.get(0)).raw(" : ")
                    .value(members.get(i).get(1), types.get(1));
        }
        return out.raw(" }").build(jsonType());
    }

    private JsonType jsonType() {
        return form.isJsonb() ? JsonType.JSONB : JsonType.JSON;
    }
}
