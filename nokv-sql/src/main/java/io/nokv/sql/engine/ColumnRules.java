package io.nokv.sql.engine;

import io.nokv.base.format.FormatFeature;
import io.nokv.sql.api.Column;
import io.nokv.sql.catalog.PostgresType;
import io.nokv.sql.catalog.SequenceDefinition;
import io.nokv.sql.catalog.TableColumn;
import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.catalog.ViewSource;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.expr.TimeValues;
import io.nokv.sql.parse.RelationStatement;
import io.nokv.sql.parse.TypeName;
import io.nokv.sql.parse.syntax.StatementParser;
import io.nokv.sql.parse.syntax.StoredText;
import io.nokv.sql.type.IntervalModifier;
import io.nokv.sql.typing.Assignments;
import io.nokv.sql.typing.Coercions;
import java.util.List;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The rules for the types, defaults and checks of columns. */
record ColumnRules(SessionContext context) {
    static final Set<Column.Type> TEXTS = Set.of(Column.Type.VARCHAR, Column.Type.TEXT);

    /**
     * Applies {@link Constants#withFixedTimes} to a check or a default.
     *
     * @param keepsRelative whether {@code 'now'} remains the time of each write, as in a dumped or copied default of an
     *     earlier release
     */
    String pinned(Constants expression, boolean keepsRelative) {
        return expression.withFixedTimes(context.state().zone(),
                keepsRelative ? OptionalLong.empty() : OptionalLong.of(nowMillis()));
    }

    private static List<Integer> modifiers(String declared) {
        return declared.isEmpty() ? List.of() : StatementParser.type(declared).modifiers();
    }

    private long nowMillis() {
        return context.state().nowMillis(context.engine.ports().clock().wallMillis());
    }

    /**
     * Returns the {@linkplain TableColumn#hasPackedModifier packed modifier} of an interval, or of a NUMERIC whose scale is negative or exceeds its precision.
     * Returns nothing for other types. Fails with 0A000 if the table cannot apply the modifier.
     */
    OptionalInt roundingModifier(String column, Column.Type id, String declared) {
        if (declared.isEmpty()) {
            return OptionalInt.empty();
        }
        TypeName type = StatementParser.type(declared);
        List<Integer> numbers = type.modifiers();
        if (type.name().equals("interval")
                && (type.fields() != null || (!numbers.isEmpty() && numbers.getFirst() < TimeValues.MAX_DIGITS))) {
            IntervalModifier modifier = type.fields() == null
                    ? IntervalModifier.ofDigits(Math.max(-1, numbers.getFirst()))
                    : Assignments.modifierOf(type.fields());
            if (modifier.isStandard() && id.array() == Column.Type.INTERVAL_ARRAY) {
                return OptionalInt.of(modifier.pack());
            }
            throw SqlState.NOT_SUPPORTED.failure("column \"" + column + "\" cannot have the type " + declared)
                    .withHint("use the type interval, and cast the values to " + declared);
        } else if (type.name().equals("numeric") && numbers.size() == 2
                && (numbers.getLast() < 0 || numbers.getLast() > numbers.getFirst())) {
            return OptionalInt.of(PostgresType.modifier(Column.Type.DECIMAL, numbers.getFirst(), numbers.getLast()));
        }
        return OptionalInt.empty();
    }

    /**
     * Returns a sequence of its own for the copy of a column, or null if the copy can have the original's default. The new sequence skips the numbers that
     * are used.
     */
    @Nullable
    SequenceDefinition unsharedSequence(SessionPlans plans, TableDefinition model, int column, boolean isTemporary) {
        TableDefinition.Field field = model.fields().get(column);
        String drawn = StoredText.sequenceOf(field.initial());
        TableDefinition holder = field.sequence() != null && model.isTemporary()
                ? model
                : drawn == null ? null : plans.holderOfSequence(drawn);
        if (holder == null || (holder.isTemporary()
                ? isTemporary
                : plans.mayDraw(holder)
                        && (isTemporary || context.isActive(FormatFeature.SHARED_SEQUENCES)))) {
            return null;
        }
        int position = holder.isTemporary() ? column : holder.columnOfSequence(Objects.requireNonNull(drawn));
        SequenceDefinition original = Objects.requireNonNull(holder.fields().get(position).sequence());
        long first = original.nextOrLast(plans.position(holder, position));
        context.state().warn("column \"" + field.label() + "\" gets its own sequence, which starts at " + first
                + " and can repeat the numbers of the original table; call setval after copying later rows");
        return original.restartedAt(first);
    }

    /** Fails with 42804 if the new types of columns give a constant of a check another meaning. */
    void requireSameMeaning(String check, Constants before, Constants after) {
        String changed = before.firstChangedIn(after);
        if (changed != null) {
            throw SqlState.DATATYPE_MISMATCH.failure(
                    "the new type changes the meaning of '" + changed + "' in check constraint \"" + check + "\"")
                    .withHint("drop the constraint, and add one for the new type");
        }
    }

