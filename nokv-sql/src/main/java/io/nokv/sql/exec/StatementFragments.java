package io.nokv.sql.exec;

import com.google.common.hash.Hashing;
import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.sql.api.Column;
import io.nokv.sql.expr.ValueCodec;
import io.nokv.sql.type.Dialect;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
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
    /** The input of the planner, apart from the stored relations. */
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
    private final Supplier<byte @Nullable []> relationSource;
    private final List<Fragment> fragments = new ArrayList<>(0);
    private byte @Nullable [] relations;
    private boolean hasRelations;
    private boolean hasLimit;

    /**
     * @param relations returns the encoded definitions of the views and permanent tables that the statement names, once all names are resolved. They
     *     are empty if there are none, and null if a store cannot plan the text, as with temporary tables
     */
    public StatementFragments(Text text, Supplier<byte @Nullable []> relations) {
        this.text = text;
        this.relationSource = relations;
    }

    /** Runs {@code planning}, and collects the fragments that it creates. */
    public <T> T collect(Supplier<T> planning) {
        return ScopedValue.where(PLANNED, this).call(planning::get);
    }

    /** Returns the collection of the statement that the calling thread plans, or null if its fragments are not collected. */
    public static @Nullable StatementFragments planned() {
        return PLANNED.isBound() && PLANNED.get().isSelfContained() ? PLANNED.get() : null;
    }

    private boolean isSelfContained() {
        if (!hasRelations) {
            hasRelations = true;
            relations = relationSource.get();
        }
        return relations != null;
    }

    /** Returns the encoded definitions with which a store plans the text. */
    public byte[] relations() {
        return Objects.requireNonNull(relations);
    }

    /** Returns the start of each fragment's digest. A store that plans the text without the definitions thus finds no fragment. */
    long digest() {
        return relations().length == 0 ? 0 : Hashing.farmHashFingerprint64().hashBytes(relations()).asLong();
    }

    /** Records that the statement which the calling thread plans may stop reading a scan early. */
    public static void noteLimit() {
        if (PLANNED.isBound()) {
            PLANNED.get().hasLimit = true;
        }
    }

    /** Returns the check of {@link #hasLimit} for the statement that the calling thread plans. Its result is final once the statement is planned. */
    public static BooleanSupplier limitOfPlanned() {
        return PLANNED.isBound() ? PLANNED.get()::hasLimit : () -> false;
    }

    public boolean hasLimit() {
        return hasLimit;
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
