package io.nokv.jdbc;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.CallableStatement;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Wrapper;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A {@link CallableStatement} over a prepared statement. As in pgJDBC, {@code {call f(?)}} is a query of the function, {@code {? = call f(?)}} also has
 * its result as parameter 1, and any other text runs unchanged.
 */
final class FunctionCall implements InvocationHandler {
    private static final Pattern ESCAPE = Pattern.compile("\\{\\s*+(?<result>\\?\\s*+=\\s*+)?call\\s++(?<call>.*)}",
            Pattern.CASE_INSENSITIVE | Pattern.DOTALL);

    /** The preparation of a text. */
    interface Preparer {
        PreparedStatement prepare(String sql) throws SQLException;
    }

    private final PreparedStatement query;
    private final boolean hasResultParameter;
    private boolean isRegistered;
    /** The row with the result of the last execution, or null. */
    private @Nullable ResultSet result;

    private FunctionCall(PreparedStatement query, boolean hasResultParameter) {
        this.query = query;
        this.hasResultParameter = hasResultParameter;
    }

    static CallableStatement prepare(String sql, Preparer preparer) throws SQLException {
        Matcher escape = ESCAPE.matcher(sql.strip());
        boolean isEscape = escape.matches();
        String call = isEscape ? escape.group("call").strip() : "";
        PreparedStatement query = preparer
                .prepare(isEscape ? "SELECT * FROM " + call + (call.endsWith(")") ? "" : "()") + " AS result" : sql);
        return (CallableStatement) Proxy.newProxyInstance(FunctionCall.class.getClassLoader(),
                new Class<?>[]{CallableStatement.class},
                new FunctionCall(query, isEscape && escape.group("result") != null));
    }

    @Override
    public @Nullable Object invoke(Object proxy, Method method, @Nullable Object @Nullable [] given) throws Throwable {
        @Nullable
        Object[] arguments = given == null ? new Object[0] : given.clone();
        Class<?> owner = method.getDeclaringClass();
        String name = method.getName();
        if (owner == Object.class) {
            return method.invoke(this,
                    name.equals("equals") && isSame(proxy, arguments[0]) ? new Object[]{this} : arguments);
        } else if (owner == Wrapper.class && arguments[0] instanceof Class<?> type && type.isInstance(proxy)) {
            return name.equals("unwrap") ? proxy : true;
        } else if (owner == CallableStatement.class) {
            return useResultParameter(method, arguments);
        } else if (owner == PreparedStatement.class && isRegistered && name.matches("execute(|Update|LargeUpdate)")) {
            executeForResult();
            return name.equals("execute") ? false : name.equals("executeUpdate") ? (Object) 0 : (Object) 0L;
        } else if (owner == PreparedStatement.class && hasResultParameter && name.startsWith("set")
                && arguments[0] instanceof Integer index) {
            if (index == 1) {
                throw Errors.of("22023", 0, "parameter 1 is the result of the function; the arguments start at 2",
                        null);
            }
            arguments[0] = index - 1;
        }
        return call(method, query, arguments);
    }

    @SuppressWarnings("ReferenceEquality") // It implements the proxy's equals.
    private static boolean isSame(Object proxy, @Nullable Object other) {
        return proxy == other;
    }

    private static @Nullable Object call(Method method, Object target, @Nullable Object[] arguments) throws Throwable {
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            throw Objects.requireNonNull(e.getCause());
        }
    }

    private void executeForResult() throws SQLException {
        result = null;
        ResultSet rows = query.executeQuery();
        int columns = rows.getMetaData().getColumnCount();
        if (columns != 1 || !rows.next()) {
            rows.close();
            throw Errors.of(columns == 1 ? "02000" : "42601", 0,
                    "the function was executed, but did not return one value;"
                            + " read its rows with {call ...} and executeQuery",
                    null);
        }
        result = rows;
    }

    /** Implements the methods that a prepared statement lacks. A getter converts the value as that of a result set does. */
    private @Nullable Object useResultParameter(Method method, @Nullable Object[] arguments) throws Throwable {
        if (arguments.length > 0 && !(arguments[0] instanceof Integer)) {
            throw Errors.unsupported("a named parameter");
        }
        if (!hasResultParameter || (arguments.length > 0 && !Objects.equals(arguments[0], 1))) {
            throw Errors.of("22023", 0, "the only output parameter is the first one of {? = call ...}", null);
        }
        if (query.isClosed()) {
            throw Errors.closed("this statement");
        }
        if (method.getName().equals("registerOutParameter")) {
            isRegistered = true;
            return null;
        }
        if (result == null) {
            throw Errors.of("55000", 0, "the call has no result yet; register parameter 1, and execute it", null);
        }
        return call(ResultSet.class.getMethod(method.getName(), method.getParameterTypes()), result, arguments);
    }
}
