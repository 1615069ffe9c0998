package io.nokv.jdbc;

import java.lang.reflect.Array;
import java.sql.ResultSet;
import java.sql.SQLDataException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Calendar;
import java.util.EnumSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TimeZone;
import org.apache.calcite.avatica.ColumnMetaData.Rep;
import org.apache.calcite.avatica.remote.TypedValue;

/** An array of a result or of {@code createArrayOf}. The elements of an array with several dimensions are arrays. */
final class NokvArray implements java.sql.Array {
    /** The types whose arrays Avatica's protocol carries without loss. */
    private static final Set<ArrayElementType> DECLARABLE = EnumSet.of(ArrayElementType.BOOLEAN,
            ArrayElementType.SMALLINT, ArrayElementType.INTEGER, ArrayElementType.BIGINT, ArrayElementType.DOUBLE);

    private final NokvConnection connection;
    private final String typeName;
    private final Object[] elements;
    /** The text that the server has sent, or null. */
    private final String literal;

    NokvArray(NokvConnection connection, String typeName, Object[] elements) {
        this(connection, typeName, elements, null);
    }

    NokvArray(NokvConnection connection, String typeName, Object[] elements, String literal) {
        this.literal = literal;
        this.connection = connection;
        this.typeName = typeName;
        this.elements = elements.clone();
    }

    static boolean isArray(Object value) {
        return value instanceof java.sql.Array
                || value != null && value.getClass().isArray() && !(value instanceof byte[]);
    }

    /**
     * Converts an array to a parameter. It declares its type if the protocol can carry that. Otherwise it is a text, and the
     * statement determines the type of the elements.
     */
    static TypedValue parameter(NokvConnection connection, Object array) throws SQLException {
        Object[] elements = elements(array);
        List<Class<?>> classes = Arrays.stream(elements).filter(Objects::nonNull).<Class<?>>map(Object::getClass)
                .distinct().toList();
        ArrayElementType type = classes.size() == 1
                ? ArrayElementType.of(classes.get(0))
                : classes.isEmpty() && array instanceof NokvArray own
                        ? ArrayElementType.named(own.typeName)
                        : ArrayElementType.OTHER;
        if (!DECLARABLE.contains(type)) {
            return TypedValue.ofSerial(Rep.STRING, text(connection, elements, new StringBuilder()).toString());
        }
        return TypedValue.ofJdbc(Rep.ARRAY, new NokvArray(connection, type.name(), elements),
                Calendar.getInstance(TimeZone.getTimeZone("UTC"), Locale.ROOT));
    }

    private static Object[] elements(Object array) throws SQLException {
        Object source = array instanceof java.sql.Array sql ? sql.getArray() : array;
        Object[] elements = new Object[Array.getLength(source)];
        Arrays.setAll(elements, i -> Array.get(source, i));
        return elements;
    }

    private static StringBuilder text(NokvConnection connection, Object[] elements, StringBuilder out)
            throws SQLException {
        out.append('{');
        for (int i = 0; i < elements.length; i++) {
            Object value = elements[i];
            out.append(i == 0 ? "" : ",");
            if (value == null) {
                out.append("NULL");
            } else if (isArray(value)) {
                text(connection, elements(value), out);
            } else {
                String text = text(connection, value);
                out.append('"').append(text.replace("\\", "\\\\").replace("\"", "\\\"")).append('"');
            }
        }
        return out.append('}');
    }

    private static String text(NokvConnection connection, Object element) {
        if (element instanceof java.util.Date time) {
            return connection.times().parameterText(time, null);
        }
        return element instanceof byte[] bytes ? "\\x" + HexFormat.of().formatHex(bytes) : TextLists.text(element);
    }

    @Override
    public String getBaseTypeName() {
        return typeName;
    }

    @Override
    public int getBaseType() {
        return ArrayElementType.named(typeName).jdbcType;
    }

    @Override
    public Object getArray() {
        return elements.clone();
    }

    @Override
    public Object getArray(Map<String, Class<?>> map) {
        return getArray();
    }

    @Override
    public Object[] getArray(long index, int count) throws SQLException {
        if (index < 1 || index > elements.length + 1L || count < 0) {
            throw new SQLDataException("cannot read " + count + " elements from index " + index
                    + " of an array of length "
                    + elements.length, "2202E");
        }
        return Arrays.copyOfRange(elements, (int) index - 1, (int) Math.min(index - 1 + count, elements.length));
    }

    @Override
    public Object getArray(long index, int count, Map<String, Class<?>> map) throws SQLException {
        return getArray(index, count);
    }

    @Override
    public ResultSet getResultSet() throws SQLException {
        return getResultSet(1, elements.length);
    }

    @Override
    public ResultSet getResultSet(Map<String, Class<?>> map) throws SQLException {
        return getResultSet();
    }

    @Override
    public ResultSet getResultSet(long index, int count) throws SQLException {
        int end = (int) index + getArray(index, count).length;
        if (Arrays.stream(elements).anyMatch(NokvArray::isArray)) {
            throw Errors.unsupported("a result set over an array with several dimensions");
        }
        Object[] texts = literal == null
                ? Arrays.stream(elements).map(element -> text(connection, element)).toArray()
                : ArrayReader.read(literal, String.class, text -> text);
        List<Object> rows = new ArrayList<>();
        for (int i = (int) index; i < end; i++) {
            rows.add(Arrays.asList(Integer.toString(i), texts[i - 1]));
        }
        return connection.result(TextLists.signature(List.of(TextLists.column(0, "INDEX", "int4"),
                TextLists.column(1, "VALUE", ArrayElementType.postgresName(typeName)))), rows);
    }

    @Override
    public ResultSet getResultSet(long index, int count, Map<String, Class<?>> map) throws SQLException {
        return getResultSet(index, count);
    }

    @Override
    public void free() {}

    @Override
    public String toString() {
        return literal != null ? literal : Arrays.deepToString(elements);
    }
}
