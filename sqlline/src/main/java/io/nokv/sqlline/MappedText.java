package io.nokv.sqlline;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** A view of a result set in which a function has been applied to every text value and column label. */
final class MappedText implements InvocationHandler {
    private interface Mapping {
        Object apply(boolean isLabel, Object value);
    }

    private final Object target;
    private final Mapping mapping;

    private MappedText(Object target, Mapping mapping) {
        this.target = target;
        this.mapping = mapping;
    }

    static ResultSet of(ResultSet rows, UnaryOperator<String> mapping) {
        return view(ResultSet.class, rows,
                (_, value) -> value instanceof Number || value instanceof java.util.Date
                        ? value
                        : mapping.apply(value.toString()));
    }

    /** Escapes the labels and quotes the numbers that are not finite, both of which sqlline's JSON format prints as they are. */
    static ResultSet forJson(ResultSet rows) {
        return view(ResultSet.class, rows, (isLabel, value) -> {
            if (isLabel) {
                return value.toString().replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n")
                        .replace("\r", "\\r").replace("\t", "\\t");
            }
            return value instanceof Double number && !Double.isFinite(number) ? "\"" + number + "\"" : value;
        });
    }

    private static <T> T view(Class<T> type, T target, Mapping mapping) {
        return type.cast(Proxy.newProxyInstance(MappedText.class.getClassLoader(), new Class<?>[]{type},
                new MappedText(target, mapping)));
    }

    @Override
    public @Nullable Object invoke(Object proxy, Method method, @Nullable Object[] arguments) throws Throwable {
        Object result;
        try {
            result = method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            throw e.getTargetException();
        }
        if (result instanceof ResultSetMetaData columns) {
            return view(ResultSetMetaData.class, columns, mapping);
        }
        return switch (method.getName()) {
            case "getString", "getObject", "getColumnLabel" ->
                result == null ? null : mapping.apply(target instanceof ResultSetMetaData, result);
            default -> result;
        };
    }
}
