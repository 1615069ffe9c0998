package io.nokv.sql.exec.index;

import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.exec.bounds.ColumnRange;
import io.nokv.sql.exec.bounds.PathRange;
import io.nokv.sql.expr.Expr;
import io.nokv.sql.expr.Frame;
import io.nokv.sql.json.AttributeJson;
import io.nokv.sql.json.Jsonb;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The demands of one condition on one extended attribute, in one execution.
 *
 * @param values the stored values that can meet the condition; null if a file without the attribute may meet it too
 * @param test decides by the attribute's text, which is null if the attribute is missing or is no text
 * @param casts whether the test casts the text to a number
 */
public record AttributeFilter(String name, @Nullable List<PathRange> values, Test test, boolean casts) {
    private static final IndexDomain DOMAIN = new IndexDomain.AttributeValues();

    /** A condition of a plan. */
    public interface Source {
        List<AttributeFilter> bind(Frame frame);
    }

    /** A predicate over the text of an attribute. */
    public interface Test {
        boolean accepts(@Nullable String text);
    }

    /** Returns the filter for a range of {@code xattrs ->> name}. */
    public static Source within(Expr name, ColumnRange range) {
        return frame -> name.eval(null, frame) instanceof String text
                ? List.of(new AttributeFilter(text, range.in(DOMAIN, frame), _ -> true, false))
                : List.of();
    }

    /** Returns the filter for a condition over a row whose only field is {@code xattrs ->> name}. */
    public static Source passing(Expr name, Expr condition, boolean casts) {
        return frame -> name.eval(null, frame) instanceof String text
                ? List.of(new AttributeFilter(text, null, test(List.of(condition), frame), casts))
                : List.of();
    }

    /** Returns the filters for {@code xattrs @> object}, one for each member. */
    public static Source containing(Expr object) {
        return frame -> object.eval(null, frame) instanceof Jsonb wanted
                ? wanted.members().stream().map(member -> containing(member, frame)).toList()
                : List.of();
    }

    private static AttributeFilter containing(Map.Entry<String, Jsonb> member, Frame frame) {
        List<PathRange> values = new ArrayList<>();
        for (AttributeJson.Spelling each : AttributeJson.spellings(member.getValue())) {
            values.addAll(each.isPrefix()
                    ? DOMAIN.startingWith(each.text())
                    : DOMAIN.between(each.text(), true, each.text(), true));
        }
        return new AttributeFilter(member.getKey(), PathRange.union(values),
                text -> AttributeJson.contains(text, member.getValue(), frame::tick), false);
    }

    /** Returns a test that evaluates conditions over a row whose only field is the text. */
    static Test test(List<Expr> conditions, Frame frame) {
        return text -> {
            Object[] row = {text};
            for (Expr condition : conditions) {
                if (!condition.holds(row, frame)) {
                    return false;
                }
            }
            return true;
        };
    }

    /**
     * Returns a test that also accepts a text for which another one raises a data exception. The query then evaluates its conditions on that row, and
     * fails exactly if it would without the index.
     */
    static Test orFailing(Test test) {
        return text -> {
            try {
                return test.accepts(text);
            } catch (SqlFailure e) {
                if (!e.sqlState().startsWith("22")) {
                    throw e;
                }
                return true;
            }
        };
    }

    /**
     * Returns the conjunction of the filters for one attribute, or null if an index cannot find all files that pass it.
     *
     * @param filters in the order in which the query evaluates their conditions
     */
    static @Nullable AttributeFilter allOf(String name, List<AttributeFilter> filters) {
        List<PathRange> values = List.of(PathRange.ALL);
        boolean isRequired = false;
        boolean casts = false;
        for (AttributeFilter filter : filters) {
            isRequired |= filter.values != null;
            // A cast is evaluated, and can fail, on the values that later conditions reject.
            values = filter.values == null || casts ? values : PathRange.intersection(values, filter.values);
            casts |= filter.casts;
        }
        Test all = orFailing(text -> {
            for (AttributeFilter filter : filters) {
                if (!filter.test.accepts(text)) {
                    return false;
                }
            }
            return true;
        });
        return isRequired || !all.accepts(null) ? new AttributeFilter(name, values, all, casts) : null;
    }
}
