package io.nokv.sql.parameter;

import io.nokv.sql.api.Column;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.expr.DataTypes;
import io.nokv.sql.type.Dialect;
import io.nokv.sql.type.NamedType;
import io.nokv.sql.typing.Coercions;
import java.util.BitSet;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rel.type.RelDataTypeFactory;
import org.apache.calcite.rex.RexBuilder;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.sql.SqlDynamicParam;
import org.apache.calcite.sql.SqlNode;
import org.jspecify.annotations.Nullable;

/**
 * The types in which the parameters of one statement are bound. A parameter has the type of its uses. If these differ, it has
 * its declared type or else that of its first use, and the other uses convert it as CAST does.
 */
public final class ParameterTypes {
    private final RelDataTypeFactory types;
    private final List<Column.Type> declared;
    private final TreeMap<Integer, RelDataType> bound = new TreeMap<>();
    /** The types of the parameters that have so far only been tested for NULL. */
    private final Map<Integer, RelDataType> provisional = new TreeMap<>();
    private final Set<SqlNode> ignored = Collections.newSetFromMap(new IdentityHashMap<>());
    private final BitSet fixed = new BitSet();
    private int count;

    ParameterTypes(RelDataTypeFactory types, List<Column.Type> declared) {
        this.types = types;
        this.declared = declared;
    }

    /** Returns the declared type of a parameter, else that of its first use, else null. */
    @Nullable
    RelDataType known(int index) {
        RelDataType type = declared(index);
        return type != null ? type : bound.get(index);
    }

    private @Nullable RelDataType declared(int index) {
        Column.Type id = index < declared.size() ? declared.get(index) : Column.Type.NULL;
        if (id == Column.Type.NULL) {
            return null;
        }
        Column.Type scalar = id.element() == null ? id : id.element();
        if (Dialect.of(types) == Dialect.NOKV) {
            // This dialect computes in one type of timestamp and one of approximate number.
            scalar = scalar == Column.Type.LOCAL_TIMESTAMP
                    ? Column.Type.TIMESTAMP
                    : scalar == Column.Type.REAL ? Column.Type.DOUBLE : scalar;
        }
        return NamedType.standard(types, id.element() == null ? scalar : scalar.array());
    }

    /** Adopts the types that another part of the statement has given to parameters. It must precede validation. */
    public void fix(List<Column.Type> fixed) {
        for (int index = 0; index < fixed.size(); index++) {
            if (fixed.get(index) != Column.Type.NULL) {
                bound.put(index, types.createTypeWithNullability(NamedType.standard(types, fixed.get(index)), true));
                this.fixed.set(index);
            }
        }
        count = fixed.size();
    }

    /** Marks an occurrence that accepts every type. */
    void ignore(SqlDynamicParam occurrence) {
        ignored.add(occurrence);
    }

    void use(SqlDynamicParam occurrence, RelDataType type) {
        int index = occurrence.getIndex();
        count = Math.max(count, index + 1);
        Column.Type id = NamedType.idOf(type);
        RelDataType nullable = types.createTypeWithNullability(
                id == null || id == id.external() ? type : NamedType.standard(types, id.external()), true);
        if (ignored.contains(occurrence)) {
            provisional.putIfAbsent(index, nullable);
            return;
        }
        RelDataType first = bound.putIfAbsent(index, nullable);
        RelDataType own = declared(index);
        if (first != null && !fixed.get(index) && NamedType.idOf(first) != NamedType.idOf(type)
                && own != null) {
            bound.put(index, types.createTypeWithNullability(own, true));
        }
    }

    private @Nullable RelDataType typeOf(int index) {
        return bound.getOrDefault(index, provisional.get(index));
    }

    /** Returns the type of each parameter up to the last one that occurs. One that does not occur has the type NULL. */
    public List<Column.Type> list() {
        return IntStream.range(0, count)
                .mapToObj(
                        index -> Optional.ofNullable(typeOf(index)).map(type -> DataTypes.of(type).id())
                                .orElse(Column.Type.NULL))
                .toList();
    }

    /**
     * Returns the expression for an occurrence.
     *
     * @param type its validated type; null for a copy that Calcite made afterwards
     */
    public RexNode convert(RexBuilder rex, SqlDynamicParam occurrence, @Nullable RelDataType type) {
        RelDataType own = Objects.requireNonNull(typeOf(occurrence.getIndex()));
        if (type == null || NamedType.idOf(own) == NamedType.idOf(type)) {
            return rex.makeDynamicParam(type == null ? own : type, occurrence.getIndex());
        }
        RexNode value = rex.makeDynamicParam(own, occurrence.getIndex());
        if (ignored.contains(occurrence)) {
            return value;
        }
        Column.Type from = NamedType.idOf(own);
        Column.Type to = NamedType.idOf(type);
        if (from != null && to != null && to != Column.Type.NULL
                && !Coercions.isExplicit(Coercions.baseOf(from), Coercions.baseOf(to))) {
            throw SqlState.DATATYPE_MISMATCH.failure("parameter $" + (occurrence.getIndex() + 1) + " is used as both "
                    + from + " and " + to + ", and there is no cast between these types");
        }
        return Coercions.cast(rex, value, type);
    }
}
