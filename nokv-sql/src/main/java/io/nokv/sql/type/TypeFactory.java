package io.nokv.sql.type;

import io.nokv.sql.api.Column;
import java.nio.charset.Charset;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.apache.calcite.jdbc.JavaTypeFactoryImpl;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rel.type.RelDataTypeSystem;
import org.apache.calcite.sql.SqlCollation;
import org.apache.calcite.sql.type.SqlTypeMappingRule;
import org.apache.calcite.sql.type.SqlTypeName;
import org.apache.calcite.sql.type.SqlTypeUtil;
import org.jspecify.annotations.Nullable;

/** The type factory of one dialect's planner. It extends Calcite's rules to {@link NamedType}s. */
public final class TypeFactory extends JavaTypeFactoryImpl {
    private final Dialect dialect;
    /** Calcite builds a type and its digest before it finds the canonical one. */
    private final AtomicReferenceArray<RelDataType> plainTypes = new AtomicReferenceArray<>(
            SqlTypeName.values().length);

    public TypeFactory(RelDataTypeSystem system, Dialect dialect) {
        super(system);
        this.dialect = dialect;
    }

    /** Returns the dialect of the statement, also inside a view. */
    public Dialect dialect() {
        return dialect;
    }

    @Override
    @SuppressWarnings("EnumOrdinal") // The index lives only in this array.
    public RelDataType createSqlType(SqlTypeName name) {
        RelDataType type = plainTypes.get(name.ordinal());
        if (type == null) {
            type = super.createSqlType(name);
            plainTypes.set(name.ordinal(), type);
        }
        return type;
    }

    @Override
    public RelDataType createTypeWithNullability(RelDataType type, boolean nullable) {
        if (type instanceof VectorSqlType vector) {
            return canonize(new VectorSqlType(vector.getComponentType(), nullable));
        }
        return type instanceof NamedType named
                ? canonize(named.withNullability(nullable))
                : super.createTypeWithNullability(type, nullable);
    }

    @Override
    public RelDataType enforceTypeWithNullability(RelDataType type, boolean nullable) {
        return type instanceof NamedType || type instanceof VectorSqlType
                ? createTypeWithNullability(type, nullable)
                : super.enforceTypeWithNullability(type, nullable);
    }

    @Override
    public RelDataType createTypeWithCharsetAndCollation(RelDataType type, Charset charset, SqlCollation collation) {
        return type instanceof NamedType ? type : super.createTypeWithCharsetAndCollation(type, charset, collation);
    }

    @Override
    public @Nullable RelDataType leastRestrictive(List<RelDataType> types, SqlTypeMappingRule rule) {
        if (types.stream().map(EnumType::of).filter(Objects::nonNull).distinct().count() > 1) {
            throw EnumType.mismatch();
        }
        if (types.stream().noneMatch(
                type -> type instanceof NamedType || type instanceof VectorSqlType || SqlTypeUtil.isDecimal(type))) {
            return super.leastRestrictive(types, rule);
        }
        List<RelDataType> known = types.stream().filter(type -> type.getSqlTypeName() != SqlTypeName.NULL)
                .map(type -> createTypeWithNullability(type, false)).distinct().toList();
        RelDataType common = known.size() == 1 ? known.getFirst() : common(known, rule);
        return common == null
                ? null
                : createTypeWithNullability(common, types.stream().anyMatch(RelDataType::isNullable));
    }

    private @Nullable RelDataType common(List<RelDataType> types, SqlTypeMappingRule rule) {
        if (types.stream().allMatch(type -> NamedType.idOf(type) == Column.Type.INTERVAL)) {
            return NamedType.of(this, Column.Type.INTERVAL);
        }
        if (types.stream().allMatch(type -> NamedType.variantOf(type) == NamedType.Variant.PADDED)) {
            return NamedType.unevenlyPadded(this);
        }
        List<Column.@Nullable Type> ids = types.stream().map(NamedType::idOf).toList();
        if (types.stream().allMatch(SqlTypeUtil::isNumeric)) {
            // A NUMERIC without a precision keeps the scale of each value.
            for (Column.Type id : List.of(Column.Type.DOUBLE, Column.Type.REAL, Column.Type.DECIMAL)) {
                if (ids.contains(id)) {
                    return NamedType.of(this, id);
                }
            }
            if (types.stream().anyMatch(type -> NamedType.variantOf(type) == NamedType.Variant.EXACT)) {
                return NamedType.of(this, Column.Type.BIGINT, NamedType.Variant.EXACT);
            }
        }
        if (ids.stream().allMatch(
                id -> id == Column.Type.DATE || id == Column.Type.LOCAL_TIMESTAMP || id == Column.Type.TIMESTAMP)) {
            return NamedType.of(this,
                    ids.contains(Column.Type.TIMESTAMP) ? Column.Type.TIMESTAMP : Column.Type.LOCAL_TIMESTAMP);
        }
        if (types.stream().anyMatch(type -> type.getSqlTypeName() == SqlTypeName.OTHER)) {
            return null;
        }
        return super.leastRestrictive(types.stream()
                .map(type -> type instanceof NamedType ? createSqlType(type.getSqlTypeName()) : type).toList(), rule);
    }
}