    /** Warns if the new type of a column can change the meaning of a check that uses it, as {@code n > '9'} does when a number becomes a text. */
    void checkConstraint(String name, String expression, TableColumn from, TableColumn to) {
        if (!ViewSource.areAlike(from.id(), to.id()) && (!StoredText.ofExpression(expression).strings().isEmpty()
                || ViewSource.areAlike(from.id(), Column.Type.TEXT)
                || ViewSource.areAlike(to.id(), Column.Type.TEXT))) {
            context.state()
                    .warn("check constraint \"" + name + "\" can accept other values with the new type of column \""
                            + to.name() + "\"; review it, or replace it");
        }
    }

    /** Returns the scale of a new column. {@code declared} is the text of its type, or empty. */
    int scale(Column.Type type, int scale, String declared) {
        if (type == Column.Type.VARCHAR_ARRAY || type == Column.Type.DECIMAL_ARRAY) {
            return elementModifier(type.element(), declared);
        }
        if (!type.hasTimes()) {
            return scale;
        }
        List<Integer> digits = modifiers(declared);
        return TableColumn.timeScale(digits.isEmpty() ? -1 : Math.clamp(digits.getFirst(), -1, TimeValues.MAX_DIGITS));
    }

    /** Returns the modifier of an array's elements, or 0 if the table does not enforce one. */
    private int elementModifier(Column.Type element, String declared) {
        List<Integer> numbers = modifiers(declared);
        if (numbers.isEmpty()) {
            return 0;
        }
        int precision = numbers.getFirst();
        int scale = numbers.size() == 1 ? 0 : numbers.get(1);
        return scale < 0 || scale > precision ? 0 : Math.max(0, PostgresType.modifier(element, precision, scale));
    }

    /** Checks ALTER TYPE without USING. A conversion that needs an explicit cast fails with 42804. */
    void checkConversion(TableColumn from, TableColumn to, String declared) {
        if (!Coercions.isAssignable(Coercions.baseOf(from.id()), Coercions.baseOf(to.id()))) {
            throw SqlState.DATATYPE_MISMATCH
                    .failure("column \"" + from.name() + "\" cannot be cast automatically to type " + declared)
                    .withHint("add USING with an expression that computes the new value");
        }
    }

    /** Returns whether a default is a string that ALTER TYPE would give another value, as when {@code '007'} of an integer becomes a text. */
    boolean needsTypedDefault(String initial, TableColumn from, TableColumn to) {
        StoredText text = StoredText.ofExpression(initial);
        return from.enumType() == null && text.isPlainLiteral() && text.onlyString() != null
                && !ViewSource.areAlike(from.id(), to.id())
                && Coercions.isAssignable(Coercions.baseOf(from.id()), Coercions.baseOf(to.id()));
    }

    /** Returns a declared type without the modifiers that a table ignores, or that it applies itself to the elements of an array. */
    static String storedType(String declared, TableColumn column) {
        TypeName written = StatementParser.type(declared);
        if (written.name().equals("interval") && written.fields() == null && written.dimensions() == 0) {
            return written.name();
        }
        Column.Type element = column.id().element();
        Column.Type scalar = element == null ? column.id() : element;
        boolean ignoresModifiers = switch (scalar) {
            case TIME, TIMESTAMP, LOCAL_TIMESTAMP -> !column.hasExactTimes();
            case INTERVAL -> !column.hasIntervalFields();
            case DECIMAL, VARCHAR -> element != null || column.precision() <= 0;
            default -> false;
        };
        return ignoresModifiers ? PostgresType.of(scalar).sqlName() + (element == null ? "" : "[]") : declared;
    }

    /** A line break ends a comment in the expression. */
    static String cast(@Nullable String expression, String type) {
        return "CAST((" + Objects.requireNonNullElse(expression, "NULL") + "\n) AS "
                + (isChar(type) ? "varchar" + type.substring(RelationStatement.CHAR_TYPE.length()) : type) + ")";
    }

    /** Returns whether a declared type is CHAR(n). Its values are computed as VARCHAR(n), and the table pads them. */
    static boolean isChar(String type) {
        return type.split("[(\\[]", -1)[0].equals(RelationStatement.CHAR_TYPE);
    }

    /** A cast would cut a text that is too long, whereas the table rejects it. */
    static String converted(@Nullable String expression, String type, Column.Type id) {
        return TEXTS.contains(id) && expression != null
                ? cast(Assignments.UNPADDED + "((" + expression + "\n))", "text")
                : cast(expression, type);
    }

    static Column.Type storable(Column column) {
        if (column.type().array() == Column.Type.RECORD_ARRAY) {
            throw SqlState.NOT_SUPPORTED.failure("a table cannot store the row values of column " + column.label())
                    .withHint("select their fields, or convert them with to_jsonb");
        }
        if (column.type().isObjectName() || column.type().hasObjectNames()) {
            throw SqlState.NOT_SUPPORTED.failure(
                    "a table cannot have a column of type " + column.type() + "; cast the column to text or oid");
        }
        return column.type() == Column.Type.NULL ? Column.Type.TEXT : column.type();
    }
}
