package io.nokv.sql.exec;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.sql.api.Column;
import io.nokv.sql.expr.ValueCodec;
import io.nokv.sql.type.Dialect;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The parts of one statement's plan that can run in the regions. Plans are closures and cannot be sent. A store instead plans the same text, and takes the
 * fragment with the same number and digest. Immutable once the statement is planned.
 */
public final class StatementFragments {
    /** The input of the planner. */
    public record Text(String sql, List<Column.Type> declared, Dialect dialect) {
        public void write(ByteWriter out) {
            ValueCodec.writeText(out, sql);
            ValueCodec.writeRow(out, declared.stream().map(Column.Type::name).toArray());
            ValueCodec.writeText(out, dialect.name());
        }

        public static Text read(ByteReader in) {
            return new Text(ValueCodec.readText(in),
                    Stream.of(ValueCodec.readRow(in)).map(name -> Column.Type.valueOf((String) name)).toList(),
                    Dialect.valueOf(ValueCodec.readText(in)));
        }
    }

    private static final ScopedValue<StatementFragments> PLANNED = ScopedValue.newInstance();

    private final Text text;
    private final BooleanSupplier isSelfContained;
    private final List<Fragment> fragments = new ArrayList<>(0);

    /** @param isSelfContained whether a store can plan the text, which it cannot with the views and temporary tables of a session */
    public StatementFragments(Text text, BooleanSupplier isSelfContained) {
        this.text = text;
        this.isSelfContained = isSelfContained;
    }

    /** Runs {@code planning}, and collects the fragments that it creates. */
    public <T> T collect(Supplier<T> planning) {
        return ScopedValue.where(PLANNED, this).call(planning::get);
    }

    /** Returns the collection of the statement that the calling thread plans, or null if its fragments are not collected. */
    public static @Nullable StatementFragments planned() {
        return PLANNED.isBound() && PLANNED.get().isSelfContained.getAsBoolean() ? PLANNED.get() : null;
    }

    public Text text() {
        return text;
    }

    /** Adds the fragment that {@code create} returns for its number. */
    Fragment add(IntFunction<Fragment> create) {
        fragments.add(create.apply(fragments.size()));
        return fragments.getLast();
    }

    /** Returns null if this plan differs from the caller's, as it may between releases. */
    @Nullable
    public Fragment find(int number, long digest) {
        return number < fragments.size() && fragments.get(number).digest() == digest ? fragments.get(number) : null;
    }
}
