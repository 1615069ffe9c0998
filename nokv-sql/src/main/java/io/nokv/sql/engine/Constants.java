package io.nokv.sql.engine;

import io.nokv.sql.api.Column;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.array.ArrayValue;
import io.nokv.sql.catalog.ViewSource;
import io.nokv.sql.expr.DataTypes;
import io.nokv.sql.expr.RelativeTimes;
import io.nokv.sql.expr.Values;
import io.nokv.sql.parse.RelationStatement;
import io.nokv.sql.parse.syntax.StoredText;
import io.nokv.sql.type.DataType;
import io.nokv.sql.type.EnumType;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.calcite.rel.type.RelDataType;
import org.jspecify.annotations.Nullable;

/**
 * The strings of a view, a default or a check, with the types to which the planner converts them.
 *
 * @param types returns the types by the indexes of {@link StoredText#strings}; it plans the text, so it is called only if a string may change
 */
record Constants(StoredText text, Supplier<Map<Integer, RelDataType>> types) {
    /**
     * Returns the text with constant instants that do not depend on the time zone.
     *
     * @param nowMillis the time to which {@code 'now'} and {@code 'today'} refer; empty to keep these strings
     */
    String withFixedTimes(ZoneId zone, OptionalLong nowMillis) {
        return print(value -> RelativeTimes.isRelative(value) ? nowMillis.isPresent() : lacksOffset(value),
                (value, planned) -> {
                    DataType type = DataTypes.of(planned);
                    if (RelativeTimes.isRelative(value)) {
                        return RelativeTimes.appliesTo(type.id())
                                ? type.format(
                                        type.parse(RelativeTimes.resolve(value, nowMillis.orElseThrow(), zone), zone),
                                        zone)
                                : value;
                    }
                    return type.id() == instantType(value).id() ? type.format(type.parse(value, zone), zone) : value;
                });
    }

    /** Returns the text as it reads after a statement has renamed an enum type or one of its labels. The types must be those before that statement. */
    String after(RelationStatement statement) {
        return switch (statement) {
            case RelationStatement.RenameType rename ->
                text.printer().renameType(rename.name().name(), rename.newLabel()).print();
            case RelationStatement.RenameEnumValue rename ->
                print(value -> value.equals(rename.value()) || isArray(value),
                        (value, type) -> relabeled(value, type, rename));
            default -> text.printer().print();
        };
    }

    /** Returns a string that has another value or sort order with the types of {@code other}, which has the same text. Returns null if there is none. */
    @Nullable
    String firstChangedIn(Constants other) {
        List<String> strings = text.strings();
        if (strings.isEmpty()) {
            return null;
        }
        Map<Integer, RelDataType> before = types.get();
        Map<Integer, RelDataType> after = other.types.get();
        for (int i = 0; i < strings.size(); i++) {
            if (!meansTheSame(strings.get(i), typeOf(before.get(i)), typeOf(after.get(i)))) {
                return strings.get(i);
            }
        }
        return null;
    }

    private static DataType typeOf(@Nullable RelDataType planned) {
        return planned == null ? DataTypes.of(Column.Type.TEXT) : DataTypes.of(planned);
    }

    private boolean meansTheSame(String value, DataType from, DataType to) {
        if (ViewSource.areAlike(from.id(), to.id())) {
            return true;
        }
        boolean wasText = ViewSource.areAlike(from.id(), Column.Type.TEXT);
        boolean isText = ViewSource.areAlike(to.id(), Column.Type.TEXT);
        Column.Type other = wasText ? to.id() : from.id();
        // The texts of dates and times sort as their values do.
        if ((wasText || isText) && text.isBound(value) && other != Column.Type.DATE && !other.hasTimes()) {
            return false;
        }
        try {
            Object old = from.parse(value, ZoneOffset.UTC);
            String now = to.format(to.parse(value, ZoneOffset.UTC), ZoneOffset.UTC);
            if (isText) {
                return now.equals(old instanceof Boolean ? old.toString() : from.format(old, ZoneOffset.UTC));
            }
            return wasText || Values.same(old, from.parse(now, ZoneOffset.UTC));
        } catch (SqlFailure _) {
            return false;
        }
    }

    private static String relabeled(String value, RelDataType type, RelationStatement.RenameEnumValue rename) {
        EnumType labels = EnumType.of(type);
        if (labels == null || !labels.name().equalsIgnoreCase(rename.name().name())) {
            return value;
        }
        UnaryOperator<Object> relabel = label -> label.equals(rename.value()) ? rename.newValue() : label;
        if (type.getComponentType() == null) {
            return (String) relabel.apply(value);
        }
        DataType texts = DataTypes.of(Column.Type.TEXT_ARRAY);
        ArrayValue array = (ArrayValue) texts.parse(value, ZoneOffset.UTC);
        return texts.format(array.map(array.elementType(), relabel), ZoneOffset.UTC);
    }

    private String print(Predicate<String> isCandidate, BiFunction<String, RelDataType, String> conversion) {
        List<String> strings = text.strings();
        Map<Integer, String> changed = new HashMap<>();
        if (strings.stream().anyMatch(isCandidate)) {
            types.get().forEach((index, type) -> {
                String value = strings.get(index);
                String converted = isCandidate.test(value) ? conversion.apply(value, type) : value;
                if (!converted.equals(value)) {
                    changed.put(index, converted);
                }
            });
        }
        return text.printer().strings(changed).print();
    }

    private static boolean isArray(String value) {
        return value.stripLeading().startsWith("{");
    }

    private static DataType instantType(String value) {
        return DataTypes.of(isArray(value) ? Column.Type.TIMESTAMP_ARRAY : Column.Type.TIMESTAMP);
    }

    private static boolean lacksOffset(String value) {
        try {
            return !Values.same(instantType(value).parse(value, ZoneOffset.UTC),
                    instantType(value).parse(value, ZoneOffset.ofHours(1)));
        } catch (SqlFailure _) {
            // The string is not a time.
            return false;
        }
    }
}
